package io.nyala.inprocess.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables and views that a real Spark has written give the rows that it has read. */
final class SparkFixturesTest {
  private static final Map<String, String> REFUSALS =
      Map.of(
          "refused_collation", "collation",
          "refused_default", "default value",
          "refused_glob", "pathGlobFilter",
          "refused_locale", "locale = 'de-DE'",
          "refused_text", "USING text",
          "refused_view", "caseSensitive");

  private static final int EXPRESSIONS_PER_VIEW = 40;
  private static final AtomicInteger VIEW_COUNT = new AtomicInteger();

  @TempDir private static Path directory;
  private static Path root;
  private static SparkFixtures fixtures;
  private static SharedMetastoreLab lab;

  /** A server in another time zone, with small splits. */
  private static LocalServer paris;

  @BeforeAll
  static void start() throws Exception {
    root = directory.resolve("spark");
    fixtures = new SparkFixtures(root);
    lab = new SharedMetastoreLab(directory.resolve("server"));
    fixtures.register(lab.server);
    paris =
        LocalServer.withSettings(
            directory.resolve("paris"),
            Map.of("nyala.storage.timezone", "Europe/Paris", "nyala.storage.split.target", "1024"));
  }

  @AfterAll
  static void stop() {
    paris.close();
    lab.close();
  }

  private static List<String> rowsOrError(LocalServer.Client client, String query) {
    try {
      return SparkFixtures.rows(client, query);
    } catch (NyalaException e) {
      return List.of(e.code() + " " + e.getMessage());
    }
  }

  @Test
  @Tag("ci")
  void tablesAndViewsGiveTheRowsOfSpark() {
    assertSoftly(softly ->
        fixtures.entries.forEach((name, entry) -> {
          List<String> rows = rowsOrError(lab.admin, "select * from " + name);
          if (REFUSALS.containsKey(name)) {
            softly
                .assertThat(lab.admin.ask("explain select * from " + name).error())
                .contains("NOT_SUPPORTED", REFUSALS.get(name));
          } else if (name.endsWith("_failing")) {
            softly.assertThat(rows.toString()).contains("CORRUPT_FILE", "FAILFAST");
          } else {
            List<String> expected = SparkFixtures.texts(entry.get("rows"));

            softly.assertThat(rows).as(name).containsExactlyElementsOf(expected);
          }
        }));
  }

  @Test
  void corruptRecordsShowNothingThatAPolicyHides() {
    Map.of("csv_corrupt", "`_corrupt_record`", "json_corrupt", "bad")
        .forEach((table, column) -> {
          String path = "default/" + table;
          TestAccessControl policies = new TestAccessControl();
          List.of("free", "masked", "filtered", "denied")
              .forEach(user -> policies.allow(user, path));
          policies
              .mask("masked", "default." + table, "n", "0")
              .rowFilter("filtered", "default." + table, "n is null or n <> 1")
              .denyColumn("denied", path + "/n");
          String query = "select count(%s) > 0, count(*) > 0 from %s".formatted(column, table);
          assertThat(lab.server.client("free", policies).ask(query).text())
              .isEqualTo("[[true, true]]");
          for (String user : List.of("masked", "filtered", "denied")) {
            assertThat(lab.server.client(user, policies).ask(query).text())
                .as(user)
                .isEqualTo("[[false, true]]");
          }
        });
  }

  @Test
  void timestampsAreShownInTheSitesZone() throws Exception {
    fixtures.register(paris);
    LocalServer.Client client = paris.client(TestAccessControl.ADMIN, new TestAccessControl());
    assertSoftly(softly ->
        fixtures.entries.values().stream()
            .filter(entry -> entry.has("rowsInParis"))
            .forEach(entry ->
                softly
                    .assertThat(rowsOrError(client, "select * from " + entry.get("name").asText()))
                    .as(entry.get("name").asText())
                    .containsExactlyElementsOf(SparkFixtures.texts(entry.get("rowsInParis")))));
    assertThat(
            client
                .ask(
                    "select id from parquet_micros_zoned where ts > timestamp '2020-07-01 12:00:00'")
                .text())
        .isEqualTo("[[1]]");
    assertThat(client.ask("insert into parquet_micros_zoned values (4, null)").error())
        .contains("nyala.spark.timezone");
  }

  @Test
  @Tag("ci")
  void expressionsInViewsGiveTheValuesOfSparkOrAreRefused() throws Exception {
    // These may be refused, and must otherwise be right.
    List<String> refusable = SparkFixtures.lines("refused.txt");
    Map<Boolean, List<JsonNode>> combinedByMode = new HashMap<>();
    for (JsonNode recorded : SparkFixtures.read("expressions.jsonl", root)) {
      String text = recorded.get(0).asText().replaceAll("^select (.*) v from inputs$", "$1");
      if (refusable.contains(text)) {
        try {
          compareView(recorded.get(0).asText(), List.of(recorded));
        } catch (NyalaException e) {
          assertThat(e.code()).as(text).isEqualTo(ErrorCode.SEMANTIC_ERROR);
        }
      } else if (text.startsWith("select ")
          || recorded.get(3).size() != fixtures.entries.get("inputs").get("rows").size()) {
        compareView(recorded.get(0).asText(), List.of(recorded));
      } else {
        combinedByMode
            .computeIfAbsent(recorded.get(1).asBoolean(), mode -> new ArrayList<>())
            .add(recorded);
      }
    }
    // One view has many expressions, which saves time.
    for (List<JsonNode> all : combinedByMode.values()) {
      for (int from = 0; from < all.size(); from += EXPRESSIONS_PER_VIEW) {
        List<JsonNode> some = all.subList(from, Math.min(all.size(), from + EXPRESSIONS_PER_VIEW));
        compareView(
            some.stream()
                .map(one -> one.get(0).asText().replaceAll("^select | v from inputs$", ""))
                .collect(Collectors.joining(", ", "select ", " from inputs")),
            some);
      }
    }
  }

  /** Stores a view as Spark does, and compares each column with a recording. */
  private static void compareView(String query, List<JsonNode> columns) throws TException {
    Table view = SparkFixtures.toTable(fixtures.entries.get("view_star"));
    view.setTableName("expressions" + VIEW_COUNT.incrementAndGet());
    view.setViewExpandedText(query);
    view.getSd().getCols().clear();
    for (JsonNode column : columns) {
      view.getSd()
          .addToCols(new FieldSchema("v" + view.getSd().getColsSize(), column.get(2).asText(), ""));
    }
    view.getParameters().keySet().removeIf(key -> key.startsWith("view.query.out.col."));
    view.putToParameters("view.sqlConfig.spark.sql.ansi.enabled", columns.get(0).get(1).asText());
    lab.server.metastore().create(view);
    List<List<String>> rows =
        SparkFixtures.cells(lab.admin, "select * from " + view.getTableName());
    for (int i = 0; i < columns.size(); i++) {
      int column = i;
      assertThat(rows.stream().map(row -> "[" + row.get(column) + "]").sorted())
          .as(columns.get(i).get(0).asText())
          .containsExactlyElementsOf(SparkFixtures.texts(columns.get(i).get(3)));
    }
  }

  @Test
  void aTableOfHiveDoesNotMisreadLocalTimestamps() {
    String create =
        "create external table %s (ntz %s) stored as orc location '%s' tblproperties ('orc.force.positional.evolution'='false')";
    String location =
        SparkFixtures.toTable(fixtures.entries.get("orc_local"))
            .getSd()
            .getSerdeInfo()
            .getParameters()
            .get("path");
    assertThat(lab.admin.ask(create.formatted("as_times", "timestamp", location)).error())
        .isEmpty();
    assertThat(lab.admin.ask("select * from as_times").error()).contains("TIMESTAMP_NTZ");
  }

  @Test
  void conditionsSeeTheValuesThatQueriesReturn() {
    assertThat(lab.rows("select id from parquet_defaults where n = 42")).isEqualTo("[[1]]");
    assertThat(lab.rows("select id from orc_defaults order by n desc nulls last limit 1"))
        .isEqualTo("[[1]]");
    assertThat(lab.rows("select id from orc_local where ntz > timestamp '2020-01-01 00:00:00'"))
        .isEqualTo("[[1]]");
    assertThat(lab.rows("select id from parquet_parts where part is null")).isEqualTo("[[3]]");
    assertThat(lab.rows("select txt from csv_buckets where id = 1 and txt is not null"))
        .contains("é");
    assertThat(lab.rows("select count(*) from parquet_buckets a join csv_buckets b on a.id = b.id"))
        .isEqualTo("[[3]]");
    assertThat(lab.rows("select count(*) from json_dropping"))
        .isEqualTo("[[" + fixtures.entries.get("json_dropping").get("rows").size() + "]]");
    assertThat(lab.rows("select count(*) from (select * from json_stream limit 9) t"))
        .isEqualTo("[[4]]");
  }

  @Test
  void partitionsArePrunedAndNewDirectoriesAreFound() throws Exception {
    Path broken = root.resolve("warehouse/parquet_found/Part=new/Dt=2021-01-01/broken.parquet");
    Files.createDirectories(broken.getParent());
    Files.writeString(broken, "not Parquet");
    try {
      assertThat(lab.rows("show partitions parquet_found")).contains("part=new/dt=2021-01-01");
      assertThat(
              lab.rows("select id from parquet_found where dt < '2021-01-01' and part = 'a b/c'"))
          .isEqualTo("[[2]]");
      assertThat(lab.admin.ask("select id from parquet_found where part = 'new'").error())
          .startsWith("CORRUPT_FILE");
    } finally {
      Files.delete(broken);
    }
    lab.assertRefused("parquet_found", "by their directories", "msck repair table $");
  }

  @Test
  void policiesApplyToTheRealColumns() {
    TestAccessControl policies = new TestAccessControl();
    List<String> tables =
        List.of("csv_all", "json_all", "parquet_zoned", "parquet_found", "parquet_stream");
    for (String table : tables) {
      policies
          .allow("ann", "default/" + table)
          .rowFilter("ann", "default." + table, "id = 2")
          .mask("ann", "default." + table, "id", "id + 100");
    }
    LocalServer.Client ann = lab.server.client("ann", policies);
    for (String table : tables) {
      assertThat(ann.ask("select id from " + table).text()).as(table).isEqualTo("[[102]]");
    }
    assertThat(ann.ask("show tblproperties csv_all").text())
        .contains("provider")
        .doesNotContain("Txt");
    assertThat(ann.ask("select * from csv_odd").error()).startsWith("ACCESS_DENIED");
  }

  @Test
  void descriptionsShowTheRealTable() {
    assertThat(lab.rows("describe csv_chars")).contains("char(4)", "varchar(3)", "a number");
    assertThat(lab.rows("describe formatted csv_parts"))
        .contains(root + "/csv_parts")
        .doesNotContain("PLACEHOLDER");
    StatementOutcome text = lab.admin.ask("show create table csv_lines");
    StringBuilder statement = new StringBuilder();
    text.rows().forEach(line -> statement.append(line.get(0)).append('\n'));
    assertThat(statement).contains("`n` int");
    lab.run(statement.toString().replace("`csv_lines`", "`declared`"));
    assertThat(lab.rows("select * from declared")).isEqualTo(lab.rows("select * from csv_lines"));
  }

  @Test
  void insertsUseTheDefaultValuesOfSpark() {
    lab.run("create table own_defaults stored as orc as select * from orc_defaults where id = 0");
    lab.server.alter(
        "own_defaults",
        Map.of(
            "spark.sql.sources.provider",
            "orc",
            SparkProperties.SCHEMA,
            SparkProperties.schema(lab.table("orc_defaults").parameters())));
    lab.run("insert into own_defaults (id) values (3)");
    assertThat(lab.rows("select * from own_defaults")).isEqualTo("[[3, 43]]");
  }

  @Test
  void directoriesBehindPlaceholdersBelongToTheirTables() {
    assertThat(
            lab.server
                .storage()
                .catalog()
                .metastore()
                .tablesByLocation()
                .tablesOverlapping(root + "/json_renamed"))
        .containsExactly(new TableName("default", "json_renamed"));
  }

  @Test
  void splitsOfLargeFilesHaveEachRowOnce() throws Exception {
    Path data = Files.createDirectories(directory.resolve("large"));
    StringBuilder lines = new StringBuilder("n,s,d\n");
    for (int i = 1; i <= 2_000; i++) {
      lines.append(i).append(i % 3 == 0 ? ",\"a,b\"" : ",c").append(",1\r\n");
    }
    Files.writeString(data.resolve("1.csv"), lines);
    Table table = SparkFixtures.toTable(fixtures.entries.get("csv_odd"));
    table.getSd().getSerdeInfo().setParameters(Map.of("path", "file:" + data, "header", "true"));
    table.setTableName("large");
    paris.metastore().create(table);
    assertThat(
            paris
                .client(TestAccessControl.ADMIN, new TestAccessControl())
                .ask("select count(*), sum(n), sum(d), count(distinct s) from large")
                .text())
        .isEqualTo("[[2000, 2001000, 2000, 2]]");
  }

  @Test
  void partitionsInTheMetastoreCanBeAddedAndDropped() {
    String query = "select id from csv_parts where part = 'unregistered'";
    lab.run("msck repair table csv_parts");
    assertThat(lab.rows(query)).isEqualTo("[[8]]");
    lab.run("alter table csv_parts drop partition (part = 'unregistered')");
    assertThat(lab.rows(query)).isEqualTo("[]");
  }

  @Test
  void tablesInSparksLayoutAreOnlyRead() {
    lab.assertRefused(
        "json_renamed",
        "Spark",
        "insert into $ values (1)",
        "insert overwrite table $ values (1)",
        "load data inpath '" + directory + "/files' into table $",
        "truncate table $",
        "analyze table $ compute statistics",
        "alter table $ add columns (x int)",
        "alter table $ rename to other_name",
        "alter table $ set location '/elsewhere'",
        "alter table $ set serdeproperties ('path' = '/elsewhere')",
        "alter table $ unset tblproperties ('spark.sql.sources.provider')",
        "alter table $ concatenate",
        "alter table $ convert to iceberg",
        "export table $ to '" + directory + "/export'");
    lab.assertRefused("parquet_stream", "stream of Spark", "explain insert into $ values (5, 'a')");
    lab.run(
        "describe formatted json_renamed id",
        "show table extended like 'json_renamed'",
        "refresh json_renamed",
        "create table copied stored as orc as select * from json_renamed",
        "create table alike like json_all stored as orc");
  }

  @ParameterizedTest
  @ValueSource(strings = {"orc", "parquet", "avro"})
  void aTextThatItsTypeWouldCutFails(String format) {
    String table = "long_" + format;
    lab.run(
        "create table %s (id int, v string, c string, a array<string>) stored as %s"
            .formatted(table, format));
    lab.run("insert into " + table + " select 1, 'abc', 'é    ', array('abc')");
    lab.run(
        "create external table cut_%s (id int, v varchar(2), c char(2), a array<varchar(2)>) stored as %s location 'file:%s'"
            .formatted(format, format, lab.server.location(table)));
    lab.server.alter("cut_" + format, Map.of("spark.sql.sources.provider", format));
    assertThat(lab.rows("select id, length(c) from cut_" + format + " where c = 'é'"))
        .isEqualTo("[[1, 1]]");
    for (String column : List.of("v", "a")) {
      assertThat(lab.admin.ask("select " + column + " from cut_" + format).error())
          .contains("longer than varchar(2)");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"orc", "parquet", "avro"})
  void aLongTextInAHiddenRowOrUnreadFieldCausesNoError(String format) {
    String table = "hidden_" + format;
    String columns =
        "(id int, v %1$s, c %2$s, s struct<a:%1$s, b:%1$s>, m map<%1$s, %1$s>, a array<struct<c:%2$s, d:double>>, n map<%1$s, array<%1$s>>) stored as "
            + format;
    lab.run("create table of_" + table + columns.formatted("string", "string"));
    lab.run(
        """
        insert into of_%s select id, v, concat(v, ' '), named_struct('a', 'a', 'b', 'long'), map('k', 'v'),
          array(named_struct('c', concat(v, ' '), 'd', double('NaN'))), map('k', array(v, 'a '))
        from (select stack(4, 1, 'ab', 2, 'long', 3, 'ab', 4, string(null)) as (id, v)) t\
        """
            .formatted(table));
    lab.run(
        "create external table %s %s location 'file:%s'"
            .formatted(
                table,
                columns.formatted("varchar(2)", "char(2)"),
                lab.server.location("of_" + table)));
    lab.server.alter(
        table, Map.of("spark.sql.sources.provider", format, "nyala.scan.long.texts", "true"));
    assertThat(lab.rows("select s.a, size(m), map_values(m)[0] from " + table + " where id = 1"))
        .isEqualTo("[[a, 1, v]]");
    assertThat(lab.rows("select m['k'] from " + table + " where id = 1")).isEqualTo("[[v]]");
    assertThat(lab.admin.ask("select v from " + table).error()).contains("longer than varchar(2)");
    TestAccessControl policies = new TestAccessControl();
    Map.of("ann", "id <> 2", "bob", "v is null or v like 'a%'", "eve", "id < 3")
        .forEach((user, filter) ->
            policies
                .allow(user, "default/of_" + table)
                .allow(user, "default/" + table)
                .rowFilter(user, "default." + table, filter));
    String query = "select v, length(c) from " + table + " order by id limit 3";
    for (String user : List.of("ann", "bob")) {
      StatementOutcome outcome = lab.server.client(user, policies).ask(query);
      assertThat(outcome.text()).as(outcome.error()).isEqualTo("[[ab, 2], [ab, 2], [null, null]]");
      outcome =
          lab.server
              .client(user, policies)
              .ask("select a[0].c, n['k'][0], length(n['k'][1]) from " + table + " order by id");
      assertThat(outcome.text())
          .as(outcome.error())
          .isEqualTo("[[ab, ab, 2], [ab, ab, 2], [null, null, 2]]");
    }
    for (String column : List.of("v", "c", "a", "n")) {
      assertThat(
              lab.server.client("eve", policies).ask("select " + column + " from " + table).error())
          .contains("Column " + column, "longer than");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"orc", "parquet"})
  void aConditionOnAVarcharSkipsFiles(String format) {
    String table = "skipping_" + format;
    lab.run("create table of_%s (v string) stored as %s".formatted(table, format));
    lab.run("insert into of_" + table + " values ('a'), ('b')");
    lab.run("insert into of_" + table + " values ('long')");
    lab.run(
        "create external table %s (v varchar(3)) stored as %s location 'file:%s'"
            .formatted(table, format, lab.server.location("of_" + table)));
    lab.server.alter(table, Map.of("spark.sql.sources.provider", format));
    // The query would fail if it read the second file.
    assertThat(lab.rows("select v from " + table + " where v = 'a'")).isEqualTo("[[a]]");
  }

  @Test
  void aCsvFieldThatItsTypeWouldCutFails() throws IOException {
    Path file = lab.server.location("csv_chars").resolve("long.csv");
    for (String line : List.of("ab,long,2", "ab,\"long\",2")) {
      Files.writeString(file, line + "\n");
      try {
        lab.run("refresh csv_chars");
        assertThat(lab.rows("select length(c) from csv_chars where n = 2")).isEqualTo("[[2]]");
        assertThat(lab.admin.ask("select v from csv_chars").error())
            .contains("longer than varchar(3)");
        TestAccessControl policies = new TestAccessControl();
        policies.allow("ann", "default/csv_chars").rowFilter("ann", "default.csv_chars", "n <> 2");
        assertThat(lab.server.client("ann", policies).ask("select v from csv_chars").error())
            .isEmpty();
      } finally {
        Files.delete(file);
        lab.run("refresh csv_chars");
      }
    }
  }
}
