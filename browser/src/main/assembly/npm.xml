<?xml version="1.0" encoding="UTF-8"?>
<!-- The archive that npm installs. All files are in a folder named package. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>npm</id>
  <formats>
    <format>tgz</format>
  </formats>
  <baseDirectory>package</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.build.directory}/npm</directory>
      <outputDirectory/>
    </fileSet>
  </fileSets>
</assembly>
