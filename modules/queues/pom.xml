<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>broker-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>queues</artifactId>
  <name>Ottla :: queues</name>
  <description>Queues, webhook subscriptions and share sessions.</description>
  <dependencies>
    <dependency><groupId>io.ottla</groupId><artifactId>records</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>com.standardwebhooks</groupId><artifactId>standardwebhooks</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>engine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>schemas</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>records</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
