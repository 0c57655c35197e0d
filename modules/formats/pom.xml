<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>formats</artifactId>
  <name>Ottla :: formats</name>
  <description>Converts user data (encodings, JSON, CSV) to and from record keys and values. Shared by the brokers and the CLI.</description>

  <properties>
    <!-- This module tests the default. -->
    <test.password.rounds/>
  </properties>
  <dependencies>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The test jar provides the simulations' seeds. Maven resolves it even with -Dmaven.test.skip. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><goals><goal>test-jar</goal></goals><configuration><skip>false</skip></configuration></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
