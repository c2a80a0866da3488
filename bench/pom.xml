<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.pgwatchdog</groupId>
    <artifactId>pgwatchdog</artifactId>
    <version>0.3.1-SNAPSHOT</version>
  </parent>
  <artifactId>bench</artifactId>
  <name>pgwatchdog: bench</name>
  <description>Figures beside the native watchdog; never timed tests.</description>

  <properties>
    <!-- What JMH's generator writes is no concern of ours. -->
    <error-prone.extra>-XepExcludedPaths:.*/generated-sources/.*</error-prone.extra>
    <dependency-plugin.version>3.9.0</dependency-plugin.version>
  </properties>

  <dependencies>
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>tools</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <!-- For bench/run failover, members and aws, which run programs of itest's. -->
    <dependency><groupId>org.pgwatchdog</groupId><artifactId>aws-standin</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Beside Error Prone and NullAway of the parent: writes the loops around the benchmarks. -->
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
          <annotationProcessors>
            <annotationProcessor>org.openjdk.jmh.generators.BenchmarkProcessor</annotationProcessor>
          </annotationProcessors>
          <compilerArgs combine.children="append">
            <!-- As above. -->
            <arg>-Xlint:-cast,-rawtypes,-unchecked,-serial</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration><annotationProcessors combine.self="override"/></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <version>${dependency-plugin.version}</version>
        <executions>
          <execution>
            <!-- What bench/run puts on the class path beside this module's jar. -->
            <id>libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <useBaseVersion>true</useBaseVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
