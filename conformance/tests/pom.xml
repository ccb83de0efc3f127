<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>braid</groupId><artifactId>braid</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>conformance</artifactId>
  <name>Braid: conformance</name>
  <description>the kit on our own device, any bytes for every parser, two threads at every ring</description>
  <dependencies>
    <dependency><groupId>braid</groupId><artifactId>kit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>port</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>virtio-spec</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>host-backend</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>guest-frontend</artifactId><scope>test</scope></dependency>
    <dependency><groupId>braid</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.openjdk.jcstress</groupId><artifactId>jcstress-core</artifactId><scope>test</scope></dependency>
  </dependencies>
  <properties>
    <!-- Jazzer instruments what it fuzzes. -->
    <argLine>-XX:+EnableDynamicAgentLoading</argLine>
    <fuzz.time>60s</fuzz.time>
    <fuzz.forks>2</fuzz.forks>
  </properties>
  <build>
    <plugins>
      <!-- For ./dev stress. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>test-classpath</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration><includeScope>test</includeScope><outputFile>${project.build.directory}/test.classpath</outputFile></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path><groupId>org.openjdk.jcstress</groupId><artifactId>jcstress-core</artifactId><version>${version.jcstress}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Only the tests named *FuzzTest, which search for new inputs. Without it they repeat those kept in src/test/resources. -->
    <profile>
      <id>fuzz</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <reportNameSuffix>search</reportNameSuffix>
                  <includes><include>**/*FuzzTest.java</include></includes>
                  <!-- A JVM fuzzes one target. -->
                  <forkCount>${fuzz.forks}</forkCount>
                  <reuseForks>false</reuseForks>
                  <argLine>@{argLine} -ea --enable-native-access=ALL-UNNAMED -XX:+UseSerialGC -Xmx512m</argLine>
                  <environmentVariables><JAZZER_FUZZ>1</JAZZER_FUZZ></environmentVariables>
                  <systemPropertyVariables><jazzer.max_duration>${fuzz.time}</jazzer.max_duration></systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
