<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The class path of Knox's gateway. The test passes knox.version, which stands in the root pom. -->
  <groupId>io.nyala</groupId>
  <artifactId>nyala-tests-peer-knox</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <name>Nyala :: Integration tests :: Class path of Knox</name>
  <dependencies>
    <dependency>
      <groupId>org.apache.knox</groupId><artifactId>gateway-server</artifactId><version>${knox.version}</version>
      <!-- Only the web shell needs it. -->
      <exclusions><exclusion><groupId>org.jetbrains.pty4j</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.knox</groupId><artifactId>gateway-service-hive</artifactId><version>${knox.version}</version></dependency>
    <dependency><groupId>org.apache.knox</groupId><artifactId>gateway-service-definitions</artifactId><version>${knox.version}</version></dependency>
    <dependency><groupId>org.apache.knox</groupId><artifactId>gateway-provider-security-shiro</artifactId><version>${knox.version}</version></dependency>
    <dependency><groupId>org.apache.knox</groupId><artifactId>gateway-provider-identity-assertion-pseudo</artifactId><version>${knox.version}</version></dependency>
    <dependency><groupId>org.apache.knox</groupId><artifactId>gateway-provider-rewrite</artifactId><version>${knox.version}</version></dependency>
    <dependency><groupId>org.apache.knox</groupId><artifactId>gateway-provider-rewrite-func-service-registry</artifactId><version>${knox.version}</version></dependency>
    <dependency><groupId>org.apache.knox</groupId><artifactId>gateway-provider-ha</artifactId><version>${knox.version}</version></dependency>
  </dependencies>
</project>
