<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>ottla-server</artifactId>
  <name>Ottla :: ottla-server</name>
  <description>The server for ottla-test. The applications and their libraries are one ZIP resource, so they are not on a project's class path, and its dependency management cannot change them.</description>

  <properties>
    <server.directory>${project.build.outputDirectory}/io/ottla/server</server.directory>
  </properties>

  <dependencies>
    <!-- This dependency only sets the build order. The files are copied from that module's target directory. -->
    <dependency>
      <groupId>io.ottla</groupId><artifactId>distribution</artifactId><version>${project.version}</version>
      <type>pom</type><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Plain `mvn verify` runs no test that needs this module's file. `package` and `install` always build it. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>regex-property</goal></goals>
            <configuration>
              <name>archives.skip</name>
              <value>${session.goals} ${tests.need.archives}</value>
              <regex>^\[(clean, )?verify\] false$</regex>
              <replacement>true</replacement>
              <failIfNoMatch>false</failIfNoMatch>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>zip-applications</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <skip>${archives.skip}</skip>
              <target>
                <delete dir="${server.directory}"/>
                <!-- The jars are already compressed. The fixed time keeps the build reproducible. -->
                <zip destfile="${server.directory}/server.zip" compress="false" modificationtime="2020-01-01T00:00:00">
                  <zipfileset dir="${project.basedir}/../../distribution/target/apps" prefix="apps"/>
                  <fileset file="${project.basedir}/../../LICENSE"/>
                  <fileset file="${project.basedir}/../../NOTICE"/>
                </zip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <compress>false</compress>
            <manifestEntries><Automatic-Module-Name>io.ottla.server</Automatic-Module-Name></manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
