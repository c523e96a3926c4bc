<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The class path of Spark with Iceberg's runtime and a client of the metastore. It has no parent, because Spark
       needs other versions than Nyala. The tests pass the two versions, which stand in the root pom. -->
  <groupId>io.nyala</groupId>
  <artifactId>nyala-tests-peer-spark</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <name>Nyala :: Integration tests :: Class path of Spark</name>
  <properties>
    <!-- Spark ships the client 2.3.10, which calls get_table. The metastore 4.0.1 does not have that method.
         The client 2.3.8 calls get_table_req. -->
    <metastore.client.version>2.3.8</metastore.client.version>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><version>${spark-iceberg.version}</version></dependency>
    <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-spark-runtime-4.1_2.13</artifactId><version>${iceberg.version}</version></dependency>
    <dependency>
      <groupId>org.apache.hive</groupId><artifactId>hive-metastore</artifactId><version>${metastore.client.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.hive</groupId><artifactId>hive-common</artifactId><version>${metastore.client.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.hive</groupId><artifactId>hive-serde</artifactId><version>${metastore.client.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.hive.shims</groupId><artifactId>hive-shims-common</artifactId><version>${metastore.client.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.hive.shims</groupId><artifactId>hive-shims-0.23</artifactId><version>${metastore.client.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.thrift</groupId><artifactId>libthrift</artifactId><version>0.12.0</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.thrift</groupId><artifactId>libfb303</artifactId><version>0.9.3</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>commons-lang</groupId><artifactId>commons-lang</artifactId><version>2.6</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>javax.jdo</groupId><artifactId>jdo-api</artifactId><version>3.0.1</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Hadoop's client needs it for encrypted transfers. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>1.82</version></dependency>
  </dependencies>
</project>
