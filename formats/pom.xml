<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.2.0</version>
  </parent>

  <artifactId>formats</artifactId>
  <name>Ottla :: formats</name>
  <description>From what people send to keys and values, and back: encodings, JSON, CSV. Shared by the brokers and the command line.</description>

  <dependencies>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
  </dependencies>

</project>
