package io.nyala.inprocess.flight;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads a value of each type with the unmodified Flight SQL JDBC driver. */
@Timeout(180)
final class FlightJdbcTypesTest {
  /** A value as SQL, and as the text of the driver's object. */
  private record Sample(String sql, String text) {}

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("NULL", "null"),
          new Sample("true", "true"),
          new Sample("CAST(-128 AS TINYINT)", "-128"),
          new Sample("32767S", "32767"),
          new Sample("-7", "-7"),
          new Sample("9223372036854775807L", "9223372036854775807"),
          new Sample("CAST(1.5 AS FLOAT)", "1.5"),
          new Sample("0.1D", "0.1"),
          new Sample("CAST(-1.5 AS DECIMAL(9,2))", "-1.50"),
          new Sample(
              "-123456789012345678901234567890.12345678BD",
              "-123456789012345678901234567890.12345678"),
          new Sample("decode(unhex('C3A9F09F9880'), 'UTF-8')", "é😀"),
          new Sample("CAST('ab' AS VARCHAR(5))", "ab"),
          new Sample("CAST('\\u00e9' AS CHAR(3))", "é  "),
          new Sample("unhex('00FF')", "[0, -1]"),
          new Sample("DATE '9999-12-31'", "9999-12-31"),
          new Sample("TIMESTAMP '9999-12-31 23:59:59.999999'", "9999-12-31 23:59:59.999999"),
          new Sample("TIMESTAMPLOCALTZ '2024-07-01 12:00:00 UTC'", "2024-07-01T12:00:00Z"),
          new Sample("INTERVAL '-1-2' YEAR TO MONTH", "-1-2"),
          new Sample("INTERVAL '-1 0:0:0.5' DAY TO SECOND", "PT-24H-0.5S"),
          new Sample("array(1, NULL)", "[1, null]"),
          new Sample("map('k', array(DATE '0001-01-01'))", "{\"k\":[-719162]}"),
          new Sample("named_struct('a', 1L, 'b', CAST(NULL AS STRING))", "{\"a\":1}"),
          new Sample("create_union(1, 0, 'u')", "{\"tag\":1,\"field1\":\"u\"}"));

  /** Returns a row with a value of each type, and then a row of NULLs. */
  static final String ALL_TYPES =
      SAMPLES.stream()
          .map(sample -> "if(n = 1, " + sample.sql + ", NULL)")
          .collect(joining(", ", "SELECT ", " FROM (SELECT explode(array(1, 2)) AS n) t"));

  private static FlightSqlServer server;

  @BeforeAll
  static void start(@TempDir Path serverDirectory) throws Exception {
    server = new FlightSqlServer(serverDirectory);
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @Test
  void eachTypeArrivesWithItsValueOrAsNull() throws Exception {
    try (Connection connection = server.jdbc("admin");
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(ALL_TYPES)) {
      assertThat(nextRow(rows)).isEqualTo(SAMPLES.stream().map(Sample::text).toList());
      assertThat(rows.getMetaData().getPrecision(9)).isEqualTo(9);
      assertThat(rows.getMetaData().getScale(9)).isEqualTo(2);
      assertThat(nextRow(rows)).containsOnly("null");
      assertThat(rows.next()).isFalse();
    }
  }

  @Test
  void theCurrentTimeFitsMicrosecondsAndFinerValuesNameTheSetting() throws Exception {
    String fine = "SELECT TIMESTAMP '1969-12-31 23:59:59.123456789'";
    try (Connection connection = server.jdbc("admin");
        Statement statement = connection.createStatement()) {
      for (String now : List.of("current_timestamp", "now()", "utc_timestamp()")) {
        assertThat(textOf(statement, "SELECT " + now)).isEqualTo("2026-01-02 03:04:05.0");
      }
      assertThatThrownBy(() -> textOf(statement, fine))
          .hasMessageContaining("SET nyala.flight.timestamps=nanos");
      statement.execute("SET nyala.flight.timestamps=nanos");
      assertThat(textOf(statement, fine)).isEqualTo("1969-12-31 23:59:59.123456789");
    }
  }

  private static String textOf(Statement statement, String query) throws SQLException {
    try (ResultSet rows = statement.executeQuery(query)) {
      assertThat(rows.next()).isTrue();
      return rows.getString(1);
    }
  }

  private static List<String> nextRow(ResultSet rows) throws SQLException {
    assertThat(rows.next()).isTrue();
    List<String> texts = new ArrayList<>();
    for (Sample sample : SAMPLES) {
      int column = texts.size() + 1;
      Object value =
          sample.sql.startsWith("TIMESTAMPLOCALTZ")
              ? rows.getObject(column, Instant.class)
              : rows.getObject(column);
      if (value instanceof Array array) {
        texts.add(Arrays.toString((Object[]) array.getArray()));
      } else {
        texts.add(value instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(value));
      }
    }
    return texts;
  }
}
