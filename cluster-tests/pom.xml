<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>cluster-tests</artifactId>
  <name>Ottla :: cluster-tests</name>
  <description>Simulation kernel, cluster simulations, black-box tests on real processes, deployment manifests.</description>
  <properties>
    <test.compiler.level>${long.test.compiler.level}</test.compiler.level>
    <!-- This module contains only tests, so target/classes, which is on their class path, does not exist. -->
    <java.lints>-Xlint:all,-processing,-serial,-classfile,-this-escape,-path</java.lints>
  </properties>
  <dependencies>
    <dependency><groupId>io.ottla</groupId><artifactId>common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>controller-service</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>controller-service</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>broker-service</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>broker-service</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <!-- These two dependencies only set the build order: a test unpacks the archive, and an example uses ottla-test. -->
    <dependency>
      <groupId>io.ottla</groupId><artifactId>ottla-test</artifactId><version>${project.version}</version>
      <type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>distribution</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.standardwebhooks</groupId><artifactId>standardwebhooks</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>test</scope></dependency>
    <!-- Helm as a native library for this platform. On other platforms, the tests that need it are skipped. -->
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>linux-amd64</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>formats</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>engine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>remote</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>schemas</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>records</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>groups</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>queues</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>kafka</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The integration tests (*IT) run the packaged services, which the reactor builds before this module. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- This module is the last, so two JVMs run its unit tests. The tests of a suite need the CPUs for themselves. -->
      <id>two-test-jvms</id>
      <activation><property><name>!tag</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><forkCount>2</forkCount></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
