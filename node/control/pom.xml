<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>control</artifactId>
  <name>Braid: control</name>
  <description>What operators see and do: protocol, events, metrics, health</description>
  <properties>
    <argLine>${quick.jvm}</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>ssi-netstack</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <excludes><exclude>**/version.properties</exclude></excludes>
      </resource>
      <!-- Which version of Braid this is. -->
      <resource>
        <directory>src/main/resources</directory>
        <includes><include>**/version.properties</include></includes>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <!-- The tests of cli show the commands what the node of these tests shows. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>tests</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
