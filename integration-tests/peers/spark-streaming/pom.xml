<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The class path of Spark with its Kafka source. It has no parent, because Spark needs other versions than Nyala.
       The test passes spark.version, which stands in the root pom. -->
  <groupId>io.nyala</groupId>
  <artifactId>nyala-tests-peer-spark-streaming</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <name>Nyala :: Integration tests :: Class path of Spark Structured Streaming</name>
  <dependencies>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><version>${spark.version}</version></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql-kafka-0-10_2.13</artifactId><version>${spark.version}</version></dependency>
    <!-- Hadoop's client needs it for encrypted transfers. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>1.82</version></dependency>
  </dependencies>
</project>
