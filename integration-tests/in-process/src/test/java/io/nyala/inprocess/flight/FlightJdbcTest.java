package io.nyala.inprocess.flight;

import static io.nyala.inprocess.flight.FlightSqlServer.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nyala.server.statement.SessionSetting;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the unmodified Flight SQL JDBC driver. */
@Timeout(180)
@Tag("ci")
final class FlightJdbcTest {
  @TempDir private static Path directory;
  private static FlightSqlServer server;

  private Connection connection;

  @BeforeAll
  static void start() throws Exception {
    server = new FlightSqlServer(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @BeforeEach
  void connect() throws SQLException {
    connection = server.jdbc("admin");
  }

  @AfterEach
  void aClosedConnectionLeavesNothing() throws SQLException {
    connection.close();
    server.awaitNothingOpen();
  }

  private static List<String> rowsOf(ResultSet result) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (result) {
      while (result.next()) {
        List<String> cells = new ArrayList<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          cells.add(result.getString(i));
        }
        rows.add(String.join("|", cells));
      }
    }
    return rows;
  }

  private List<String> rows(String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return rowsOf(statement.executeQuery());
    }
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      assertThat(statement.execute(sql)).isFalse();
    }
  }

  @Test
  void eachWayToUpdateRunsOnceAndPreparingRunsNothing() throws SQLException {
    String insert = "INSERT INTO hr.once VALUES (1), (2)";
    execute("CREATE EXTERNAL TABLE hr.once (x INT)");
    try (Statement statement = connection.createStatement();
        PreparedStatement first = connection.prepareStatement(insert);
        PreparedStatement second = connection.prepareStatement(insert);
        PreparedStatement unused = connection.prepareStatement("DROP TABLE hr.once")) {
      assertThat(unused.getParameterMetaData().getParameterCount()).isZero();
      assertThat(server.executed).hasSize(1);
      assertThat(statement.executeUpdate(insert)).isEqualTo(2);
      assertThat(statement.execute(insert)).isFalse();
      assertThat(statement.getUpdateCount()).isEqualTo(2);
      assertThat(first.executeUpdate()).isEqualTo(2);
      second.execute();
    }
    assertThat(rows("SELECT count(*) FROM hr.once")).containsExactly("8");
    assertThat(server.operations.queries())
        .filteredOn(record -> record.statement().equals(insert))
        .hasSize(4);
  }

  @Test
  void aBatchOfAllCommonTypesIsOneInsert() throws SQLException {
    execute(
        "CREATE EXTERNAL TABLE hr.typed (i INT, s STRING, d DECIMAL(10,2), w DECIMAL(30,2), t DATE, ts TIMESTAMP, b BOOLEAN, f DOUBLE, y BINARY) PARTITIONED BY (p INT)");
    server.executed.clear();
    try (PreparedStatement insert =
        connection.prepareStatement(
            "insert into hr.typed partition (p) values (?, ?, ?, ?, ?, ?, ?, ?, ?, 1); -- why?")) {
      for (int i = 0; i < 3; i++) {
        insert.setInt(1, i);
        insert.setString(2, "it's " + i);
        insert.setBigDecimal(3, new BigDecimal(List.of("1.5", "-12345678.91", "3").get(i)));
        insert.setBigDecimal(4, new BigDecimal("1234567890123456789012345.67"));
        insert.setDate(5, Date.valueOf("2024-02-29"));
        insert.setTimestamp(6, Timestamp.valueOf("2024-02-29 13:14:15.678"));
        insert.setBoolean(7, i == 1);
        insert.setDouble(8, 0.25);
        insert.setBytes(9, new byte[] {1, -1});
        for (int column = 2; i == 2 && column <= 9; column++) {
          insert.setNull(column, Types.NULL);
        }
        insert.addBatch();
      }
      assertThat(insert.executeBatch()).containsExactly(3);
    }
    assertThat(server.executed).hasSize(1);
    assertThat(
            rows(
                "SELECT i, s, d, w, cast(t AS STRING), cast(ts AS STRING), b, f, hex(y) FROM hr.typed ORDER BY i"))
        .containsExactly(
            "0|it's 0|1.50|1234567890123456789012345.67|2024-02-29|2024-02-29 13:14:15.678|false|0.25|01FF",
            "1|it's 1|-12345678.91|1234567890123456789012345.67|2024-02-29|2024-02-29 13:14:15.678|true|0.25|01FF",
            "2|null|null|null|null|null|null|null|null");
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO hr.typed PARTITION (p = ?) (t, i) SELECT ?, ?")) {
      insert.setInt(1, 2);
      insert.setDate(2, Date.valueOf("2020-01-01"));
      insert.setInt(3, 9);
      assertThat(insert.executeUpdate()).isEqualTo(1);
    }
    assertThat(rows("SELECT i FROM hr.typed WHERE p = ? AND t < ?", 2, Date.valueOf("2021-01-01")))
        .containsExactly("9");
  }

  @Test
  void parametersGetTheTypeThatTheirPlaceNeeds() throws SQLException {
    for (String dialect : List.of("hive", "impala")) {
      execute("SET " + SessionSetting.DIALECT.key() + "=" + dialect);
      assertThat(
              rows(
                  "SELECT id FROM sales.orders o WHERE o.id IN (?, ?, ?) AND amount BETWEEN ? AND ? AND region LIKE ? ORDER BY id LIMIT ?",
                  1,
                  2L,
                  4,
                  80,
                  new BigDecimal("120.500"),
                  "%th",
                  1))
          .containsExactly("1");
      assertThat(
              rows(
                  "SELECT substr(region, ?, ?), id + ?, '?' /* ? */ FROM (SELECT * FROM sales.orders) t WHERE length(region) = ? AND ? > id",
                  2,
                  2,
                  10,
                  4,
                  9))
          .containsExactly("es|13|?");
      assertThat(
              rows(
                  "SELECT count(*) FROM sales.orders HAVING count(*) > ? AND max(amount) * ? > 100",
                  3,
                  1))
          .containsExactly("4");
    }
    assertThat(rows("SELECT id * ? FROM sales.orders WHERE id = 3", 0.5)).containsExactly("1.5");
    assertThatThrownBy(() -> rows("SELECT 1 + ?", Long.MAX_VALUE - 1))
        .hasStackTraceContaining("too large to be exact");
    assertThat(rows("SELECT 1 + CAST(? AS BIGINT)", Long.MAX_VALUE - 1))
        .containsExactly("9223372036854775807");
    assertThat(rows("EXPLAIN SELECT * FROM sales.orders WHERE id = ?", 3)).isNotEmpty();
    for (String kind : List.of("EXTERNAL TABLE hr.copied", "VIEW hr.viewed")) {
      try (PreparedStatement create =
          connection.prepareStatement(
              "CREATE " + kind + " AS SELECT region FROM sales.orders WHERE id = ?")) {
        create.setInt(1, 3);
        create.executeUpdate();
      }
    }
    assertThat(rows("SELECT * FROM hr.copied UNION ALL SELECT * FROM hr.viewed"))
        .containsExactly("West", "West");
    assertThat(rows("SHOW TABLES IN sales LIKE ?", "ord*")).containsExactly("orders");
  }

  @Test
  void numbersKeepTheirValue() throws SQLException {
    assertThat(
            rows(
                "SELECT id >= ?, id IN (?), id < ?, id * (?), coalesce(NULL + id, ?), CAST(id AS FLOAT) * ?, id * ? FROM sales.orders WHERE ? IS NULL OR id = ?",
                4.5,
                4.5,
                Long.MAX_VALUE,
                0.5,
                1.5,
                0.1234567890123,
                1e9,
                4,
                4))
        .containsExactly("false|false|true|2.0|1.5|0.4938271560492|4000000000");
    String totals =
        "SELECT count(*) >= ?, count(*) BETWEEN ? AND (?), sum(amount) > ? FROM sales.orders";
    assertThat(rows(totals, 4.5, 4.5, 5, 207)).containsExactly("false|false|true");
    assertThatThrownBy(() -> rows(totals, 0, 0, 0, new BigDecimal("10000000000000.01")))
        .hasStackTraceContaining("too large to be exact");
    long large = Long.MAX_VALUE - 1;
    assertThat(
            rows(
                "SELECT x = ?, x <> ?, x IN (?), x > CAST(? AS BIGINT) FROM (SELECT 9223372036854775806 AS x) t",
                large,
                large,
                large,
                large - 1))
        .containsExactly("true|false|true|true");
  }

  @Test
  void parametersStandWhereFunctionsNeedConstants() throws SQLException {
    assertThat(
            rows(
                "SELECT percentile(id, ?), percentile_approx(id, ?, ?) > 0, percentile_cont(?) WITHIN GROUP (ORDER BY id) FROM sales.orders",
                0.5,
                0.5,
                100,
                1))
        .containsExactly("2.5|true|4.0");
    assertThat(
            rows(
                "SELECT lag(id, ?, ?) OVER (ORDER BY id), ntile(?) OVER (ORDER BY id) FROM sales.orders",
                2,
                0,
                2))
        .containsExactlyInAnyOrder("0|1", "0|1", "1|2", "2|2");
  }

  @Test
  void anEmptyBatchDoesNotRepeatThePreviousOne() throws SQLException {
    execute("CREATE EXTERNAL TABLE hr.flushed (x INT)");
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO hr.flushed VALUES (?)")) {
      for (int i = 1; i <= 2; i++) {
        insert.setInt(1, i);
        insert.addBatch();
      }
      insert.executeBatch();
      assertThatThrownBy(insert::executeBatch).hasStackTraceContaining("without new rows");
      insert.setInt(1, 3);
      assertThat(insert.executeUpdate() + insert.executeUpdate()).isEqualTo(2);
    }
    assertThat(rows("SELECT * FROM hr.flushed")).containsExactlyInAnyOrder("1", "2", "3", "3");
  }

  @Test
  void valuesStayValues() throws SQLException {
    execute("SET hivevar:x=' OR ''='");
    execute("SET hivevar:quote=\"");
    String value = "' OR 1=1; -- \\' \" ` ${x} ${hivevar:x} */ \\u0041 \\% \0 12 \n\r ? é😀 \\";
    for (String setting :
        List.of(
            "hive.variable.substitute=true",
            "hive.support.quoted.identifiers=standard",
            SessionSetting.DIALECT.key() + "=impala")) {
      execute("SET " + setting);
      assertThat(rows("SELECT ?, count(*) FROM sales.orders WHERE region = ?", value, value))
          .containsExactly(value + "|0");
    }
    try (PreparedStatement statement =
        connection.prepareStatement("SELECT 1 AS ${quote}?${quote}")) {
      assertThat(statement.getParameterMetaData().getParameterCount()).isZero();
    }
  }

  @Test
  void aFailedBatchSaysWhatHasTakenEffect() throws SQLException {
    execute("CREATE EXTERNAL TABLE hr.partial (x INT)");
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO hr.partial SELECT coalesce(assert_true(? < 2), 1)")) {
      for (int i = 1; i <= 3; i++) {
        insert.setInt(1, i);
        insert.addBatch();
      }
      assertThatThrownBy(insert::executeBatch).hasStackTraceContaining("The first 1 of 3 rows");
    }
    assertThat(rows("SELECT count(*) FROM hr.partial")).containsExactly("1");
  }

  @Test
  void aSessionLastsForItsConnectionOnly() throws SQLException {
    String url =
        server
            .port
            .jdbcUrl("alice")
            .replaceAll("&user=.*", "&database=sales&token=" + server.port.token("admin"));
    try (Connection kept = DriverManager.getConnection(url);
        Statement statement = kept.createStatement()) {
      statement.execute("USE hr");
      statement.execute("CREATE TEMPORARY TABLE scratch AS SELECT 7 AS x");
      for (int i = 0; i <= FlightSqlServer.SESSION_LIMIT; i++) {
        try (Connection other = DriverManager.getConnection(url);
            Statement query = other.createStatement()) {
          assertThat(rowsOf(query.executeQuery("SHOW TABLES"))).containsExactly("orders", "secret");
        }
      }
      assertThat(rowsOf(statement.executeQuery("SELECT * FROM scratch"))).containsExactly("7");
    }
  }

  @Test
  void cancelEndsARunningQuery() throws Exception {
    int earlierRequests = server.streamRequests.get();
    try (Statement statement = connection.createStatement()) {
      FutureTask<Throwable> outcome =
          new FutureTask<>(
              () -> catchThrowable(() -> statement.executeQuery(FlightSqlServer.ENDLESS_QUERY)));
      Thread reader = new Thread(outcome);
      reader.start();
      // The driver tells the server of a cancellation only while it waits for rows, and only if its
      // request for the rows has arrived.
      await(
          () ->
              !server.executed.isEmpty()
                  && server.streamRequests.get() > earlierRequests
                  && Arrays.toString(reader.getStackTrace())
                      .contains("ExecutorCompletionService.take"));
      statement.cancel();
      assertThat(outcome.get()).isInstanceOf(SQLException.class);
      await(() -> server.operations.unclosedOperations().isEmpty());
      assertThat(server.executed).hasSize(1);
    }
  }

  @Test
  void databaseMetaDataAnswersEveryQuestionAndHidesColumns() throws Exception {
    try (Connection bob = server.jdbc("bob")) {
      DatabaseMetaData metaData = bob.getMetaData();
      for (Method method : DatabaseMetaData.class.getMethods()) {
        if (method.getParameterCount() == 0
            && method.getDeclaringClass() == DatabaseMetaData.class
            && metaData.getClass().getMethod(method.getName()).getDeclaringClass()
                == metaData.getClass()) {
          Object answer = method.invoke(metaData);
          assertThat(answer).as(method.getName()).isNotNull();
          if (answer instanceof ResultSet listing) {
            listing.close();
          }
        }
      }
      assertThat(metaData.getDatabaseProductName()).isEqualTo("Nyala");
      assertThat(rowsOf(metaData.getColumns(null, "sales", "%", "%")))
          .extracting(row -> String.join("|", Arrays.copyOfRange(row.split("\\|", -1), 2, 5)))
          .containsExactly("orders|id|4", "orders|region|12", "orders|amount|3");
    }
  }
}
