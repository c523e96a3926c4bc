<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nyala</groupId>
    <artifactId>nyala-storage-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>nyala-storage-metastore</artifactId>
  <name>Nyala :: Storage :: Metastore</name>
  <dependencies>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-storage-formats</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.apache.hive</groupId><artifactId>hive-standalone-metastore-common</artifactId></dependency>
    <dependency><groupId>org.apache.thrift</groupId><artifactId>libthrift</artifactId></dependency>
    <dependency><groupId>org.apache.thrift</groupId><artifactId>libfb303</artifactId></dependency>
    <dependency><groupId>org.apache.datasketches</groupId><artifactId>datasketches-java</artifactId></dependency>
  </dependencies>
</project>
