<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The class path of Spark with Delta Lake, for the script "generate". It has no parent, because Spark needs other
       versions than Nyala. -->
  <groupId>io.nyala</groupId>
  <artifactId>nyala-tests-peer-delta</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <name>Nyala :: Integration tests :: Class path of Spark with Delta Lake</name>
  <dependencies>
    <!-- the last Spark for which Delta Lake has a release -->
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><version>4.2.0</version></dependency>
    <dependency><groupId>io.delta</groupId><artifactId>delta-spark_4.2_2.13</artifactId><version>4.4.1</version></dependency>
  </dependencies>
</project>
