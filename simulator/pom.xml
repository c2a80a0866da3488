<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>simulator</artifactId>
  <name>pgwatchdog: simulator</name>
  <description>Whole clusters of watchdog cores over the real codecs, in virtual time, from one seed.</description>

  <properties>
    <!-- These tests are deterministic, so a failure is never repeated. -->
    <test.repeats>0</test.repeats>
    <!-- Its tests compute: one machine, optimised once, runs two classes at a time (junit-platform.properties). -->
    <test.compilers>4</test.compilers>
    <test.skip>${test.skip.virtualTime}</test.skip>
  </properties>

  <dependencies>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>watchdog-core</artifactId></dependency>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>wire-protocol</artifactId></dependency>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>lifecheck</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
