<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>broker-service</artifactId>
  <name>Ottla :: broker-service</name>
  <description>The brokers: partition logs, replication, and the REST API for clients.</description>
  <properties>
    <!-- Without the optimising JIT compiler, password hashing and the replica simulation take minutes. -->
    <test.compiler.level>4</test.compiler.level>
    <!-- Error Prone needs minutes for this module, while the other modules wait for it. -->
    <lint.compiler.level>4</lint.compiler.level>
    <!-- The tests log megabytes. Their output is in target/surefire-reports. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <check.excludes>
      **/*ArchitectureTest.java, **/boot/**, **/http/**, **/runtime/**, **/storage/**, **/security/**,
      **/*PowerCutTest.java, **/CompactionTest.java, **/JournalCorruptionTest.java, **/WebhookClientTest.java
    </check.excludes>
  </properties>
  <dependencies>
    <dependency><groupId>io.ottla</groupId><artifactId>formats</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>org.springframework.security</groupId><artifactId>spring-security-oauth2-jose</artifactId></dependency>
    <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-spring-boot3</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.wiremock</groupId><artifactId>wiremock-standalone</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.standardwebhooks</groupId><artifactId>standardwebhooks</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springdoc</groupId><artifactId>springdoc-openapi-starter-webmvc-ui</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <!-- The formats of the schema registry, which are loaded on first use. -->
    <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId></dependency>
    <dependency><groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <!-- The client of the bucket, which is loaded only with remote.storage.url. Web identities need sts. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
    <!-- The libraries of the web console. -->
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit</artifactId></dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId></dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit-element</artifactId></dependency>
    <dependency><groupId>org.mvnpm.at.lit</groupId><artifactId>reactive-element</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.sf.jopt-simple</groupId><artifactId>jopt-simple</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>formats</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Protobuf schemas can import google/type without a reference. The broker needs only these definitions. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>google-types</id>
            <phase>generate-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.api.grpc</groupId>
                  <artifactId>proto-google-common-protos</artifactId>
                  <version>${google-common-protos.version}</version>
                  <includes>google/type/*.proto</includes>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The test jar provides the in-memory disk for whole-cluster simulations. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Many tests wait for sockets, so two JVMs run them. Surefire loads the test classes to distribute them, which
           it cannot do if Maven runs on an older JDK. -->
      <id>two-test-jvms</id>
      <activation><jdk>[25,)</jdk></activation>
      <properties><forkCount>2</forkCount></properties>
    </profile>
  </profiles>
</project>
