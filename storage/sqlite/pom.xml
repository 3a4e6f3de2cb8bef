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

  <artifactId>pleach-adapters-sqlite</artifactId>
  <name>Pleach adapters-sqlite</name>
  <description>A store in one SQLite file.</description>

  <properties>
    <pleach.recompress.phase>package</pleach.recompress.phase>
    <pleach.coverage.includes>dev.pleach.adapter.sqlite.*</pleach.coverage.includes>
    <pleach.android.skip>false</pleach.android.skip>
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
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <version>${sqlite-jdbc.version}</version>
      <classifier>without-natives</classifier>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pleach</groupId>
      <artifactId>pleach-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- This jar contains the libraries of seven common platforms (4 MB). All twenty would take 12 MB. -->
            <id>natives</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <overWriteReleases>true</overWriteReleases>
              <artifactItems>
                <artifactItem>
                  <groupId>org.xerial</groupId>
                  <artifactId>sqlite-jdbc</artifactId>
                  <version>${sqlite-jdbc.version}</version>
                  <classifier>natives-all</classifier>
                  <includes>org/sqlite/native/Linux*/x86_64/*,org/sqlite/native/Linux*/aarch64/*,org/sqlite/native/Mac/*/*,org/sqlite/native/Windows/x86_64/*</includes>
                  <excludes>**/Linux-Android/**</excludes>
                </artifactItem>
                <artifactItem>
                  <groupId>org.xerial</groupId>
                  <artifactId>sqlite-jdbc</artifactId>
                  <version>${sqlite-jdbc.version}</version>
                  <classifier>without-natives</classifier>
                  <includes>META-INF/maven/org.xerial/sqlite-jdbc/LICENSE*</includes>
                  <outputDirectory>${project.build.outputDirectory}/META-INF/sqlite-jdbc</outputDirectory>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- DriverVersionCheckTest loads this driver. -->
            <id>outdated-driver</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <artifact>org.xerial:sqlite-jdbc:3.42.0.0</artifact>
              <outputDirectory>${project.build.directory}/outdated</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
