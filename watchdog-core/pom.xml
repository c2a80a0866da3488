<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>watchdog-core</artifactId>
  <name>pgwatchdog: watchdog-core</name>
  <description>The deterministic brain of one watchdog node: events in, effects out.</description>

  <properties>
    <!-- These tests are deterministic, so a failure is never repeated. -->
    <test.repeats>0</test.repeats>
    <module.descriptor.phase>package</module.descriptor.phase>
    <test.skip>${test.skip.virtualTime}</test.skip>
  </properties>

  <dependencies>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
