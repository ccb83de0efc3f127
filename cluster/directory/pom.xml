<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>directory</artifactId>
  <name>Braid: directory</name>
  <description>Which NICs there are, and who owns which address</description>
  <properties>
    <argLine>${quick.jvm}</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>pki</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>tools.jackson.jr</groupId><artifactId>jackson-jr-objects</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
