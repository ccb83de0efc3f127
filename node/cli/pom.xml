<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cli</artifactId>
  <name>Braid: cli</name>
  <description>braid node, braid guest and the commands of operators</description>
  <properties>
    <argLine>${quick.jvm}</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>guest-frontend</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>ssi-netstack</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>pki</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>fabric</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>directory</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>relay</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>kit</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>control</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>control</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>daemon</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>daemon</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
