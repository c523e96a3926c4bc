package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.server.statement.SessionSetting;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.source.SystemTables;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that a session can set changes what a row filter or mask computes. */
final class SettingsUnderPoliciesTest {
  /**
   * The settings that change answers or plans, with values. {@link #PROBES} must depend on each
   * meaning.
   */
  private static final String TRIED =
      """
      TIME_ZONE=+18:00 DATE_FORMATTER=SIMPLE QUOTED_IDENTIFIERS=standard
      TIME_ZONE=-18:00 DIALECT=impala DATE_RESOLVER=STRICT QUOTED_IDENTIFIERS=none
      NULLS_LAST=false GROUP_BY_POSITION=false ORDER_BY_POSITION=false EXPAND_COMPLEX_TYPES=true
      UTF8_MODE=true LOCAL_UNIX_TIMESTAMPS=true STRICT_TIMESTAMP_CONVERSION=true
      INTEGER_TIMESTAMPS_IN_SECONDS=true MATERIALIZED_VIEW_MAX_STALENESS=-1min STRICT_MODE=strict
      TIME_ZONE=America/New_York VIEW_REWRITING=false BATCH_SIZE=1 COMPILED_EXPRESSIONS=false DISABLED_PHASES=all
      """;

  /** The settings of writes, DDL, the display of results, refusals and resources. */
  private static final String WITHOUT_EFFECT_ON_READ_VALUES =
      """
      DYNAMIC_PARTITION DYNAMIC_PARTITION_MODE MAX_DYNAMIC_PARTITIONS MAX_DYNAMIC_PARTITIONS_PER_NODE
      BYTES_PER_WRITER COMPRESS_OUTPUT MERGE_WRITTEN_FILES SMALL_FILE_SIZE MERGED_FILE_SIZE
      CONCATENATE_EXTERNAL RC_FILE_SERDE GATHER_STATISTICS GATHER_COLUMN_STATISTICS HISTOGRAMS
      HISTOGRAM_SIZE FILE_FORMAT MANAGED_FILE_FORMAT CREATE_AS_ACID METASTORE_CREATE_AS_ACID
      CREATE_AS_INSERT_ONLY CREATE_AS_EXTERNAL MSCK_PATH_VALIDATION DROP_IGNORES_MISSING
      SET_OUTPUT EXACT_RESULT_TEXT UNIQUE_COLUMN_NAMES FLIGHT_TIMESTAMPS DECODE_PARTITION_NAMES
      SEPARATE_PARTITION_COLUMNS DIALECT_WARNINGS STRICT_ORDER_BY STRICT_OFFSET STRICT_PARTITIONS
      STRICT_JOINS STRICT_COMPARISONS AUTO_BROADCAST BROADCAST_LIMIT_APPLIES BROADCAST_LIMIT
      SMALL_TABLE_SIZE IGNORE_MAP_JOIN_HINT QUERY_TIMEOUT SCHEDULE_RETRIES SCHEDULE_RETRY_DELAY
      MAX_EXECUTORS MAX_ROWS MEMORY_LIMIT FORCED_SPILL RESULT_REUSE
      """;

  /** Expressions over the table t, whose column z is stored as text without a zone. */
  private static final String PROBES =
      """
      from_unixtime(n); from_unixtime(n + 1700000000000); from_unixtime(n - 70000000000)
      unix_timestamp(s); unix_timestamp('2020-01-02'); unix_timestamp('2020-01-02T03:04:05Z')
      unix_timestamp('2020-02-30', 'yyyy-MM-dd'); date_format(s, 'u Z'); unix_timestamp(z); z
      date(z); hour(z); to_date(z); cast(z as varchar(13)); z > '2020-01-02 03:00:00'; mask(z)
      z in (s, '2021-01-01'); cast(to_date(s) as timestamp with local time zone); coalesce(z, s)
      z + interval 1 month; z - interval 5 hours; z - cast(s as timestamp); cast(z as bigint)
      z > '2020-01-02T03:00'; z > '2020-1-2 3:0:0'; z > '2020-01-02T03:00:00Z'
      current_date; current_timestamp; now(); current_database(); cast(n + 100000000000 as timestamp)
      cast(cast(s as timestamp) as bigint); length('é'); "s"; `n`; 1 / 0; upper('a')
      (select max(unix_timestamp(z)) from t); (select max(k) from lookup); (select * from of_impala)
      (select k from lookup group by 1 order by 1 desc limit 1)
      """;

  private static final String VALUES =
      Arrays.stream(PROBES.split("[;\n]"))
          .map(probe -> "cast(" + probe + " as string)")
          .collect(Collectors.joining(", ", "concat_ws('|', ", ")"));

  @TempDir static Path directory;
  private static LocalServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new LocalServer(directory, List.of("default", "other"));
    Client admin =
        run(
            server.client(TestAccessControl.ADMIN, new TestAccessControl()),
            "create table t (m string, n bigint, s string, z timestamp with local time zone)",
            "create table lookup as select explode(array(1, null, 2)) k",
            "create materialized view outdated as select max(k) k from lookup",
            "insert into lookup values (3)",
            "set nyala.sql.dialect=impala",
            "create view of_impala as select concat(from_unixtime(length('é')), cast(now() as string)) c",
            "reset",
            "create view inner_view as select " + VALUES + " m from t",
            "create view v as select m from inner_view");
    Files.writeString(
        Files.createDirectories(server.location("t")).resolve("rows"),
        "m,5,2020-01-02 03:04:05.5,2020-01-02 03:04:05.5\n".replace(',', '\1'));
    run(admin, "refresh t");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Client run(Client client, String... statements) {
    for (String statement : statements) {
      assertThat(client.ask(statement).error()).as(statement).isEmpty();
    }
    return client;
  }

  @Test
  void everySettingIsClassified() {
    assertThat((TRIED + WITHOUT_EFFECT_ON_READ_VALUES).split("(=\\S+)?\\s+"))
        .hasSameElementsAs(Arrays.stream(SessionSetting.values()).map(Enum::name).toList());
  }

  @Test
  void everyFunctionOfTheQueryContextIsKnown() {
    assertThat(
            BuiltInFunctions.registry().functions().stream()
                .filter(function -> function.properties().stablePerQuery())
                .map(FunctionDefinition::name))
        .as("PolicyTimeZone must handle a new function that reads the session's zone")
        .containsExactlyInAnyOrder(
            "add_months cast_format current_date current_timestamp date_format from_unixtime to_timestamp to_unix_timestamp unix_timestamp utc_timestamp"
                .split(" "));
  }

  @Test
  void aRuleIgnoresTheSession() {
    assertIgnoresSession("t", new TestAccessControl().mask("admin", "default.t", "m", VALUES));
  }

  @Test
  void theViewsBelowARuleIgnoreTheSession() {
    assertIgnoresSession("v", new TestAccessControl().rowFilter("admin", "default.v", "m <> ''"));
  }

  private static void assertIgnoresSession(String table, TestAccessControl policies) {
    Client reader = server.client("admin", policies);
    String query = "select m from default." + table;
    String expected = reader.ask(query).text();
    assertThat(expected).contains("1970-01-01 00:00:05|", "|2020-01-02 03:04:05.5 UTC|");
    for (String tried : TRIED.lines().toList()) {
      run(reader, "reset");
      for (String setting : tried.split(" ", -1)) {
        String[] parts = setting.split("=", 2);
        run(reader, "set " + SessionSetting.valueOf(parts[0]).key() + "=" + parts[1]);
      }
      assertThat(reader.ask(query).text()).as(tried).isEqualTo(expected);
    }
    run(
        reader,
        "reset",
        "set timezone=Asia/Tokyo",
        "create temporary macro now() 1",
        "create temporary table lookup (k int)",
        "use other");
    assertThat(reader.ask(query).text()).isEqualTo(expected);
  }

  @Test
  void aConversionThatCannotNameItsZoneIsRefusedInOtherZones() {
    Client reader =
        server.client(
            "admin",
            new TestAccessControl().rowFilter("admin", "default.t", "printf('%s', z) < '2021'"));
    run(reader, "select n from t", "set time zone Asia/Tokyo");
    assertThat(reader.ask("select n from t").error()).contains("Run SET hive.local.time.zone=UTC");
  }

  @Test
  void aRuleDoesNotBorrowTheReadersViewOfTheCatalog() {
    for (String database : List.of("sys", "information_schema")) {
      TableName name = new TableName(database, "visible");
      server
          .storage()
          .catalog()
          .metastore()
          .systemTables()
          .register(
              name,
              "",
              List.of(SystemDatabase.column("name", "string", "")),
              new SystemTables.RowStorage.PerUser((user, columns) -> List.of()));
      TestAccessControl policies =
          new TestAccessControl()
              .allow("author", database + "/visible")
              .mask("admin", "default.t", "m", "(select max(name) from " + name + ")");
      run(server.client("admin", policies), "select m from t");
      assertThat(server.client("admin", policies.editedBy("author")).ask("select m from t").error())
          .contains("cannot be evaluated");
    }
  }

  @Test
  void anErrorInARuleTellsNoLengthOfAValue() {
    Client reader =
        server.client(
            "admin",
            new TestAccessControl()
                .mask("admin", "default.t", "m", "date_format(s, repeat(s, 100))"));
    assertThat(reader.ask("select m from t").error()).contains("cannot be evaluated");
  }

  @Test
  void anUnreadableRowReachesNeitherTheErrorNorTheLog() throws Exception {
    Client admin =
        run(
            server.client("admin", new TestAccessControl()),
            "create table damaged (n int) stored as jsonfile");
    Files.writeString(
        Files.createDirectories(server.location("damaged")).resolve("rows"), "{\"n\": hush42}\n");
    run(admin, "refresh damaged");
    Client reader =
        server.client(
            "admin", new TestAccessControl().rowFilter("admin", "default.damaged", "n = 1"));
    StringWriter log = new StringWriter();
    WriterAppender appender = WriterAppender.newBuilder().setName("rows").setTarget(log).build();
    appender.start();
    Logger root = (Logger) LogManager.getRootLogger();
    Level level = root.getLevel();
    root.addAppender(appender);
    Configurator.setRootLevel(Level.INFO);
    try {
      assertThat(reader.ask("select n from damaged").error())
          .contains("Cannot read a file")
          .doesNotContain("hush42", "invalid value");
    } finally {
      root.removeAppender(appender);
      Configurator.setRootLevel(level);
    }
    assertThat(log.toString())
        .contains("cannot read a file")
        .doesNotContain("hush42", "invalid value");
    assertThat(admin.ask("select n from damaged").error()).contains("invalid value");
  }
}
