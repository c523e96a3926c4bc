package io.nyala.inprocess.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nyala.inprocess.secrecy.LapsedGate;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tables STORED BY JDBC against a real PostgreSQL, whose log shows what it was sent. */
@Timeout(120)
@Tag("ci")
class PostgresTablesTest {
  private static final String STAGING_TABLES =
      "SELECT tablename FROM pg_tables WHERE tablename LIKE 'nyala_stage%'";

  private static final String FIXED = "partitionColumn.fixed";

  @TempDir static Path directory;
  private static ScratchPostgres postgres;
  private static DatabaseLab lab;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(ScratchPostgres.isInstalled());
    postgres = new ScratchPostgres();
    lab = new DatabaseLab(directory, postgres.url());
    lab.execute(
        "CREATE TABLE people (id int, name text, region text)",
        "INSERT INTO people VALUES (1, 'Ann', 'north'), (2, 'Bob', 'south'), (3, 'Cy', 'north')",
        "CREATE TABLE orders (id int, person int, amount numeric(8,2))",
        "INSERT INTO orders SELECT i, i % 3 + 1, i FROM generate_series(1, 10) i",
        "INSERT INTO orders VALUES (NULL, 1, 100)");
    lab.define("people", "");
    lab.define("orders", "", "partitionColumn", "id", "numPartitions", "3", FIXED, "true");
  }

  @AfterAll
  static void stop() throws Exception {
    try {
      if (lab != null) {
        lab.close();
      }
    } finally {
      if (postgres != null) {
        postgres.close();
      }
    }
  }

  private static String sentDuring(Runnable statements) throws Exception {
    int before = postgres.log().length();
    statements.run();
    return postgres.log().substring(before);
  }

  private static String error(String sql) {
    return lab.admin.ask(sql).error();
  }

  @Test
  void allTypesAreDerivedReadAndWrittenBack() throws Exception {
    lab.execute(
        "CREATE TYPE mood AS ENUM ('fine')",
        "CREATE TABLE \"All Types\" (b bool, s int2, i int4, l int8, f real, x float8, n numeric(30,4),"
            + " v varchar(9), c char(3), \"Odd \"\"?name\" text, y bytea, d date, t timestamp, z timestamptz,"
            + " u uuid, j jsonb, m mood, a int[])",
        "INSERT INTO \"All Types\" VALUES (true, 1, 2, 3, 0.1, 'NaN', 12345678901234567890.1234, 'é😀', 'c',"
            + " E'a\\nb''', '\\x00ff', '1582-10-10', '2024-03-31 02:30:00.123456', '2024-01-01 12:00+02',"
            + " gen_random_uuid(), '{\"a\": 1}', 'fine', '{1,2}')",
        "INSERT INTO \"All Types\" DEFAULT VALUES");
    lab.define("all_types", "", "table", "public.\"All Types\"");
    assertThat(lab.server.columns("all_types").stream().map(column -> column.type().hiveName()))
        .containsExactly(
            "boolean",
            "smallint",
            "int",
            "bigint",
            "float",
            "double",
            "decimal(30,4)",
            "varchar(9)",
            "char(3)",
            "string",
            "binary",
            "date",
            "timestamp",
            "timestamp with local time zone",
            "string",
            "string",
            "string",
            "string");
    assertThat(
            lab.run(
                "SELECT n, v, hex(y), d, t, j FROM all_types WHERE z = CAST('2024-01-01 10:00:00 UTC' AS timestamp with local time zone)"))
        .isEqualTo(
            "[[12345678901234567890.1234, é😀, 00FF, 1582-10-10, 2024-03-31T02:30:00.123456, {\"a\": 1}]]");
    assertThat(lab.admin.ask("INSERT INTO all_types SELECT * FROM all_types").written())
        .isEqualTo(2);
    assertThat(lab.column("SELECT count(*) FROM \"All Types\" t GROUP BY t::text"))
        .containsExactly("2", "2");
  }

  @Test
  void joinAndAggregationRunInTheDatabase() throws Exception {
    String sql =
        "SELECT p.name, sum(o.amount) FROM people p JOIN orders o ON o.person = p.id"
            + " WHERE p.region = 'north' GROUP BY p.name ORDER BY p.name LIMIT 5";
    assertThat(lab.run("EXPLAIN " + sql))
        .containsPattern("remote: SELECT .* JOIN .* GROUP BY .*  with \\['north']");
    assertThat(lab.run("EXPLAIN SELECT id FROM orders ORDER BY amount DESC LIMIT 2"))
        .contains("ORDER BY t0.\"amount\" DESC NULLS FIRST LIMIT 2");
    assertThat(sentDuring(() -> assertThat(lab.run(sql)).isEqualTo("[[Ann, 118], [Cy, 15]]")))
        .contains("\"region\" = $1", "$1 = 'north'");
  }

  @Test
  void rangesAreThoseOfHiveAndLoseNoRow() throws Exception {
    String sent =
        sentDuring(() -> assertThat(lab.admin.ask("SELECT * FROM orders").rows()).hasSize(11));
    assertThat(sent).contains("\"id\" < $1 OR t0.\"id\" IS NULL", "$1 = '4', $2 = '7'");
    lab.define(
        "narrow",
        "",
        "table",
        "orders",
        "partitionColumn",
        "amount",
        FIXED,
        "true",
        "numPartitions",
        "4",
        "lowerBound",
        "3",
        "upperBound",
        "3.5");
    assertThat(lab.admin.ask("SELECT * FROM narrow WHERE person = 1 OR person = 2").rows())
        .hasSize(8);
    lab.define(
        "days",
        "",
        "query",
        "SELECT date '2024-01-01' + id AS d FROM orders -- comment",
        "partitionColumn",
        "d",
        FIXED,
        "true",
        "numPartitions",
        "20");
    StatementOutcome days = lab.admin.ask("SELECT * FROM days");
    assertThat(days.rows()).hasSize(11);
    assertThat(days.log()).contains("Scan of default.days: 9 splits");
    assertThat(lab.run("EXPLAIN SELECT * FROM days")).contains("FROM (<hive.sql.query>) t0");
  }

  @Test
  void conditionsOfIncrementalImportsAreSent() throws Exception {
    lab.define(
        "dated",
        "",
        "query",
        "SELECT timestamp '2026-01-01' + id * interval '12 hours' AS created FROM orders");
    for (String condition :
        List.of(
            "created >= '2026-01-02' AND created < '2026-01-03'",
            "created >= current_timestamp - INTERVAL '2' DAY")) {
      assertThat(lab.run("EXPLAIN SELECT * FROM dated WHERE " + condition))
          .contains("WHERE t0.\"created\" >= CAST(? AS TIMESTAMP)");
    }
    lab.run("CREATE TABLE imported STORED AS ORC AS SELECT * FROM people LIMIT 0");
    String append =
        "INSERT INTO imported SELECT * FROM people WHERE id > (SELECT coalesce(max(id), 0) FROM imported)";
    assertThat(lab.admin.ask(append).written()).isEqualTo(3);
    assertThat(sentDuring(() -> assertThat(lab.admin.ask(append).written()).isZero()))
        .contains("WHERE t0.\"id\" > $1", "$1 = '3'");
  }

  @Test
  void valuesOfSubqueriesAreSentAndChangeNoAnswer() throws Exception {
    lab.run("CREATE TABLE marks STORED AS ORC AS SELECT 8L AS id, 'Bob' AS name");
    String newer = "SELECT count(*) FROM orders WHERE id > (SELECT max(id) FROM marks)";
    assertThat(sentDuring(() -> assertThat(lab.run(newer)).isEqualTo("[[2]]")))
        .contains("$1 = '8'");
    Map<String, Integer> counts =
        Map.of(
            "orders WHERE id = (SELECT max(id) FROM marks)",
            1,
            "orders WHERE id > (SELECT max(id) FROM marks WHERE id < 0)",
            0,
            "orders WHERE id <=> (SELECT max(id) FROM marks WHERE id < 0)",
            1,
            "orders WHERE id > (SELECT max(id) FROM marks) OR person = 2",
            5,
            "orders WHERE id NOT IN (SELECT max(id) FROM marks)",
            9,
            "orders o LEFT JOIN (SELECT max(id) m FROM marks) t ON o.id > t.m",
            11,
            "(SELECT id FROM orders ORDER BY amount LIMIT 9) o"
                + " WHERE id > (SELECT max(id) FROM marks)",
            1,
            "(SELECT sum(id) s FROM orders GROUP BY person) o"
                + " WHERE s > (SELECT 2 * max(id) FROM marks)",
            2,
            "(SELECT id, count(*) OVER () n FROM orders) o"
                + " WHERE n = 11 AND id > (SELECT max(id) FROM marks)",
            2);
    counts.forEach((from, count) ->
        assertThat(lab.run("SELECT count(*) FROM " + from))
            .as(from)
            .isEqualTo("[[" + count + "]]"));
    String byText = "SELECT id FROM people WHERE name = (SELECT max(name) FROM marks)";
    assertThat(sentDuring(() -> assertThat(lab.run(byText)).isEqualTo("[[2]]")))
        .doesNotContain("Bob");
  }

  @Test
  void valuesOfSubqueriesOverHiddenDataAreNotSent() throws Exception {
    lab.run("CREATE TABLE secrets STORED AS ORC AS SELECT 987654 AS id");
    String query =
        "SELECT count(*) AS n FROM default.people WHERE id < (SELECT max(id) FROM default.secrets)";
    lab.run("CREATE VIEW below_secret AS " + query);
    TestAccessControl policies =
        new TestAccessControl()
            .allow("viewer", "default/below_secret")
            .allow("viewer", "default/people")
            .allow("filtered", "default/people")
            .allow("filtered", "default/secrets")
            .rowFilter("filtered", "default.secrets", "id > 0");
    for (Map.Entry<String, String> run :
        Map.of("viewer", "SELECT n FROM below_secret", "filtered", query).entrySet()) {
      LocalServer.Client client = lab.server.client(run.getKey(), policies);
      assertThat(sentDuring(() -> assertThat(client.ask(run.getValue()).text()).isEqualTo("[[3]]")))
          .contains("t0.\"id\" AS ")
          .doesNotContain("987654");
    }
  }

  @Test
  void repeatedStatementsUseTheirOwnConstants() {
    List<String> names = List.of("Ann", "Bob", "Cy", "Ann");
    for (int i = 0; i < names.size(); i++) {
      assertThat(lab.run("SELECT name FROM people WHERE id = " + (i % 3 + 1)))
          .isEqualTo("[[" + names.get(i) + "]]");
    }
    assertThat(lab.run("SELECT count(*) FROM people WHERE name = \"x' OR '1' = '1\""))
        .isEqualTo("[[0]]");
  }

  @Test
  void nothingIsPushedPastRowFiltersAndMasks() throws Exception {
    lab.run("CREATE VIEW named AS SELECT id, name, region FROM people");
    TestAccessControl policies = new TestAccessControl();
    for (String user : List.of("filtered", "masked", "viewer", "joined")) {
      List.of("people", "orders", "named")
          .forEach(table -> policies.allow(user, "default/" + table));
    }
    policies
        .rowFilter("filtered", "default.people", "region = 'north'")
        .mask("masked", "default.people", "name", "'north'")
        .rowFilter("viewer", "default.named", "region = 'north'")
        .rowFilter(
            "joined", "default.people", "id IN (SELECT id FROM default.orders WHERE amount <> 2)");
    Map<String, String> answers =
        Map.of("filtered", "2, Cy", "masked", "3, north", "viewer", "2, Cy", "joined", "2, Cy");
    for (Map.Entry<String, String> answer : answers.entrySet()) {
      LocalServer.Client client = lab.server.client(answer.getKey(), policies);
      String sql =
          "SELECT count(*), max(name) FROM "
              + (answer.getKey().equals("viewer") ? "named" : "people")
              + " WHERE id < 77";
      String sent =
          sentDuring(
              () -> assertThat(client.ask(sql).text()).isEqualTo("[[" + answer.getValue() + "]]"));
      assertThat(sent).contains("t0.\"id\" AS ").doesNotContain("north", "'77'", "<>", "COUNT(");
      assertThat(client.ask("EXPLAIN " + sql).text())
          .contains("SecureScan")
          .doesNotContain("remote", "north");
    }
  }

  @Test
  void deniedUsersCauseNoConnection() throws Exception {
    TestAccessControl policies =
        new TestAccessControl()
            .allow("eve", "default/people/id")
            .allow("eve", AccessAction.CREATE, "default/mine");
    LocalServer.Client eve = lab.server.client("eve", policies);
    String sent =
        sentDuring(() -> {
          for (String sql :
              List.of(
                  "SELECT count(*) FROM orders",
                  "EXPLAIN SELECT id FROM people WHERE name = 'Ann'",
                  "INSERT INTO people (id) VALUES (1)",
                  lab.definition("mine", "", "table", "people"))) {
            assertThat(eve.ask(sql).error()).as(sql).startsWith("ACCESS_DENIED");
          }
        });
    assertThat(sent).isEmpty();
    assertThat(policies.asked()).contains("DENIED READ " + lab.url);
    assertThat(eve.ask("SELECT max(id) FROM people").text()).isEqualTo("[[3]]");
  }

  @Test
  void tableOfAnOwnerWithoutTheUrlIsNotContacted() throws Exception {
    lab.define("orphan", "", "table", "people");
    lab.run("ALTER TABLE orphan SET OWNER USER nobody");
    String sent =
        sentDuring(() -> {
          assertThat(error("SELECT count(*) FROM orphan"))
              .contains("its owner lacks the privilege READ");
          assertThat(lab.run("EXPLAIN SELECT count(*) FROM orphan")).doesNotContain("remote");
        });
    assertThat(sent).isEmpty();
  }

  @Test
  void theHistoryOfAQueryChangesWithTheColumnsThatItNames() throws Exception {
    lab.execute(
        "CREATE SCHEMA far",
        "CREATE TABLE far.\"Odd_\"\"T\" (unused int, \"Tax Id\" text, b text)",
        "CREATE TABLE far.\"OddX\"\"T\" (b text)");
    lab.define("inputs", "", "query", "SELECT lower(\"Tax Id\") x, B FROM far.\"Odd_\"\"T\"");
    Map<String, String> before = idsOf("inputs");
    String alter = "ALTER TABLE far.\"Odd_\"\"T\" RENAME ";
    lab.execute(alter + "unused TO idle", "ALTER TABLE far.\"OddX\"\"T\" RENAME b TO c");
    assertThat(idsOf("inputs")).isEqualTo(before).hasSize(3);
    lab.execute(alter + "b TO c", alter + "\"Tax Id\" TO b", alter + "c TO \"Tax Id\"");
    assertThat(idsOf("inputs")).isNotEqualTo(before).containsOnlyKeys(before.keySet());
  }

  private static Map<String, String> idsOf(String table) {
    QuerySnapshot snapshot = lab.server.storage().catalog().openSnapshot();
    return snapshot
        .columnHistory(snapshot.table(new TableName("default", table)).orElseThrow())
        .namesById();
  }

  @Test
  void aSecondTableDoesNotBypassAMask() {
    lab.define("twin_table", "", "table", "people");
    lab.define("twin_query", "", "query", "SELECT name FROM people");
    for (String twin : List.of("twin_table", "twin_query")) {
      TestAccessControl policies =
          new TestAccessControl()
              .allow("ann", "default/" + twin)
              .allow("ann", AccessAction.ALTER, "default/" + twin);
      String query = "SELECT name FROM " + twin;
      assertThat(lab.server.client("ann", policies).ask(query).error()).isEmpty();
      policies.mask("ann", "default.people", "name", "NULL").changed();
      assertThat(lab.server.client("ann", policies).ask(query).error())
          .contains("shows data of another table");
      lab.run("DROP TABLE " + twin);
    }
  }

  @Test
  void onlyATableOnTheSameRemoteTableSeesTheReadsOfAnother() throws SQLException {
    lab.execute(
        "CREATE TABLE seen (id int)", "CREATE SCHEMA apart", "CREATE TABLE apart.seen (id int)");
    lab.define("seen", "");
    lab.define("seen_apart", "", "table", "seen", "schema", "apart");
    lab.define("seen_again", "", "table", "seen");
    TestAccessControl policies = new TestAccessControl().allow("ann", "default/seen_again");
    assertThat(lab.server.client("ann", policies).ask("SELECT id FROM seen_again").error())
        .isEmpty();
    assertThat(policies.auditedUses())
        .containsOnly("default/seen/id allowed through the table default.seen_again");
  }

  @Test
  void errorDoesNotNameTheTableOfAPolicy() {
    lab.define("permitted_ids", "", "table", "people");
    lab.run("ALTER TABLE permitted_ids SET OWNER USER nobody");
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/people")
            .rowFilter("ann", "default.people", "id IN (SELECT id FROM default.permitted_ids)");
    assertThat(lab.server.client("ann", policies).ask("SELECT * FROM people").error())
        .contains("A row filter or mask cannot read a table")
        .doesNotContain("permitted_ids");
  }

  @Test
  void changeIsNotAppliedToADefinitionForWhichItWasNotAuthorized() {
    for (String change :
        List.of(
            "SET TBLPROPERTIES ('hive.sql.table'='orders')",
            "UNSET TBLPROPERTIES IF EXISTS ('hive.sql.schema')",
            "SET SERDEPROPERTIES ('hive.sql.schema'='other')",
            "SET OWNER USER ann")) {
      lab.run("CREATE EXTERNAL TABLE swapped (id int) TBLPROPERTIES ('hive.sql.schema'='public')");
      Runnable swap =
          () -> {
            lab.run("DROP TABLE swapped");
            lab.define("swapped", "", "table", "people");
          };
      TestAccessControl policies = new TestAccessControl();
      for (AccessAction action : AccessAction.values()) {
        policies.allow("ann", action, "default/swapped");
      }
      assertThat(
              lab.server.client("ann", policies).ask("ALTER TABLE swapped " + change, swap).error())
          .as(change)
          .matches("(ACCESS_DENIED|STALE_SNAPSHOT) .*");
      assertThat(lab.run("SHOW CREATE TABLE swapped")).contains("people").doesNotContain("other");
      lab.run("ALTER TABLE swapped SET TBLPROPERTIES ('hive.sql.schema'='public')");
      lab.run("DROP TABLE swapped");
    }
  }

  @Test
  void booleansAreWrittenToColumnsOfNumbers() throws Exception {
    lab.execute("CREATE TABLE flags (flag smallint)");
    lab.define("flags", "(flag boolean)");
    lab.run("INSERT INTO flags VALUES (true), (false), (NULL)");
    assertThat(lab.column("SELECT flag FROM flags ORDER BY 1")).containsExactly("0", "1", null);
  }

  @Test
  void queryOfATableIsHiddenFromRestrictedUsers() {
    lab.define(
        "staff", "", "query", "SELECT id, 5 AS salary FROM people", "partitionColumn", "salary");
    LocalServer.Client eve =
        lab.server.client(
            "eve",
            new TestAccessControl()
                .allow("eve", "default/staff")
                .mask("eve", "default.staff", "salary", "0"));
    lab.run("ALTER TABLE staff SET SERDEPROPERTIES ('hive.sql.partitionColumn'='salary')");
    for (String sql :
        List.of(
            "DESCRIBE FORMATTED staff",
            "DESCRIBE EXTENDED staff",
            "SHOW CREATE TABLE staff",
            "SHOW TBLPROPERTIES staff")) {
      assertThat(lab.run(sql)).contains("AS salary");
      assertThat(eve.ask(sql).text())
          .as(sql)
          .contains("hive.sql.jdbc.url")
          .doesNotContain("AS salary", "partitionColumn");
    }
  }

  @Test
  void unsafeOrWrongDefinitionsAreRefused() throws Exception {
    lab.execute("CREATE ROLE trusted LOGIN SUPERUSER");
    Map<List<String>, String> refusals =
        Map.of(
            List.of("dbcp.password", "plain-secret"), "credential store",
            List.of("dbcp.password.key", "wrong"), "password authentication failed",
            List.of("dbcp.username", "trusted"), "must ask for a password",
            List.of("jdbc.url", lab.url.replace("127.0.0.1", "localhost")), "nyala.remote.servers",
            List.of("jdbc.url", lab.url + "?socketFactory=a.B"), "socketFactory is not permitted",
            List.of("database.type", "MYSQL"), "Set it to POSTGRES",
            List.of("table", "people WHERE 1 = 1"), "must be a name",
            List.of("table", "missing"), "does not exist",
            List.of("partitionColumn", "name"), "numbers, dates or timestamps",
            List.of("numPartitions", "4"), "needs hive.sql.partitionColumn");
    refusals.forEach((property, message) ->
        assertThat(
                error(
                    lab.definition(
                        "refused", "", "table", "people", property.get(0), property.get(1))))
            .contains(message)
            .doesNotContain("plain-secret", "a-wrong-one", DatabaseLab.PASSWORD));
    assertThat(error(lab.definition("refused", "(id date)", "table", "people")))
        .contains("Declare the column as int");
    assertThat(error(lab.definition("refused", "(name string, x int, y int)", "table", "people")))
        .contains("no column for x, y");
  }

  @Test
  void queryOfATableCannotWrite() throws Exception {
    lab.execute("CREATE SEQUENCE counter");
    lab.define("writing", "", "query", "SELECT nextval('counter') AS n");
    assertThat(error("SELECT * FROM writing")).contains("read-only transaction");
    assertThat(error("INSERT INTO writing VALUES (1)")).contains("defined by hive.sql.query");
    assertThat(error(lab.definition("refused", "", "query", "SELECT 1) t; COMMIT; SELECT (1")))
        .contains("semicolon");
  }

  @Test
  void columnsAreMatchedByNameMappingOrPosition() {
    lab.define("by_name", "(region string, id bigint)", "table", "PEOPLE");
    lab.define(
        "by_position", "(id int, who string, place string)", "query", "SELECT * FROM people");
    lab.define("by_mapping", "(who string)", "table", "people", "column.mapping", "who=name");
    assertThat(
            lab.run(
                "SELECT n.region, p.who, m.who FROM by_name n JOIN by_position p ON n.id = p.id JOIN by_mapping m ON m.who = p.who WHERE n.id = 2"))
        .isEqualTo("[[south, Bob, Bob]]");
    assertThat(
            error(
                lab.definition(
                    "refused", "(id int, who string, region string)", "table", "people")))
        .contains("lacks the column who");
  }

  @Test
  void aColumnThatTheDatabaseLacksFailsOnlyTheStatementsThatUseIt() throws Exception {
    lab.execute("CREATE TABLE places AS SELECT 1 AS id, 'Kenya'::text AS country");
    lab.define("places", "(id int, country string)");
    lab.execute("ALTER TABLE places RENAME country TO city");
    for (String sql :
        List.of(
            "SELECT * FROM places",
            "SELECT id FROM places WHERE country = 'Kenya'",
            "SELECT max(country) FROM places",
            "INSERT INTO places VALUES (2, 'Peru')")) {
      assertThat(error(sql)).contains("no column for country", "column.mapping");
    }
    assertThat(lab.run("SELECT id, count(*) FROM places WHERE id > 0 GROUP BY id"))
        .isEqualTo("[[1, 1]]");
    lab.run("ALTER TABLE places SET TBLPROPERTIES ('hive.sql.column.mapping' = 'country=city')");
    assertThat(lab.run("SELECT * FROM places")).isEqualTo("[[1, Kenya]]");
  }

  @Test
  void insertRefusesNumbersThatTheDatabaseWouldRound() throws Exception {
    lab.execute(
        "CREATE TABLE prices (a numeric(8,2), b numeric(8,2), c numeric(8,2), d int, e numeric, f numeric(9,2))");
    lab.define(
        "prices", "(a decimal(10,4), b double, c string, d decimal(5,1), e decimal(9,6), f float)");
    for (String value :
        List.of(
            "a) VALUES (1.2345",
            "b) VALUES (1.239",
            "c) VALUES (' 1.239'",
            "d) VALUES (1.5",
            "f) VALUES (1.239")) {
      assertThat(error("INSERT INTO prices (" + value + ")"))
          .contains("column " + value.charAt(0), "decimal places")
          .doesNotContain("1.2");
    }
    lab.run("INSERT INTO prices VALUES (1.2300, 0.1D + 0.2D, '1.250', 2.0, 1.234567, 1.1)");
    assertThat(lab.column("SELECT prices::text FROM prices"))
        .containsExactly("(1.23,0.30,1.25,2,1.234567,1.10)");
  }

  @Test
  void insertRefusesTimesThatTheDatabaseWouldRound() throws Exception {
    lab.assertTimesAreKeptOrRefused("timestamp");
    lab.execute("CREATE TABLE instants (a timestamptz)");
    lab.define("instants", "");
    String insert = "INSERT INTO instants VALUES ('2026-01-02 03:04:05.123456%s')";
    assertThat(error(insert.formatted("7"))).contains("finer than");
    lab.run(insert.formatted(""));
  }

  @Test
  void aCommitThatTheDatabaseDoesNotConfirmHasAnUnknownOutcome() throws Exception {
    lab.execute(
        "CREATE TABLE cut (id int)",
        "CREATE FUNCTION hang_up() RETURNS trigger LANGUAGE plpgsql AS"
            + " 'BEGIN PERFORM pg_terminate_backend(pg_backend_pid()); RETURN NULL; END'",
        "CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON cut INITIALLY DEFERRED"
            + " FOR EACH ROW EXECUTE FUNCTION hang_up()");
    lab.define("cut", "");
    assertThatThrownBy(() ->
            lab.admin
                .compile("INSERT INTO cut VALUES (1)")
                .run(_ -> {}, CancellationToken.checkingThreadInterrupt()))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code().sqlState()).isEqualTo("40003"));
  }

  @Test
  void valueThatDoesNotFitIsAnErrorWithoutTheValue() throws Exception {
    lab.execute(
        "CREATE TABLE odd AS SELECT 31337 AS i, 'NaN'::numeric(5,1) AS n, 'infinity'::date AS d");
    lab.define("odd", "(i tinyint, n decimal(5,1), d date)");
    for (String column : List.of("i", "n", "d")) {
      assertThat(error("SELECT " + column + " FROM odd"))
          .contains("Column " + column + " ", "cannot hold")
          .doesNotContain("31337");
    }
    lab.define("odd_text", "(i string, n string, d string)", "table", "odd");
    assertThat(lab.run("SELECT * FROM odd_text")).isEqualTo("[[31337, NaN, infinity]]");
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/odd")
            .rowFilter("ann", "default.odd", "i = 1");
    assertThat(lab.server.client("ann", policies).ask("SELECT i FROM odd").error())
        .contains("server's log")
        .doesNotContain("cannot hold");
  }

  @Test
  void insertIsAllOrNothingAndLeavesNoStagingTable() throws Exception {
    String recent =
        "nyala_stage_" + Long.toString(Instant.now().getEpochSecond(), 36) + "_aaaaaaaaaa";
    lab.execute(
        "CREATE TABLE target (id int PRIMARY KEY, added text DEFAULT 'default')",
        "INSERT INTO target VALUES (4999)",
        "CREATE TABLE nyala_stage_qqqqqq_aaaaaaaaaa (c0 int)",
        "CREATE TABLE " + recent + " (c0 int)");
    lab.define("target", "(id int)");
    lab.define(
        "series",
        "",
        "query",
        "SELECT generate_series(1, 5000) AS id",
        "partitionColumn",
        "id",
        FIXED,
        "true",
        "numPartitions",
        "2");
    assertThat(error("INSERT INTO target SELECT id FROM series")).contains("duplicate key");
    assertThat(
            error("INSERT INTO target SELECT id FROM series WHERE assert_true(id < 4000) IS NULL"))
        .contains("ASSERT_TRUE");
    assertThat(error("INSERT OVERWRITE TABLE target VALUES (1)")).contains("use INSERT INTO");
    assertThat(new LapsedGate().runAsCurrentGate(() -> error("INSERT INTO target VALUES (1)")))
        .contains("declared lost");
    assertThat(lab.column("SELECT count(*) FROM target")).containsExactly("1");
    assertThat(lab.admin.ask("INSERT INTO target SELECT id FROM series WHERE id <> 4999").written())
        .isEqualTo(4999);
    assertThat(lab.column("SELECT count(*) FROM target WHERE added = 'default'"))
        .containsExactly("5000");
    assertThat(lab.column(STAGING_TABLES)).containsExactly(recent);
    lab.execute("DROP TABLE " + recent);
  }

  @Test
  void logicalSubscriberReceivesInsertedRowsAndLaterChanges() throws Exception {
    String create = "CREATE TABLE replicated (id int PRIMARY KEY)";
    lab.execute(create, "CREATE DATABASE replica", "CREATE PUBLICATION everything");
    lab.define("replicated", "");
    try (Connection connection =
            DriverManager.getConnection(
                lab.url.replace("/postgres", "/replica"), DatabaseLab.USER, DatabaseLab.PASSWORD);
        Statement replica = connection.createStatement()) {
      // The subscription starts with one table, because the replica lacks those of the other tests.
      lab.execute("ALTER PUBLICATION everything ADD TABLE replicated");
      replica.execute(create);
      replica.execute(
          "CREATE SUBSCRIPTION copy CONNECTION 'host=127.0.0.1 port=%s dbname=postgres user=%s password=%s'"
                  .formatted(postgres.port(), DatabaseLab.USER, DatabaseLab.PASSWORD)
              + " PUBLICATION everything WITH (create_slot = false, copy_data = false, enabled = false)");
      try {
        lab.execute(
            "DROP PUBLICATION everything",
            "CREATE PUBLICATION everything FOR ALL TABLES",
            "SELECT pg_create_logical_replication_slot('copy', 'pgoutput')");
        replica.execute("ALTER SUBSCRIPTION copy ENABLE");
        lab.run("INSERT INTO replicated VALUES (1)");
        lab.execute("INSERT INTO replicated VALUES (2)");
        while (!replica.executeQuery("SELECT 1 FROM replicated HAVING sum(id) = 3").next()) {
          assertThat(postgres.log()).doesNotContain("logical replication target relation");
          CancellationToken.checkThreadInterrupt();
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
      } finally {
        replica.execute("DROP SUBSCRIPTION copy");
        lab.execute("DROP PUBLICATION everything");
      }
    }
  }

  @Test
  void conditionsOnDecimalsWithoutPrecisionAreSent() throws Exception {
    lab.execute(
        "CREATE TABLE plain_numbers (id numeric, x numeric)",
        "INSERT INTO plain_numbers VALUES (1, 6.94), (2, 6.95), (3, 7), (4, 7.049), (5, 7.05)");
    lab.define("plain_numbers", "(id bigint, x decimal(3,1))");
    Map.of(
            "id = 3",
            "3",
            "x = 7",
            "234",
            "x >= 7",
            "2345",
            "x <= 7",
            "1234",
            "7 < x",
            "5",
            "x > 6.99",
            "2345",
            "x IN (6.9, 7.1)",
            "15",
            "x BETWEEN 7 AND 7.1",
            "2345")
        .forEach((condition, ids) -> {
          String sql = "SELECT id FROM plain_numbers WHERE " + condition + " ORDER BY id";
          assertThat(lab.run(sql).replaceAll("\\D", "")).as(sql).isEqualTo(ids);
          assertThat(lab.run("EXPLAIN " + sql)).as(sql).contains(" t0 WHERE ");
        });
    lab.define("derived_numbers", "", "table", "plain_numbers");
    assertThat(lab.run("EXPLAIN SELECT x FROM derived_numbers WHERE id = 3"))
        .contains("with [2.999999999999999999, 3.000000000000000001]");
  }

  @Test
  void rowsOfAWriterThatDidNotReportAreNotCopied() throws Exception {
    lab.execute("CREATE TABLE retried (id int)");
    lab.define("retried", "");
    Runnable lostAttempt =
        () -> {
          try {
            lab.execute("INSERT INTO " + lab.column(STAGING_TABLES).get(0) + " VALUES (1, 12345)");
          } catch (SQLException e) {
            throw new AssertionError(e);
          }
        };
    assertThat(
            lab.admin.askDuring("INSERT INTO retried SELECT id FROM people", lostAttempt).error())
        .isEmpty();
    assertThat(lab.column("SELECT id FROM retried ORDER BY id")).containsExactly("1", "2", "3");
  }

  @Test
  void cancellationStopsTheStatementInTheDatabase() throws Exception {
    lab.define("slow", "", "query", "SELECT pg_sleep(600)::text AS s");
    CompiledStatement statement = lab.admin.compile("SELECT * FROM slow");
    CancellationToken token = new CancellationToken();
    CompletableFuture<Long> run =
        CompletableFuture.supplyAsync(() -> statement.run(batch -> {}, token));
    awaitSleepers("1");
    token.cancel(new NyalaException(ErrorCode.CANCELED, "cancelled by the test"));
    assertThatThrownBy(run::join).hasMessageContaining("cancelled by the test");
    awaitSleepers("0");
  }

  private static void awaitSleepers(String count) throws Exception {
    while (!lab.column("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
        .contains(count)) {
      CancellationToken.checkThreadInterrupt();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  @Test
  void inferredTypesChangeNoValue() throws Exception {
    lab.execute(
        "CREATE TABLE drifting (id int, n numeric, m numeric(5,1), v varchar(2), c char(2), d date)",
        "INSERT INTO drifting VALUES (1, 1 / 3.0, 1.5, 'é😀', 'a', NULL), (2, 1 / 30000.0, 2, '', '', NULL)");
    lab.define("drifting", "");
    lab.define(
        "casting",
        "(id int, n decimal(38,18), m decimal(5,1), v varchar(2), c char(2), d date)",
        "table",
        "drifting");
    lab.execute(
        "ALTER TABLE drifting ALTER m TYPE numeric(6,2), ALTER v TYPE text, ALTER c TYPE char(3)",
        "INSERT INTO drifting VALUES (3, 1e-20, 1.25, 'abc', 'abc', '2026-01-01')");
    assertThat(lab.run("SELECT n, m, v, length(c), d FROM drifting WHERE id < 3 ORDER BY id"))
        .isEqualTo(
            "[[0.333333333333333333, 1.5, é😀, 1, null], [0.000033333333333333, 2, , 0, null]]");
    for (String column : List.of("n", "m", "v", "c")) {
      assertThat(error("SELECT " + column + " FROM drifting")).contains("Its inferred type");
    }
    lab.execute("ALTER TABLE drifting ALTER d TYPE timestamp");
    assertThat(error("SELECT d FROM drifting")).contains("Change the column to timestamp");
    String cast = "[[1.3, ab, 2026-01-01]]";
    String query = "SELECT t.m, t.v, string(t.d) FROM %s WHERE t.id = 3 AND t.n = 0";
    assertThat(lab.run(query.formatted("drifting i JOIN casting t ON i.id = t.id")))
        .isEqualTo(cast);
    assertThat(error("SELECT i.v FROM casting t JOIN drifting i ON i.id = t.id"))
        .contains("Its inferred type");
    lab.run("ALTER TABLE drifting SET TBLPROPERTIES ('nyala.inferred.types'='false')");
    assertThat(lab.run(query.formatted("drifting t"))).isEqualTo(cast);
  }
}
