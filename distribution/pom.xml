<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ottla</groupId>
    <artifactId>ottla</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>

  <artifactId>distribution</artifactId>
  <packaging>pom</packaging>
  <name>Ottla :: distribution</name>
  <description>The binary distribution: the launcher, the applications, sample settings, the alerts and the manual.</description>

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
        <!-- The three applications share most libraries, so they are unpacked into one directory. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unpack-applications</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <skip>${archives.skip}</skip>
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
              <skipAssembly>${archives.skip}</skipAssembly>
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

  <profiles>
    <profile>
      <!-- `mvn package -Psbom` lists the archive's libraries in target/ottla-VERSION.cdx.json. -->
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <!-- This replaces the execution that Spring Boot's parent defines, which covers the test modules too. -->
              <execution><id>default</id><phase>none</phase></execution>
              <execution>
                <id>sbom</id>
                <phase>package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <outputName>ottla-${project.version}.cdx</outputName>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
