<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.pleach</groupId>
    <artifactId>pleach-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>pleach-adapters-s3</artifactId>
  <name>Pleach adapters-s3</name>
  <description>Remote storage in buckets of Amazon S3 and S3-compatible services.</description>

  <properties>
    <pleach.coverage.includes>dev.pleach.adapter.s3.*</pleach.coverage.includes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pleach</groupId>
      <artifactId>pleach-ports</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pleach</groupId>
      <artifactId>pleach-dag-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pleach</groupId>
      <artifactId>pleach-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- An in-memory S3 server and its dependencies. -->
    <dependency>
      <groupId>org.gaul</groupId>
      <artifactId>s3proxy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.jimfs</groupId>
      <artifactId>jimfs</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>jakarta.servlet</groupId>
      <artifactId>jakarta.servlet-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-xml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
