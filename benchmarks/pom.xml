<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>benchmarks</artifactId>
  <name>Ottla :: benchmarks</name>
  <description>The benchmark program, which benchmarks/run starts. Its workloads run on demand, never in CI.</description>
  <dependencies>
    <dependency><groupId>io.ottla</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>broker-service</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>controller-service</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration><mainClass>io.ottla.benchmarks.Benchmarks</mainClass></configuration>
      </plugin>
    </plugins>
  </build>
</project>
