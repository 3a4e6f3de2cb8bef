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

  <artifactId>pleach-files</artifactId>
  <name>Pleach files</name>
  <description>Imports and exports documents as CSV and JSON files.</description>

  <properties>
    <pleach.coverage.includes>dev.pleach.files.*</pleach.coverage.includes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pleach</groupId>
      <artifactId>pleach-docdb</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-csv</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pleach</groupId>
      <artifactId>pleach-adapters-inmem</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
