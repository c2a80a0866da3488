<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>wire-protocol</artifactId>
  <name>pgwatchdog: wire-protocol</name>
  <description>Bytes to messages and back: peer TCP, heartbeat UDP and IPC frames, authentication, JSON.</description>

  <properties>
    <!-- These tests are deterministic, so a failure is never repeated. -->
    <test.repeats>0</test.repeats>
    <module.descriptor.phase>package</module.descriptor.phase>
    <!-- A normal build only runs the fuzz targets over their seeds; Jazzer's instrumentation would
         slow down all tests for that. -->
    <jazzer.hooks>false</jazzer.hooks>
    <test.skip>${test.skip.virtualTime}</test.skip>
  </properties>

  <dependencies>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>watchdog-core</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Tests run on the class path: they measure allocation through jdk.management, and Jazzer and
           ArchUnit are no modules. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration><useModulePath>false</useModulePath></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The tests with damaged input cause many exceptions, whose stack traces would be mostly JUnit's frames. -->
          <argLine>${test.argLine} -XX:MaxJavaStackTraceDepth=24</argLine>
          <useModulePath>false</useModulePath>
          <systemPropertyVariables><jazzer.hooks>${jazzer.hooks}</jazzer.hooks></systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
