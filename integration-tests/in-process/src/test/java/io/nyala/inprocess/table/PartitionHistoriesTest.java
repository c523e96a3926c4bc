package io.nyala.inprocess.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.server.watch.QueryIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partitions whose own columns or SerDe properties differ from those of their table. */
final class PartitionHistoriesTest {
  @TempDir private static Path directory;
  private static LocalServer server;
  private static AdminSession admin;

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withLocks(directory);
    admin = new AdminSession(server);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void create(String name, String clauses) {
    admin.run("create table " + name + " (id int, s string) partitioned by (p int) " + clauses);
  }

  /** Adds the partition 1 with one file for each line, under Hive's names. */
  private static void addFilesOfHive(String table, String... lines) throws IOException {
    Path partition = Files.createDirectories(server.location(table).resolve("p=1"));
    for (int i = 0; i < lines.length; i++) {
      Files.writeString(partition.resolve("000000_0_copy_" + i), lines[i] + "\n");
    }
    admin.run("alter table " + table + " add partition (p = 1)");
  }

  private static void assertRowsSurviveCopies(String table, String expected) {
    String export = directory.resolve("export_" + table).toUri().toString();
    String query = "select * from %s order by id";
    assertThat(admin.rows(query.formatted(table))).isEqualTo(expected);
    admin.run(
        "alter table " + table + " concatenate",
        "export table " + table + " to '" + export + "'",
        "import table " + table + "_copy from '" + export + "'");
    assertThat(admin.rows(query.formatted(table))).isEqualTo(expected);
    assertThat(admin.rows(query.formatted(table + "_copy"))).isEqualTo(expected);
  }

  @Test
  void filesOfHiveAreReadByThePartitionsOwnProperties() throws Exception {
    create("foreign_files", "row format delimited fields terminated by '#'");
    addFilesOfHive("foreign_files", "1#a", "2#c");
    admin.run(
        "alter table foreign_files set tblproperties ('field.delim' = ',')",
        "insert into foreign_files values (4, 'f', 2)");
    assertThat(admin.error("insert into foreign_files values (3, 'd#e', 1)"))
        .contains("Hive would misread");
    // Release 0.3.0 has written such files.
    Files.writeString(
        server.location("foreign_files").resolve("p=1/000000_0." + QueryIds.create(Instant.EPOCH)),
        "3,d#e\n");
    admin.run("refresh foreign_files");
    assertRowsSurviveCopies("foreign_files", "[[1, a, 1], [2, c, 1], [3, d#e, 1], [4, f, 2]]");
    admin.run(
        "insert overwrite table foreign_files select * from foreign_files",
        "insert into foreign_files values (5, 'g', 1)");
    assertThat(delimitersOf("foreign_files")).containsExactly(",", ",");
  }

  @Test
  void partitionsGetTheTablesPropertiesByWhichTheirFilesAreWritten() throws Exception {
    create(
        "own_files",
        "row format delimited fields terminated by '#' tblproperties ('field.delim' = ',')");
    admin.run(
        "insert into own_files values (1, 'a#b', 1)", "insert into own_files values (2, 'c', 1)",
        "alter table own_files add partition (p = 2)", "insert into own_files values (3, 'd', 2)");
    assertThat(delimitersOf("own_files")).containsExactly(",", ",");
    assertRowsSurviveCopies("own_files", "[[1, a#b, 1], [2, c, 1], [3, d, 2]]");
  }

  private static List<String> delimitersOf(String table) throws Exception {
    return server.metastore().partitions("default", table).values().stream()
        .map(partition -> partition.getSd().getSerdeInfo().getParameters().get("field.delim"))
        .toList();
  }

  @Test
  void aWriteRemovesTheSkewedLocationsThatWouldHideItsRows() throws Exception {
    create("skewed", "skewed by (id) on (1)");
    String locate = "alter table skewed partition (p = %d) set skewed location (1 = 'file:%s')";
    admin.run(
        "alter table skewed add partition (p = 1) partition (p = 2)",
        locate.formatted(1, server.location("skewed") + "/p=1/id=1"),
        locate.formatted(2, server.location("skewed") + "-outside"),
        "insert into skewed values (1, 'a', 1)");
    assertThat(admin.error("insert into skewed values (1, 'a', 2)")).contains("SKEWED LOCATION");
    assertThat(server.metastore().partitions("default", "skewed").values())
        .map(partition -> partition.getSd().getSkewedInfo().getSkewedColValueLocationMapsSize())
        .containsExactly(0, 1);
    assertThat(admin.rows("select * from skewed")).isEqualTo("[[1, a, 1]]");
  }

  @Test
  void protectModeRefusesWrites() {
    create("guarded", "");
    admin.run("insert into guarded values (1, 'a', 1)");
    for (String flag : List.of("READ_ONLY", "OFFLINE")) {
      server.alter("guarded", Map.of("PROTECT_MODE", "NO_DROP," + flag));
      for (String write :
          List.of("truncate table guarded", "insert overwrite table guarded values (2, 'b', 1)")) {
        assertThat(admin.error(write)).contains("PROTECT_MODE");
      }
      admin.run(
          "alter table guarded disable " + flag.replace("_", ""),
          "insert into guarded values (1, 'a', 1)");
    }
    assertThat(admin.rows("select sum(id) from guarded")).isEqualTo("[[3]]");
  }

  @Test
  void noAccurateRowCountIsLeftWhenAWriteCommits() {
    admin.run("create table counted (id int)", "insert into counted values (1)");
    String show = "show tblproperties counted";
    assertThat(admin.rows(show)).contains("COLUMN_STATS_ACCURATE");
    List<String> atCommit = new ArrayList<>();
    server.atFaultPoint(
        "storage.commit.before-decision", () -> atCommit.add(new AdminSession(server).rows(show)));
    admin.run("insert into counted values (2)");
    assertThat(atCommit).singleElement().asString().doesNotContain("COLUMN_STATS_ACCURATE");
    assertThat(admin.rows(show)).contains("COLUMN_STATS_ACCURATE", "numRows, 2");
  }

  @Test
  void loadedAndCompactedFilesKeepTheTablesProperties() throws IOException {
    create(
        "loaded",
        "row format delimited fields terminated by '#' tblproperties ('field.delim' = ',')");
    Path partition = Files.createDirectories(server.location("loaded").resolve("p=1"));
    Files.writeString(partition.resolve(QueryIds.create(Instant.EPOCH) + ".0.txt"), "1,a\n");
    Files.writeString(partition.resolve("000000_0.compaction.0.0"), "2,b\n");
    admin.run("alter table loaded add partition (p = 1)");
    assertRowsSurviveCopies("loaded", "[[1, a, 1], [2, b, 1]]");
  }

  @Test
  void aRenameThatWouldHideStoredValuesIsRefused() {
    for (String format : List.of("jsonfile", "avro")) {
      String table = "named_" + format;
      create(table, "stored as " + format);
      admin.run(
          "alter table " + table + " change s t string",
          "insert into " + table + " values (1, 'a', 1)");
      for (String change : List.of("change t u string", "replace columns (id int, u string)")) {
        assertThat(admin.error("alter table " + table + " " + change + " cascade"))
            .contains("column u would be NULL");
      }
      assertThat(admin.rows("select t from " + table)).isEqualTo("[[a]]");
    }
  }

  @Test
  void aNewColumnDoesNotShowTheValuesThatReplaceColumnsHasDropped() {
    admin.run(
        "create table shrunk (id int, salary int, age int)",
        "insert into shrunk values (1, 9000, 40)",
        "alter table shrunk replace columns (id int)");
    String add = "alter table shrunk add columns (%s int)";
    assertThat(admin.error(add.formatted("bonus"))).contains("dropped column salary");
    admin.run(add.formatted("salary"));
    assertThat(admin.error(add.formatted("bonus"))).contains("dropped column age");
    assertThat(admin.rows("select * from shrunk")).isEqualTo("[[1, 9000]]");
  }

  @Test
  void aStoredPropertyDoesNotRenameAJsonMember() {
    admin.run(
        "create table marked (a string, b string) stored as jsonfile",
        "insert into marked values ('open', 'secret')",
        "alter table marked set tblproperties ('nyala.own.name.a' = 'b')",
        "alter table marked set serdeproperties ('nyala.own.name.a' = 'b')");
    assertThat(admin.rows("select a from marked")).isEqualTo("[[open]]");
  }

  @Test
  void aContradictionOverFilesOfNyalaIsRefused() {
    create("refused", "row format delimited fields terminated by '#'");
    admin.run(
        "insert into refused values (1, 'a', 1)",
        "alter table refused set tblproperties ('field.delim' = '#', 'serialization.null.format' = 'a')");
    assertThat(admin.error("alter table refused set tblproperties ('field.delim' = ',')"))
        .contains("contradict");
    String ofPartition = "alter table refused partition (p = 1) set serdeproperties ";
    assertThat(admin.error(ofPartition + "('serialization.null.format' = 'b')"))
        .contains("contradict");
    admin.run(ofPartition + "('serialization.null.format' = 'a')");
    assertThat(admin.rows("select * from refused")).isEqualTo("[[1, null, 1]]");
  }

  @ParameterizedTest
  @CsvSource({
    "of_hive, org.apache.hadoop.hive.serde2.JsonSerDe",
    "of_openx, org.openx.data.jsonserde.JsonSerDe"
  })
  void aJsonColumnKeepsItsValuesAfterARenameWithoutCascade(String name, String serde)
      throws IOException {
    create(name, "row format serde '" + serde + "'");
    addFilesOfHive(name, "{\"id\":1,\"s\":\"a\"}", "{\"id\":2,\"s\":\"b\",\"t\":\"other\"}");
    admin.run(
        "alter table " + name + " change s t string",
        "alter table " + name + " set serdeproperties ('serialization.null.format' = '')",
        "insert into " + name + " values (3, 'c', 1)");
    assertRowsSurviveCopies(name, "[[1, a, 1], [2, b, 1], [3, c, 1]]");
    assertThat(admin.rows("describe formatted " + name + " partition (p = 1)"))
        .doesNotContain("nyala.own");
  }

  @ParameterizedTest
  @CsvSource({"textfile", "jsonfile", "sequencefile", "rcfile"})
  void aCharLosesItsPaddingAfterAChangeWithoutCascade(String format) {
    String table = "padded_" + format;
    admin.run(
        "create table " + table + " (id int, s char(3)) partitioned by (p int) stored as " + format,
        "insert into " + table + " values (1, 'é', 1), (2, null, 1)",
        "alter table " + table + " change s s string",
        "insert into " + table + " values (3, 'longer ', 1), (4, 'a  ', 2)");
    assertRowsSurviveCopies(table, "[[1, é, 1], [2, null, 1], [3, longer , 1], [4, a  , 2]]");
  }

  @ParameterizedTest
  @CsvSource({"table", "temporary table"})
  void cascadeChangesTheColumnsOfPartitions(String kind) {
    String table = "cascaded_" + kind.replace(' ', '_');
    admin.run(
        "create %s %s (s char(3)) partitioned by (p int) stored as textfile".formatted(kind, table),
        "insert into " + table + " values ('a', 1)",
        "alter table " + table + " change s s string cascade");
    assertThat(admin.rows("select concat(s, '|') from " + table)).hasToString("[[a  |]]");
  }

  @Test
  void statisticsOfAnEarlierTypeAreIgnored() {
    admin.run(
        "create table retyped (n int) partitioned by (p int) stored as orc",
        "insert into retyped values (3, 1)",
        "alter table retyped change n n decimal(6,2)",
        "insert into retyped values (1.25, 2)",
        "insert into retyped values (7.5, 1)");
    assertThat(admin.rows("select min(n), max(n) from retyped where n > 1"))
        .isEqualTo("[[1.25, 7.5]]");
  }
}
