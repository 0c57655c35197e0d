<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>broker-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../modules</relativePath>
  </parent>
  <artifactId>broker-service</artifactId>
  <name>Ottla :: broker-service</name>
  <description>The broker application: the REST API, the web console, and the wiring of the broker's modules.</description>
  <properties>
    <!-- Many tests wait for sockets, so two JVMs run them. -->
    <forkCount>2</forkCount>
  </properties>
  <dependencies>
    <dependency><groupId>io.ottla</groupId><artifactId>formats</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>remote</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>schemas</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>records</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>groups</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>queues</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>kafka</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>mirror</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-spring-boot3</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.wiremock</groupId><artifactId>wiremock-standalone</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springdoc</groupId><artifactId>springdoc-openapi-starter-webmvc-ui</artifactId></dependency>
    <!-- The libraries of the web console. -->
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit</artifactId></dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId></dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit-element</artifactId></dependency>
    <dependency><groupId>org.mvnpm.at.lit</groupId><artifactId>reactive-element</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId></dependency>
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
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
