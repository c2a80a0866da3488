<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>command</artifactId>
  <name>pgwatchdog: command</name>
  <description>Runs external commands with a time limit and kills all they started.</description>

  <properties>
    <module.descriptor.phase>package</module.descriptor.phase>
    <!-- The module calls the C library; tests run on the module path. -->
    <argLine>--enable-native-access=org.pgwatchdog.command</argLine>
  </properties>

  <dependencies>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
