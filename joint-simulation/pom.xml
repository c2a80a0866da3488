<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>joint-simulation</artifactId>
  <name>pgwatchdog: joint-simulation</name>
  <description>The core, the bridge, replication and fencing of several daemons, in virtual time, from one seed.</description>

  <properties>
    <test.skip>${test.skip.virtualTime}</test.skip>
    <!-- The hooks replace classes with versions made from their files, which lack the method that JaCoCo adds. -->
    <jacoco.skip>true</jacoco.skip>
  </properties>

  <dependencies>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>daemon</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>simulator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>replication</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>pg-session</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId><version>${byte-buddy.version}</version><scope>test</scope></dependency>
    <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy-agent</artifactId><version>${byte-buddy.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- This module has no main classes to find on the path, and Byte Buddy omits the annotations that it uses. -->
              <compilerArgs combine.children="append"><arg>-Xlint:-path,-classfile</arg></compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <groups>!real-time</groups>
              <!-- SimProcess schedules virtual threads itself, and leaves those of a killed daemon to the garbage collector. -->
              <argLine>${test.argLine} -XX:TieredStopAtLevel=4 -Xmn256m --add-opens java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false</argLine>
              <!-- A repetition would give the same result, or would hide that something other than the seed decides. -->
              <rerunFailingTestsCount>0</rerunFailingTestsCount>
            </configuration>
          </execution>
          <execution>
            <id>real-postgresql</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <groups>real-time</groups>
              <skip>${test.skip.realTime}</skip>
              <argLine>${test.argLine} --add-opens java.base/java.lang=ALL-UNNAMED</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
