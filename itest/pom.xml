<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>itest</artifactId>
  <name>pgwatchdog: itest</name>
  <description>Real namespaces, real Pgpool-II, real PostgreSQL, real daemons.</description>

  <properties>
    <!-- How often a failed test is tried again. -->
    <itest.repeats>1</itest.repeats>
    <!-- Whether clusters keep their files on a tmpfs. -->
    <itest.memory>true</itest.memory>
    <itest.excluded>soak,night</itest.excluded>
    <itest.included></itest.included>
  </properties>

  <dependencies>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>tools</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>aws-standin</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>test-runner</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- This module has no main classes to find on the path. -->
              <compilerArgs combine.children="append"><arg>-Xlint:-path</arg></compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- All tests here are integration tests; names like TestHosts would mislead surefire. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><skip>true</skip></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <groups>${itest.included}</groups>
          <excludedGroups>${itest.excluded}</excludedGroups>
          <!-- Natives have races of their own (docs/development/deviations.md lists them), and a busy machine delays them.
               A test that passes only when repeated is reported as a flake, with its logs kept. -->
          <rerunFailingTestsCount>${itest.repeats}</rerunFailingTestsCount>
          <systemPropertyVariables>
            <itest.memory>${itest.memory}</itest.memory>
            <itest.repository>${settings.localRepository}</itest.repository>
            <itest.logs>${project.build.directory}/itest-logs</itest.logs>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- mvn verify -Psoak: half an hour of random faults, and nothing else of this module. -->
      <id>soak</id>
      <properties>
        <itest.excluded></itest.excluded>
        <itest.included>soak</itest.included>
      </properties>
    </profile>
  </profiles>
</project>
