<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nyala</groupId>
    <artifactId>nyala-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>nyala-server</artifactId>
  <name>Nyala :: Server</name>
  <dependencies>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-spi</artifactId></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-storage</artifactId></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-semantics</artifactId></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-planner</artifactId></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-engine</artifactId></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-security</artifactId></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-transport</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId></dependency>
    <dependency><groupId>org.apache.hive</groupId><artifactId>hive-service-rpc</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>org.apache.thrift</groupId><artifactId>libthrift</artifactId></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId></dependency>
    <dependency>
      <groupId>com.cronutils</groupId><artifactId>cron-utils</artifactId><version>${metastore.cron-utils.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></dependency>

    <dependency><groupId>io.nyala</groupId><artifactId>nyala-transport</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-planner</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.nyala</groupId><artifactId>nyala-policy-admin</artifactId><scope>test</scope></dependency>
    <dependency>
      <!-- the class that drives Chromium -->
      <groupId>io.nyala</groupId><artifactId>nyala-policy-admin</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <!-- for tests that load its classes by themselves -->
      <groupId>io.nyala</groupId><artifactId>nyala-jdbc</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.kerby</groupId><artifactId>kerb-simplekdc</artifactId><scope>test</scope></dependency>
    <!-- ZooKeeper's server needs it and declares it as provided -->
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>runtime</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- tests of the whole system in one process use the endpoint and the metastore of these tests -->
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <!-- clients of three Hive versions, run as processes of their own -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- the coordinator's class path, for the distribution -->
            <id>library</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration><includeScope>runtime</includeScope></configuration>
          </execution>
          <execution>
            <id>hive-jdbc-clients</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/clients</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.apache.hive</groupId><artifactId>hive-jdbc</artifactId><version>${beeline.version}</version><classifier>standalone</classifier></artifactItem>
                <artifactItem><groupId>org.apache.hive</groupId><artifactId>hive-jdbc</artifactId><version>${hive.server.version}</version><classifier>standalone</classifier></artifactItem>
                <artifactItem><groupId>org.apache.hive</groupId><artifactId>hive-jdbc</artifactId><version>${hive.client.version}</version><classifier>standalone</classifier></artifactItem>
                <artifactItem><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><version>${hadoop.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><version>${hadoop.version}</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
