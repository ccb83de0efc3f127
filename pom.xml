<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>braid</groupId>
  <artifactId>braid</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Braid</name>
  <description>One network interface made of every NIC in the cluster</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- In reading order. Scripts and tests take the modules' folders from this list. -->
  <modules>
    <module>port</module>
    <module>virtio-spec</module>
    <module>kernel-shim</module>
    <module>ssi-netstack</module>
    <module>node/nic</module>
    <module>host-backend</module>
    <module>guest-frontend</module>
    <module>cluster/pki</module>
    <module>cluster/fabric</module>
    <module>cluster/directory</module>
    <module>conformance/kit</module>
    <module>conformance/relay</module>
    <module>conformance/tests</module>
    <module>node/control</module>
    <module>node/daemon</module>
    <module>node/cli</module>
    <module>test-vms</module>
    <module>evaluation/simulation</module>
    <module>evaluation/bench</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>
    <version.errorprone>2.54.0</version.errorprone>
    <version.nullaway>0.14.4</version.nullaway>
    <version.jspecify>1.0.1</version.jspecify>
    <version.slf4j>2.0.20</version.slf4j>
    <version.picocli>4.7.7</version.picocli>
    <version.snakeyaml>3.2</version.snakeyaml>
    <version.jackson>3.3.1</version.jackson>
    <version.netty>4.2.22.Final</version.netty>
    <version.tcnative>2.0.87.Final</version.tcnative>
    <!-- JGroups discards the messages of another minor version, and released nodes have 5.4. -->
    <version.jgroups>5.4.13.Final</version.jgroups>
    <version.jgroups-raft>1.1.6.Final</version.jgroups-raft>
    <version.caffeine>3.3.1</version.caffeine>
    <version.bouncycastle>1.87</version.bouncycastle>
    <version.prometheus>1.10.0</version.prometheus>
    <version.jcstress>0.16</version.jcstress>
    <version.jmh>1.37</version.jmh>
    <version.mockito>5.25.0</version.mockito>
    <!-- Given at start: the JDK warns about agents that attach later, and will refuse them. -->
    <mockito.agent>-javaagent:"${settings.localRepository}/org/mockito/mockito-core/${version.mockito}/mockito-core-${version.mockito}.jar"</mockito.agent>
    <!-- ./dev says which commit it builds, and its date. -->
    <braid.commit/>
    <argLine/>
    <!-- For modules whose tests mostly wait for nodes and other programs, which need the processors more
         than C2 does. Modules of the data path keep C2: their tests count allocations and run races. -->
    <quick.jvm>-XX:TieredStopAtLevel=1</quick.jvm>
    <!-- The JUnit tags of tests that need root, system tools, images or much time (docs/testing.md). -->
    <excludedGroups>real,long,extended</excludedGroups>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>braid</groupId><artifactId>port</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>virtio-spec</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>nic</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>kit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>relay</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>host-backend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>guest-frontend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>ssi-netstack</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>pki</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>fabric</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>directory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>control</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>daemon</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>braid</groupId><artifactId>test-vms</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${version.jspecify}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${version.slf4j}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><version>${version.slf4j}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${version.picocli}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${version.snakeyaml}</version></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${version.jackson}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${version.netty}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId><version>${version.tcnative}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${version.tcnative}</version><classifier>linux-x86_64</classifier></dependency>
      <dependency><groupId>org.jgroups</groupId><artifactId>jgroups</artifactId><version>${version.jgroups}</version></dependency>
      <dependency><groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId><version>${version.jgroups-raft}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${version.caffeine}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${version.bouncycastle}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${version.prometheus}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${version.prometheus}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>2.2.2</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>5.14.5</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.mockito</groupId><artifactId>mockito-bom</artifactId><version>${version.mockito}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>4.4.1</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>0.30.0</version></dependency>
      <dependency><groupId>org.openjdk.jcstress</groupId><artifactId>jcstress-core</artifactId><version>${version.jcstress}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${version.jmh}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.mockito</groupId><artifactId>mockito-junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <!-- What is in the package, for ./dev package. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration><includeTestScope>false</includeTestScope><outputFormat>json</outputFormat></configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Without this, older tools would only complain about a flag or a plugin. Later releases of this
           plugin do not start on Debian 12's Maven 3.8, which is one of those that it must refuse. -->
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <inherited>false</inherited>
        <configuration>
          <rules>
            <requireJavaVersion>
              <version>[25,)</version>
              <message>Braid needs JDK 25, but Maven runs on Java ${java.version}: set JAVA_HOME to a JDK 25.</message>
            </requireJavaVersion>
            <requireMavenVersion>
              <version>[3.10,)</version>
              <message>Braid needs Maven 3.10, but this is ${maven.version}. On Debian, './dev build' downloads it and prints its folder.</message>
            </requireMavenVersion>
          </rules>
        </configuration>
        <executions><execution><id>tools</id><goals><goal>enforce</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-restricted,-requires-automatic,-requires-transitive-automatic</arg>
            <arg>-Werror</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/jextract/.* -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:NullAway:ERROR</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${version.errorprone}</version></path>
            <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${version.nullaway}</version></path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <!-- Tests are checked by the same compiler, without the lints that only fit public code. -->
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- As surefire runs them: a test may use any module of the JDK. -->
              <useModulePath>false</useModulePath>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-processing,-restricted,-exports,-requires-automatic,-module</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <!-- Warnings fail nothing here, so the checks that only warn are not run. -->
                <arg>-Xplugin:ErrorProne -XepDisableAllWarnings -XepExcludedPaths:.*/generated-test-sources/.* -Xep:NullAway:OFF</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <!-- Class path at run time: what the application does too (module-info is the compile-time border). -->
          <useModulePath>false</useModulePath>
          <!-- The application's collector too. -->
          <argLine>@{argLine} ${mockito.agent} -XX:+UseSerialGC -ea --enable-native-access=ALL-UNNAMED -Xshare:auto</argLine>
          <excludedGroups>${excludedGroups}</excludedGroups>
          <environmentVariables><BRAID_TEST_JDK>${java.home}</BRAID_TEST_JDK></environmentVariables>
          <!-- The test jars of port and kernel-shim bring extensions that apply to every test. -->
          <systemPropertyVariables>
            <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
            <junit.jupiter.extensions.autodetection.include>braid.*</junit.jupiter.extensions.autodetection.include>
          </systemPropertyVariables>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <excludes><exclude>**/jextract/**</exclude></excludes>
            <!-- API comments keep the layout that their author gave them. -->
            <googleJavaFormat><version>2.0.0</version><style>GOOGLE</style><formatJavadoc>false</formatJavadoc></googleJavaFormat>
          </java>
        </configuration>
        <executions><execution><id>format</id><phase>verify</phase><goals><goal>check</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- For ./dev, which tests a built tree with two Mavens at once: neither may write classes. -->
    <profile>
      <id>built</id>
      <build>
        <plugins>
          <plugin><artifactId>maven-resources-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
          <plugin><artifactId>maven-compiler-plugin</artifactId><configuration><skipMain>true</skipMain><skip>true</skip></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Adds the slow tests that need no root. -Dtest implies it. It precedes 'real', which overrides it. -->
    <profile>
      <id>extended</id>
      <activation><property><name>test</name></property></activation>
      <properties><excludedGroups>real,long</excludedGroups></properties>
    </profile>
    <!-- For root: no test is excluded, and each JVM has a network namespace of its own. -->
    <profile>
      <id>real</id>
      <properties>
        <excludedGroups/>
        <jvm>${session.rootDirectory}/dev.d/isolated/bin/java</jvm>
      </properties>
    </profile>
    <!-- For ./dev, which loads the compiler's plugins once for all modules (dev.d/build.sh). -->
    <profile>
      <id>compiler-plugins</id>
      <dependencies>
        <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${version.errorprone}</version></dependency>
        <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${version.nullaway}</version></dependency>
      </dependencies>
    </profile>
    <!-- Adds jars of the sources and of the Javadoc, for programs that use the modules (docs/library.md).
         They go to target/library, because ./dev puts every jar of target on class paths. -->
    <profile>
      <id>library</id>
      <properties>
        <skipTests>true</skipTests>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <configuration><outputDirectory>${project.build.directory}/library</outputDirectory></configuration>
            <executions><execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <jarOutputDirectory>${project.build.directory}/library</jarOutputDirectory>
              <doclint>none</doclint>
              <quiet>true</quiet>
              <detectOfflineLinks>false</detectOfflineLinks>
            </configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
