<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>ssi-netstack</artifactId>
  <name>Braid: ssi-netstack</name>
  <description>The single system image: bond, monitors, announcements</description>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId></dependency>
    <!-- Only for programs that use the datagram channel, which name Netty themselves. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><optional>true</optional></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
