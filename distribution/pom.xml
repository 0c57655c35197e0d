<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.2.0</version>
  </parent>

  <artifactId>distribution</artifactId>
  <packaging>pom</packaging>
  <name>Ottla :: distribution</name>
  <description>The binary distribution: the launcher, the applications, the licence and a short manual.</description>

  <properties>
    <apps>${project.build.directory}/apps</apps>
  </properties>

  <!-- These dependencies only set the build order. The files are copied from the modules' target directories. -->
  <dependencies>
    <dependency><groupId>io.ottla</groupId><artifactId>standalone</artifactId></dependency>
    <dependency><groupId>io.ottla</groupId><artifactId>cli</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The three applications share most libraries, so they are unpacked into one directory. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unpack-applications</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <delete dir="${apps}"/>
                <macrodef name="unpack">
                  <attribute name="app"/>
                  <sequential>
                    <java jar="${project.basedir}/../@{app}/target/@{app}-${project.version}-exec.jar" fork="true" failonerror="true">
                      <jvmarg value="-Djarmode=tools"/>
                      <arg line="extract --force --application-filename @{app}.jar --destination"/>
                      <arg file="${apps}"/>
                    </java>
                  </sequential>
                </macrodef>
                <unpack app="controller-service"/>
                <unpack app="broker-service"/>
                <unpack app="standalone"/>
                <copy file="${project.basedir}/../cli/target/cli-${project.version}-exec.jar" tofile="${apps}/cli.jar"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <finalName>ottla-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <descriptors><descriptor>src/main/archive/archive.xml</descriptor></descriptors>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
