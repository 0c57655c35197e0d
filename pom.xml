<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>

  <groupId>io.ottla</groupId>
  <artifactId>ottla</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Ottla</name>
  <description>A Kafka-architecture (KRaft) log cluster with a plain HTTP interface.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>modules/formats</module>
    <module>common</module>
    <!-- The broker takes longest, so a parallel build starts it first. -->
    <module>modules</module>
    <module>modules/engine</module>
    <module>modules/schemas</module>
    <module>modules/records</module>
    <module>modules/groups</module>
    <module>modules/queues</module>
    <module>modules/kafka</module>
    <module>modules/mirror</module>
    <module>modules/remote</module>
    <module>broker-service</module>
    <module>controller-service</module>
    <module>standalone</module>
    <module>cli</module>
    <module>distribution</module>
    <module>modules/ottla-server</module>
    <module>ottla-test</module>
    <module>cluster-tests</module>
    <module>benchmarks</module>
  </modules>

  <properties>
    <java.version>25</java.version>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2027-01-05T00:00:00Z</project.build.outputTimestamp>

    <!-- Spring Boot selects the versions of its own libraries. These properties select newer releases of those that
         Ottla uses directly. The two Jackson versions share their annotations, so they must change together. -->
    <jackson-bom.version>3.3.1</jackson-bom.version>
    <jackson-2-bom.version>2.23.1</jackson-2-bom.version>
    <httpcore5.version>5.5.1</httpcore5.version>
    <gson.version>2.15.0</gson.version>
    <awaitility.version>4.4.1</awaitility.version>
    <protobuf-java.version>4.37.1</protobuf-java.version>
    <maven-enforcer-plugin.version>3.8.0</maven-enforcer-plugin.version>
    <maven-surefire-plugin.version>3.7.0</maven-surefire-plugin.version>
    <maven-failsafe-plugin.version>3.7.0</maven-failsafe-plugin.version>
    <build-helper-maven-plugin.version>3.9.1</build-helper-maven-plugin.version>

    <springdoc.version>3.4.0</springdoc.version>
    <resilience4j.version>2.4.0</resilience4j.version>
    <pcollections.version>6.0.0</pcollections.version>
    <commonmark.version>0.33.0</commonmark.version>
    <re2j.version>1.9</re2j.version>
    <json-schema-validator.version>3.0.9</json-schema-validator.version>
    <avro.version>1.12.2</avro.version>
    <!-- The registry uses Wire's internal packages, so any new version can need changes. -->
    <wire.version>7.2.2</wire.version>
    <kotlin.version>2.5.0</kotlin.version>
    <google-common-protos.version>2.85.0</google-common-protos.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <picocli.version>4.7.7</picocli.version>
    <commons-io.version>2.22.0</commons-io.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- cluster-tests/console/package.json must name the same versions, for the type check. -->
    <lit.version>3.3.3</lit.version>
    <!-- No later version of uPlot is available as a Maven artifact. -->
    <uplot.version>1.6.30</uplot.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <!-- kafka-clients uses the same libraries. They decode the batches of clients, so keep them newer than Kafka's. -->
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <kafka.version>4.4.0</kafka.version>
    <jopt-simple.version>5.0.4</jopt-simple.version>
    <archunit.version>1.5.1</archunit.version>
    <wiremock.version>3.13.3</wiremock.version>
    <standardwebhooks.version>1.3.0</standardwebhooks.version>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>
    <!-- Client version 21 models Kubernetes 1.30, the oldest version that k8s/ supports. -->
    <kubernetes-client.version>21.0.2</kubernetes-client.version>
    <helm-java.version>0.0.21</helm-java.version>

    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <formatter.version>2.29.0</formatter.version>

    <formatter.config>${maven.multiModuleProjectDirectory}/.mvn/eclipse-formatter.xml</formatter.config>
    <!-- The JUnit tag expressions and simulation seeds of the default build. The profiles override them. -->
    <slow.tags>faults | containers | upgrade | quorum | replication | groups | queues | schemas | recovery | mirror | security | clients | console | examples | operations</slow.tags>
    <unit.tags>!(always | ${slow.tags})</unit.tags>
    <it.tags>smoke</it.tags>
    <ottla.sim.seeds>1</ottla.sim.seeds>
    <!-- Whether the selected tests use the archive or the ZIP file of ottla-server. -->
    <tests.need.archives>false</tests.need.archives>
    <!-- Whether integration tests create the nodes' AOT caches, which pays off only when many nodes start. -->
    <ottla.cluster.aot>false</ottla.cluster.aot>
    <java.lints>-Xlint:all,-processing,-serial,-classfile,-this-escape</java.lints>
    <argLine/>
    <!-- Most test runs are too short to benefit from the optimising JIT compiler. -->
    <test.compiler.level>1</test.compiler.level>
    <!-- The level in cluster-tests. Outside plain `mvn verify`, its simulations and clients run for minutes. -->
    <long.test.compiler.level>1</long.test.compiler.level>
    <!-- The rounds of a password hash in the unit tests. Real nodes, also those of tests, use the default. -->
    <test.password.rounds>100</test.password.rounds>
    <!-- A test JVM spends much of its time loading classes, so it does not verify them. The nodes of a test do. -->
    <test.jvm.args>-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=${test.compiler.level} -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+EnableDynamicAgentLoading -Xshare:auto</test.jvm.args>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.ottla</groupId><artifactId>formats</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>controller-service</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>broker-service</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>standalone</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>remote</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>records</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>groups</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>queues</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>kafka</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>mirror</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>formats</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>engine</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>remote</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>schemas</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>records</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>groups</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>queues</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ottla</groupId><artifactId>kafka</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.springdoc</groupId><artifactId>springdoc-openapi-starter-webmvc-ui</artifactId><version>${springdoc.version}</version></dependency>
      <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-spring-boot3</artifactId><version>${resilience4j.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><version>${commonmark.version}</version></dependency>
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version>
        <exclusions>
          <!-- Brokers do not assert date formats, and do not read schemas in YAML. -->
          <exclusion><groupId>com.ethlo.time</groupId><artifactId>itu</artifactId></exclusion>
          <exclusion><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <!-- The schema registry reads no Avro container files, and generates no code. -->
      <dependency>
        <groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>${avro.version}</version>
        <exclusions>
          <exclusion><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId><version>${wire.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
          <exclusion><groupId>com.palantir.javapoet</groupId><artifactId>javapoet</artifactId></exclusion>
          <exclusion><groupId>com.squareup</groupId><artifactId>kotlinpoet-jvm</artifactId></exclusion>
          <exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf-java.version}</version></dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf-java.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
          <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Brokers reach the bucket with the JDK's HTTP client, so they need none of the SDK's other clients. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk.version}</version></dependency>
      <!-- Lit's modules declare version ranges, so each is pinned. Browsers do not need the type declarations. -->
      <dependency><groupId>org.mvnpm</groupId><artifactId>lit</artifactId><version>${lit.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId><version>${lit.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.mvnpm</groupId><artifactId>lit-element</artifactId><version>4.2.2</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.mvnpm.at.lit</groupId><artifactId>reactive-element</artifactId><version>2.1.2</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <!-- Only Kafka's dump tool and the libraries that it needs for segments and indexes are used. By default, the
           artifact pulls in all of Kafka, including Connect. -->
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-tools-api</artifactId><version>${kafka.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>net.sf.jopt-simple</groupId><artifactId>jopt-simple</artifactId><version>${jopt-simple.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit6</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.wiremock</groupId><artifactId>wiremock-standalone</artifactId><version>${wiremock.version}</version></dependency>
      <dependency><groupId>com.standardwebhooks</groupId><artifactId>standardwebhooks</artifactId><version>${standardwebhooks.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${kubernetes-model.version}</version></dependency>
      <!-- Only the model classes are used, and they need only Gson. -->
      <dependency>
        <groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>${kubernetes-client.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>${helm-java.version}</version></dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>linux-amd64</artifactId><version>${helm-java.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit6</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <configuration>
            <release>25</release>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <configuration>
            <argLine>@{argLine} ${test.jvm.args}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <groups>${unit.tags}</groups>
            <systemPropertyVariables>
              <ottla.sim.seeds>${ottla.sim.seeds}</ottla.sim.seeds>
              <ottla.test.password.rounds>${test.password.rounds}</ottla.test.password.rounds>
              <!-- The architecture rules need only the names of the libraries' classes. -->
              <archunit.resolveMissingDependenciesFromClassPath>false</archunit.resolveMissingDependenciesFromClassPath>
              <ottla.root>${maven.multiModuleProjectDirectory}</ottla.root>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <argLine>@{argLine} ${test.jvm.args}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <groups>${it.tags}</groups>
            <systemPropertyVariables>
              <ottla.cluster.aot>${ottla.cluster.aot}</ottla.cluster.aot>
              <ottla.root>${maven.multiModuleProjectDirectory}</ottla.root>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>net.revelc.code.formatter</groupId>
          <artifactId>formatter-maven-plugin</artifactId>
          <version>${formatter.version}</version>
          <configuration>
            <configFile>${formatter.config}</configFile>
            <lineEnding>LF</lineEnding>
            <compilerSource>25</compilerSource>
            <compilerCompliance>25</compilerCompliance>
            <compilerTargetPlatform>25</compilerTargetPlatform>
            <skipHtmlFormatting>true</skipHtmlFormatting>
            <skipXmlFormatting>true</skipXmlFormatting>
            <skipJsonFormatting>true</skipJsonFormatting>
            <skipJsFormatting>true</skipJsFormatting>
            <skipCssFormatting>true</skipCssFormatting>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-maven-plugin</artifactId>
          <configuration><classifier>exec</classifier></configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Ottla needs JDK 25 or newer, but Maven runs on Java ${java.specification.version}. Set JAVA_HOME to a newer JDK.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Ottla needs Maven 3.10 or newer, but this is Maven ${maven.version}.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- `mvn verify -Palways` adds the tests tagged `always` and nine more seeds, as CI does. -->
      <id>always</id>
      <properties>
        <unit.tags>!(${slow.tags})</unit.tags>
        <it.tags>smoke | always</it.tags>
        <ottla.cluster.aot>true</ottla.cluster.aot>
        <ottla.sim.seeds>10</ottla.sim.seeds>
        <tests.need.archives>true</tests.need.archives>
        <long.test.compiler.level>4</long.test.compiler.level>
      </properties>
    </profile>
    <profile>
      <!-- `mvn verify -Dtag=queues` runs the unit and integration tests with that tag. -->
      <id>tag</id>
      <activation><property><name>tag</name></property></activation>
      <properties>
        <unit.tags>${tag}</unit.tags>
        <it.tags>${tag}</it.tags>
        <ottla.sim.seeds>10</ottla.sim.seeds>
        <tests.need.archives>true</tests.need.archives>
        <long.test.compiler.level>4</long.test.compiler.level>
        <ottla.cluster.aot>true</ottla.cluster.aot>
      </properties>
    </profile>
    <profile>
      <!-- A test that is named with -Dtest runs in full, whatever its tags are. -->
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <unit.tags>any() | none()</unit.tags>
        <ottla.sim.seeds>300</ottla.sim.seeds>
        <long.test.compiler.level>4</long.test.compiler.level>
      </properties>
    </profile>
    <profile>
      <!-- `mvn verify -Dit.test=BackupIT` runs that integration test, whatever its tags are, and no unit tests. -->
      <id>named-integration-test</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <it.tags>any() | none()</it.tags>
        <tests.need.archives>true</tests.need.archives>
        <long.test.compiler.level>4</long.test.compiler.level>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- `mvn test -pl :queues -am -Dcheck=queues` runs the unit tests of that module, and not those of the modules
           that it uses. -->
      <id>check</id>
      <activation><property><name>check</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>checked-module</id>
                <inherited>false</inherited>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>session.projects</property>
                      <regex>.*io.ottla:${check}:.*</regex>
                      <regexMessage>-Dcheck=${check} names no module of this build.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>skip-other-modules</id>
                <goals><goal>regex-property</goal></goals>
                <configuration>
                  <name>skipTests</name>
                  <value>${project.artifactId}</value>
                  <regex>^(?!${check}$).+</regex>
                  <replacement>true</replacement>
                  <failIfNoMatch>false</failIfNoMatch>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- `mvn clean test-compile -Plint` checks the format and compiles with javac's lints, Error Prone and NullAway.
           Without `clean`, Maven does not check classes that are up to date. -->
      <id>lint</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <!-- Error Prone needs the internal packages of javac, which .mvn/jvm.config exports. -->
                <compilerArgs>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>${java.lints}</arg>
                  <arg>-Werror</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated-.*/.* -XepOpt:NullAway:AnnotatedPackages=io.ottla -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:HandleTestAssertionLibraries=true -XepOpt:NullAway:ExcludedFieldAnnotations=org.junit.jupiter.api.io.TempDir -Xep:NullAway:ERROR -Xep:RemoveUnusedImports:WARN -Xep:UnusedVariable:OFF -Xep:MissingSummary:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:InvalidBlockTag:OFF -Xep:EqualsGetClass:OFF -Xep:StringSplitter:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:CanIgnoreReturnValueSuggester:OFF -Xep:ArrayRecordComponent:OFF -Xep:StringConcatToTextBlock:OFF -Xep:EffectivelyPrivate:OFF -Xep:AvoidCommonTypeNames:OFF -Xep:LongDoubleConversion:OFF -Xep:StatementSwitchToExpressionSwitch:OFF -Xep:ThreadPriorityCheck:OFF</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>net.revelc.code.formatter</groupId>
            <artifactId>formatter-maven-plugin</artifactId>
            <executions>
              <execution><phase>process-sources</phase><goals><goal>validate</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- `mvn -Pformat process-sources` rewrites every source file in the project's style. -->
      <id>format</id>
      <build>
        <plugins>
          <plugin>
            <groupId>net.revelc.code.formatter</groupId>
            <artifactId>formatter-maven-plugin</artifactId>
            <executions>
              <execution><phase>process-sources</phase><goals><goal>format</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
