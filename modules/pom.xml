<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>broker-parent</artifactId>
  <packaging>pom</packaging>
  <name>Ottla :: broker-parent</name>
  <description>The build settings that the broker's modules share.</description>
  <properties>
    <!-- The tests log megabytes. Their output is in target/surefire-reports. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
  </properties>
  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>formats</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The test jar provides fixtures to other modules. Maven resolves it even with -Dmaven.test.skip. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><goals><goal>test-jar</goal></goals><configuration><skip>false</skip></configuration></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
