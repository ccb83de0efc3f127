<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>test-vms</artifactId>
  <name>Braid: test-vms</name>
  <description>Guest images, VM launcher, demos</description>
  <properties>
    <argLine>${quick.jvm}</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>control</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>host-backend</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>kit</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>nic</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-dns</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>control</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
