<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The class path of Spark with its Hive catalog. The caller passes the version, which stands in the root pom. -->
  <groupId>io.nyala</groupId>
  <artifactId>nyala-tests-peer-spark-tables</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <name>Nyala :: Integration tests :: Class path of Spark with Hive's catalog</name>
  <dependencies>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><version>${spark.version}</version></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-hive_2.13</artifactId><version>${spark.version}</version></dependency>
  </dependencies>
</project>
