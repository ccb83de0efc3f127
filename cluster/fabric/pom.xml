<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>fabric</artifactId>
  <name>Braid: fabric</name>
  <description>Another node's NIC as a local port</description>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>pki</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>virtio-spec</artifactId></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-io_uring</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope>
      <!-- It would bring its builds for all other systems. -->
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- As on a host where BoringSSL does not load. -->
          <execution>
            <id>jdk-tls</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <includes><include>FabricTest</include><include>RefusalTest</include></includes>
              <!-- Also when -Dtest names them. -->
              <excludedGroups>boringssl</excludedGroups>
              <reportNameSuffix>jdk-tls</reportNameSuffix>
              <systemPropertyVariables><io.netty.handler.ssl.noOpenSsl>true</io.netty.handler.ssl.noOpenSsl></systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
