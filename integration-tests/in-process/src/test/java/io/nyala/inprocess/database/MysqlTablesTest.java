package io.nyala.inprocess.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.nyala.inprocess.database.PushDownComparison.TestColumn;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tables STORED BY JDBC against a real MySQL, with both drivers that {@code nyala add} installs.
 * See docs/design/testing.md.
 */
@Tag("slow")
class MysqlTablesTest {
  enum AddOn {
    MYSQL,
    MARIADB
  }

  /** Each line has a type of MySQL, a value, and the derived type. */
  private static final List<List<String>> TYPES =
      """
      tinytext | repeat('x', 255) | string
      text | repeat('x', 60000) | string
      mediumtext | repeat('😀', 70000) | string
      text charset utf8mb3 | repeat('x', 60000) | string
      varchar(20) charset latin1 | repeat('é', 20) | varchar(20)
      varchar(4) collate utf8mb4_bin | '😀\\\\''a' | varchar(4)
      char(5) charset ascii | 'abcde' | char(5)
      enum('ab', '😀') | '😀' | char(2)
      set('aa', 'bb') | 'aa,bb' | char(5)
      json | '{"a": 1}' | string
      year | 0 | string
      float | 1234567 | float
      float | 12345.67 | float
      double | 0.30000000000000004 | double
      decimal(5,2) unsigned | 999.99 | decimal(5,2)
      decimal(65,30) | 0.000000000000000000000000000001 | string
      tinyint unsigned | 255 | smallint
      int unsigned | 4294967295 | bigint
      bigint unsigned | 18446744073709551615 | decimal(20,0)
      bit(1) | 1 | boolean
      bit(9) | 257 | binary
      tinyblob | x'00ff275c' | binary
      time(6) | '-00:30:00.000120' | string
      date | '1582-10-10' | date
      datetime(6) | '2024-03-31 02:30:00.00012' | timestamp
      timestamp null | '2024-03-31 02:30:00' | timestamp
      """
          .lines()
          .map(line -> List.of(line.split(" \\| ")))
          .toList();

  private static final Map<AddOn, DatabaseLab> LABS = new EnumMap<>(AddOn.class);
  private static ScratchMysql mysql;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    String address = System.getProperty("nyala.test.database.mysql", "");
    if (address.isEmpty()) {
      assumeFalse(ScratchMysql.PROGRAM.isEmpty());
      mysql = new ScratchMysql(directory);
      address = mysql.address();
    }
    for (AddOn driver : AddOn.values()) {
      String scheme = driver.name().toLowerCase(Locale.ROOT);
      String server = "jdbc:" + scheme + "://" + address + "/";
      String options = "?sslMode=DISABLED&allowPublicKeyRetrieval=true";
      String database = "nyala_test_" + scheme;
      try (Connection connection =
              DriverManager.getConnection(
                  server + options, DatabaseLab.USER, DatabaseLab.PASSWORD);
          Statement statement = connection.createStatement()) {
        statement.execute("DROP DATABASE IF EXISTS " + database);
        statement.execute("CREATE DATABASE " + database + " CHARSET utf8mb4");
      }
      DatabaseLab lab =
          new DatabaseLab(
              Files.createDirectory(directory.resolve(scheme)), server + database + options);
      LABS.put(driver, lab);
      // Only the test's own connection may create tables as old servers did. MariaDB skips the
      // comment.
      lab.execute("SET sql_mode = '' /*!80013 , sql_require_primary_key = OFF */");
    }
  }

  @AfterAll
  static void stop() throws Exception {
    try {
      for (DatabaseLab lab : LABS.values()) {
        lab.close();
      }
    } finally {
      if (mysql != null) {
        mysql.close();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(AddOn.class)
  void onlyAFixedColumnDividesARead(AddOn driver) throws Exception {
    LABS.get(driver).assertOnlyFixedColumnsDivideReads();
  }

  @ParameterizedTest
  @EnumSource
  void insertRefusesTimesThatTheDatabaseWouldRound(AddOn driver) throws Exception {
    LABS.get(driver).assertTimesAreKeptOrRefused("datetime");
  }

  @ParameterizedTest
  @EnumSource
  void allTypesAreDerivedReadAndWrittenBack(AddOn driver) throws Exception {
    DatabaseLab lab = LABS.get(driver);
    lab.execute(
        IntStream.range(0, TYPES.size())
            .mapToObj(i -> "v" + i + " " + TYPES.get(i).get(0))
            .collect(Collectors.joining(", ", "CREATE TABLE all_types (", ")")),
        TYPES.stream()
            .map(type -> type.get(1))
            .collect(Collectors.joining(", ", "INSERT INTO all_types VALUES (", ")")),
        "INSERT INTO all_types VALUES ()");
    lab.define("all_types", "");
    assertThat(lab.server.columns("all_types").stream().map(column -> column.type().hiveName()))
        .containsExactlyElementsOf(TYPES.stream().map(type -> type.get(2)).toList());
    lab.define("materialized_query", "", "query", "SELECT * FROM all_types LIMIT 9");
    lab.run(
        "INSERT INTO all_types SELECT * FROM all_types UNION ALL SELECT * FROM materialized_query");
    for (int i = 0; i < TYPES.size(); i++) {
      assertThat(lab.column("SELECT count(*) FROM all_types a JOIN all_types b USING (v" + i + ")"))
          .as(TYPES.get(i).get(0))
          .containsExactly("9");
    }
  }

  @ParameterizedTest
  @EnumSource
  void numbersAndTimesThatAreDeclaredAsStringsHaveTheServersText(AddOn driver) throws Exception {
    DatabaseLab lab = LABS.get(driver);
    lab.execute(
        "CREATE TABLE texts (y year, zip int(5) zerofill, d date, t datetime, span time(3))",
        "INSERT INTO texts VALUES (0, 7, '2024-00-00', '2024-03-31 02:30:00', '-00:30:00.5')");
    lab.define("texts", "(y string, zip string, d string, t string, span string)");
    String expected = "[[0000, 00007, 2024-00-00, 2024-03-31 02:30:00, -00:30:00.500]]";
    assertThat(lab.run("SELECT * FROM texts LIMIT 1")).isEqualTo(expected);
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/texts")
            .rowFilter("ann", "default.texts", "y = '0000'");
    assertThat(lab.server.client("ann", policies).ask("SELECT * FROM texts").text())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource
  void stagingTableHasAKeyAndInheritsNoConstraintOrDefault(AddOn driver) throws Exception {
    DatabaseLab lab = LABS.get(driver);
    lab.execute(
        "CREATE TABLE orders (id int AUTO_INCREMENT PRIMARY KEY, code varchar(2) NOT NULL,"
            + " size int DEFAULT (length(code)), sent date DEFAULT '0000-00-00', state enum('new'))",
        "CREATE TABLE no_rollback (i int) ENGINE = MyISAM");
    lab.define("orders", "(id int, code string, size int, sent date, state string)");
    lab.define("no_rollback", "");
    lab.run("INSERT INTO orders (code, sent) VALUES ('a', '2024-01-02'), ('a', '2024-01-02')");
    Map.of(
            "orders (code) VALUES ('b'), (NULL)",
            "'code' cannot be null",
            "orders (code) VALUES ('long')",
            "too long for column 'code'",
            "orders (code, state) VALUES ('b', 'old')",
            "column 'state'",
            "no_rollback VALUES (1)",
            "InnoDB")
        .forEach((sql, error) ->
            assertThat(lab.admin.ask("INSERT INTO " + sql).error()).contains(error));
    assertThat(lab.column("SELECT id FROM orders ORDER BY id")).containsExactly("1", "2");
    assertThat(lab.column("SHOW TABLES LIKE 'nyala%'")).isEmpty();
    assertThat(
            lab.run(
                "EXPLAIN SELECT id FROM orders WHERE sent BETWEEN DATE '2024-01-01' AND DATE '2024-02-01'"))
        .contains("`sent` >= ?", "`sent` <= ?");
  }

  @ParameterizedTest
  @EnumSource
  void pushedQueriesGiveTheAnswersOfFiles(AddOn driver) throws Exception {
    DatabaseLab lab = LABS.get(driver);
    List<TestColumn> columns =
        List.of(
            new TestColumn("y", "year", "string", "text", List.of("'0000'", "'1970'")),
            new TestColumn("s", "text", "string", "text", PushDownComparison.TEXTS),
            new TestColumn(
                "u",
                "bigint unsigned",
                "decimal(20,0)",
                "number",
                List.of("1", "18446744073709551615")),
            new TestColumn("b", "boolean", "boolean", "boolean", List.of("true", "false")),
            new TestColumn("x", "double", "double", "floating", List.of("'0.1'", "'1'")),
            new TestColumn("t", "datetime(6)", "timestamp", "time", PushDownComparison.TIMES));
    assertThat(
            new PushDownComparison(lab, columns, DatabasePushDownTest.SEED)
                .compare(DatabasePushDownTest.QUERIES / 2))
        .contains(" WHERE ");
    lab.run("INSERT INTO one SELECT * FROM copy_two");
    assertThat(lab.run("SELECT * FROM copy_two EXCEPT SELECT * FROM one")).isEqualTo("[]");
  }

  @ParameterizedTest
  @EnumSource
  void aZeroDateIsNullOnlyOnRequest(AddOn driver) throws Exception {
    DatabaseLab lab = LABS.get(driver);
    lab.execute(
        "CREATE TABLE zeros (id int, d date, t datetime)",
        "INSERT INTO zeros VALUES (1, NULL, NULL), (2, '0000-00-00', '0000-00-00 00:00:00')");
    lab.define("zeros", "");
    lab.define("declared_zeros", "(id int, d date, t timestamp)", "table", "zeros");
    String url = lab.url + "&zeroDateTimeBehavior=convertToNull";
    lab.define("converted_zeros", "", "table", "zeros", "jdbc.url", url);
    assertThat(lab.run("SELECT d, t FROM zeros WHERE id = 1")).isEqualTo("[[null, null]]");
    for (String column : List.of("d", "t")) {
      assertThat(lab.admin.ask("SELECT " + column + " FROM zeros").error()).contains("0000-00-00");
    }
    for (String table : List.of("declared_zeros", "converted_zeros")) {
      assertThat(lab.run("SELECT d, t FROM " + table)).isEqualTo("[[null, null], [null, null]]");
    }
  }
}
