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

  <!-- The package is renamed so that a program can use another version of RE2/J. Delete this module once RE2/J has a module descriptor. -->
  <artifactId>pleach-re2j</artifactId>
  <name>Pleach RE2/J</name>
  <description>RE2/J with a module descriptor, so that jlink accepts it. For internal use by pleach-docdb.</description>

  <licenses>
    <license>
      <name>BSD-3-Clause</name>
      <url>https://github.com/google/re2j/blob/master/LICENSE</url>
    </license>
  </licenses>

  <properties>
    <pleach.android.skip>false</pleach.android.skip>
    <spotless.skip>true</spotless.skip>
    <re2j.original>${project.build.directory}/original-sources</re2j.original>
  </properties>

  <build>
    <sourceDirectory>${project.build.directory}/generated-sources/re2j</sourceDirectory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>original-sources</id>
            <phase>initialize</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.re2j</groupId>
                  <artifactId>re2j</artifactId>
                  <version>${re2j.version}</version>
                  <classifier>sources</classifier>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${re2j.original}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>rename-package</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="src/main/java/module-info.java" todir="${project.build.sourceDirectory}"/>
                <copy todir="${project.build.sourceDirectory}/dev/pleach/re2j" encoding="UTF-8">
                  <fileset dir="${re2j.original}/com/google/re2j" includes="*.java"/>
                  <filterchain>
                    <replacestring from="com.google.re2j" to="dev.pleach.re2j"/>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- The lint rules of this project do not apply to these sources. -->
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.self="override">
                <arg>-Xlint:none</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <doclint>none</doclint>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
