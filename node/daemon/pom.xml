<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>daemon</artifactId>
  <name>Braid: daemon</name>
  <description>The running node: configuration and wiring</description>
  <properties>
    <argLine>${quick.jvm}</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>nic</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>host-backend</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>guest-frontend</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>ssi-netstack</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>pki</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>fabric</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>directory</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>control</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of cli connect the guest of these tests. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>tests</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
