package io.nyala.it.manual;

import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.SampleDatabase;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxOptions;
import io.nyala.sandbox.control.data.SampleData;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;

/** The sandbox's Kafka broker and H2 database, which stand in for the servers that pages name. */
final class ExampleServers {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private final List<String> started = new ArrayList<>();
  private final Map<String, String> replacementByPattern = new LinkedHashMap<>();

  /** Starts the servers that do not run yet, and fills the database's table {@code orders}. */
  void start() throws Exception {
    Sandbox sandbox = TestSandbox.get();
    for (String service : SandboxOptions.OPTIONAL_SERVICES) {
      if (!sandbox.process(service).isRunning()) {
        started.add(service);
        sandbox.restart(service, TestSandbox.options().withService(service));
      }
    }
    SampleDatabase database = new SampleDatabase(sandbox.layout(), sandbox.ports());
    fillOrders(database);
    replacementByPattern.put("broker1:9092", sandbox.ports().address(SandboxOptions.KAFKA));
    // Topics outlive their tables, so each run has its own.
    replacementByPattern.put("('kafka.topic' = '[^']+)", "$1-" + System.nanoTime());
    replacementByPattern.put("jdbc:postgresql://db1(:5432)?/shop", database.jdbcUrl());
    replacementByPattern.put("POOL 'night'", "POOL 'default'");
    replacementByPattern.put("TYPE 'postgres'", "TYPE 'h2'");
    replacementByPattern.put(
        "(dbcp.(username|password.key)' = )'(reporting|etl)'", "$1'" + SampleDatabase.NAME + "'");
    replacementByPattern.put(
        "jceks://hdfs/secrets/shop.jceks", new SampleData(sandbox).storeDatabasePassword());
  }

  /** Uses the driver of the sandbox's database, which the tests' class path lacks. */
  private static void fillOrders(SampleDatabase database) throws Exception {
    Path libraries = TestSandbox.launcher().getParent().resolveSibling("lib/database");
    Properties login = new Properties();
    login.put("user", SampleDatabase.NAME);
    login.put("password", database.password());
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(libraries, "h2-*.jar");
        URLClassLoader loader =
            new URLClassLoader(
                new URL[] {jars.iterator().next().toUri().toURL()},
                ClassLoader.getPlatformClassLoader());
        Connection connection =
            ServiceLoader.load(Driver.class, loader)
                .findFirst()
                .orElseThrow()
                .connect(database.jdbcUrl(), login);
        Statement statement = connection.createStatement()) {
      statement.execute(
          """
          DROP TABLE IF EXISTS orders;
          CREATE TABLE orders (id INT, status VARCHAR(10), created TIMESTAMP, modified TIMESTAMP);
          INSERT INTO orders SELECT x, 'open', LOCALTIMESTAMP, LOCALTIMESTAMP FROM SYSTEM_RANGE(1, 8)
          """);
    }
  }

  /**
   * Replaces the addresses, logins and compaction pools of imaginary servers with those of the
   * sandbox.
   */
  String redirect(String sql) {
    String redirected = sql;
    for (Map.Entry<String, String> entry : replacementByPattern.entrySet()) {
      redirected = redirected.replaceAll(entry.getKey(), entry.getValue());
    }
    return redirected;
  }

  /** Stops the servers that {@link #start} has started. */
  void stop() throws IOException, InterruptedException {
    for (String service : started) {
      TestSandbox.get().process(service).stop(STOP_TIMEOUT);
    }
  }
}
