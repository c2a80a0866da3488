<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>test-runner</artifactId>
  <name>pgwatchdog: test-runner</name>
  <description>The shards, the measurement of CPU time and the summary of ./test.</description>

  <dependencies>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>provided</scope></dependency>
  </dependencies>
</project>
