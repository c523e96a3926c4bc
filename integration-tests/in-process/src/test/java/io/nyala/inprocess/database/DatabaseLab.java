package io.nyala.inprocess.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.storage.jdbc.dialect.JdbcUrl;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.crypto.spec.SecretKeySpec;

/** A Nyala server that may use one database, and a direct connection to that database. */
public final class DatabaseLab implements AutoCloseable {
  public static final String USER = "nyala";
  public static final String PASSWORD = "only-for-tests";

  final String url;
  final Path store;
  public final LocalServer server;
  public final LocalServer.Client admin;
  final Connection database;

  /** Starts a server that may also use the given other remote servers. */
  public DatabaseLab(Path directory, String url, String... otherServers) throws Exception {
    this.url = url;
    this.database = DriverManager.getConnection(url, USER, PASSWORD);
    this.store = directory.resolve("passwords.jceks");
    writeStore(store);
    List<String> servers = new ArrayList<>(List.of(otherServers));
    servers.add(JdbcUrl.parse(url).serverNames().get(0));
    this.server =
        LocalServer.withSettings(
            directory, Map.of("nyala.remote.servers", String.join(",", servers)));
    this.admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  /** Writes a credential store that has the password under the key {@code db}. */
  public static void writeStore(Path store) throws Exception {
    char[] storePassword = "none".toCharArray();
    KeyStore keys = KeyStore.getInstance("jceks");
    keys.load(null, storePassword);
    for (Map.Entry<String, String> entry :
        Map.of("db", PASSWORD, "wrong", "a-wrong-one").entrySet()) {
      byte[] secret = entry.getValue().getBytes(StandardCharsets.UTF_8);
      keys.setKeyEntry(entry.getKey(), new SecretKeySpec(secret, "AES"), storePassword, null);
    }
    try (OutputStream out = Files.newOutputStream(store)) {
      keys.store(out, storePassword);
    }
  }

  /**
   * Returns the CREATE TABLE for the database's table of the same name.
   *
   * @param columns a list in parentheses, or empty
   * @param properties names without {@code hive.sql.} and values, in turn. They override defaults
   */
  String definition(String name, String columns, String... properties) {
    Map<String, String> all = new java.util.TreeMap<>();
    all.put("jdbc.url", url);
    all.put("dbcp.username", USER);
    all.put("dbcp.password.keystore", "jceks://file" + store);
    all.put("dbcp.password.key", "db");
    all.put(List.of(properties).contains("query") ? "query" : "table", name);
    for (int i = 0; i < properties.length; i += 2) {
      all.put(properties[i], properties[i + 1]);
    }
    return "CREATE EXTERNAL TABLE "
        + name
        + " "
        + columns
        + " STORED BY 'org.apache.hive.storage.jdbc.JdbcStorageHandler' TBLPROPERTIES "
        + all.entrySet().stream()
            .map(e -> "'hive.sql." + e.getKey() + "'='" + e.getValue().replace("'", "\\'") + "'")
            .collect(Collectors.joining(", ", "(", ")"));
  }

  public void define(String name, String columns, String... properties) {
    run(definition(name, columns, properties));
  }

  /** Checks that no read is divided by a column through which a row could change its range. */
  void assertOnlyFixedColumnsDivideReads() throws SQLException {
    execute(
        "CREATE TABLE keyed (id int PRIMARY KEY, version int)",
        "INSERT INTO keyed VALUES (1, 1), (5, 5), (10, 10)");
    define("keyed", "", "partitionColumn", "id", "numPartitions", "3");
    String alter = "ALTER TABLE keyed SET TBLPROPERTIES ('hive.sql.partitionColumn%s'='%s')";
    assertThat(admin.ask("SELECT * FROM keyed").log().toString())
        .contains(": 1 split", "is read by one task, because");
    assertThat(admin.ask(alter.formatted(".fixed", "yes")).error()).contains("true or false");
    run(alter.formatted(".fixed", "true"));
    assertThat(admin.ask("SELECT * FROM keyed").log().toString()).contains(": 3 splits");
    assertThat(run("SELECT id FROM keyed ORDER BY id")).isEqualTo("[[1], [5], [10]]");
  }

  /** Runs a statement in Nyala that must succeed, and returns its rows. */
  String run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  /** Runs statements directly in the database. */
  public void execute(String... statements) throws SQLException {
    try (Statement statement = database.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Returns the first column of a query that runs directly in the database. */
  List<String> column(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  @Override
  public void close() throws SQLException {
    server.close();
    database.close();
  }

  /** Inserts times into columns that keep fewer digits, of the database's type for timestamps. */
  void assertTimesAreKeptOrRefused(String type) throws Exception {
    execute(
        "CREATE TABLE moments (a %s(0), b %1$s(3), c %1$s(3), d date, e time(1))".formatted(type));
    define("moments", "(a timestamp, b timestamp, c string, d timestamp, e string)");
    for (String value :
        List.of(
            "a) VALUES ('2026-01-02 23:59:59.5'",
            "b) VALUES ('2026-01-02 03:04:05.6785'",
            "c) VALUES ('2026-01-02 03:04:05.6785'",
            "d) VALUES ('2026-01-02 03:00:00'",
            "e) VALUES ('03:04:05.25'")) {
      assertThatThrownBy(() -> run("INSERT INTO moments (" + value + ")"))
          .hasMessageContaining("a time in column " + value.charAt(0) + " is finer");
    }
    run(
        "INSERT INTO moments VALUES ('2026-01-02 23:59:59', '2026-01-02 03:04:05.678', '2026-01-02 03:04:05.678000', '2026-01-02 00:00:00', '03:04:05.20')");
    assertThat(run("SELECT cast(b AS string), c, e FROM moments"))
        .isEqualTo("[[2026-01-02 03:04:05.678, 2026-01-02 03:04:05.678, 03:04:05.2]]");
  }
}
