package io.nyala.inprocess.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.merge.CompactionFileJobs;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.storage.compaction.CompactionConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.apache.iceberg.DataFiles;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Statements that only reorganize a table either keep each value or are refused. */
final class KeptValuesTest {
  @RegisterExtension static final IcebergServer SQL = new IcebergServer(LocalServer::withLocks);

  private static int tableCount;

  @BeforeAll
  static void startCompactions() {
    LocalServer server = SQL.server();
    server
        .storage()
        .files()
        .compactionWorkers()
        .start(
            new CompactionConfig(1, "nyala", 60_000, "compaction"),
            new CompactionFileJobs(
                server.runner(),
                server.cluster().members(),
                new ActivePools(Pools.ONE_PER_USER),
                "compaction",
                new TestAccessControl(),
                "nyala",
                TestServices.costs(InstantSource.system()),
                Duration.ZERO));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          varchar(8)    | 'abcdefgh'        | v varchar(3)        | false
          string        | 'äöü'             | v varchar(3)        | true
          array<string> | array('a','abcd') | v array<varchar(3)> | false
          int           | 300               | v tinyint           | false
          int           | -300              | v smallint          | true
          char(5)       | 'ab'              | v string            |
          string        | 'ab  cd'          | v char(3)           | false
          decimal(9,3)  | 1.255             | v decimal(9,2)      | false
          float         | 0.1               | v double            | false
          double        | 1e10              | v string            | false
          timestamp     | '2020-01-02 03:04:05.123456789' | v timestamp |
          timestamp     | '2020-01-02 03:04:05.100' | v string    | false
          int           | 7                 | w int               |
          struct<a:int,b:int> | named_struct('a',1,'b',2) | v struct<b:int,c:int> |
          """)
  @Tag("ci")
  void conversionsAndRewritesKeepValues(
      String stored, String value, String declared, Boolean becomesIceberg) {
    SoftAssertions softly = new SoftAssertions();
    for (String path : List.of("orc transactional", "orc", "parquet", "avro")) {
      String table = "kept" + tableCount++;
      SQL.run(
          "create external table %s (id int, v %s) stored as %s tblproperties ('external.table.purge'='true')"
              .formatted(table, stored, path.split(" ", -1)[0]));
      String insert = "insert into %s select 1, %s".formatted(table, value);
      if (path.equals("avro") && value.contains(".123456789")) {
        assertThat(SQL.error(insert)).contains("finer than the milliseconds");
        continue;
      }
      SQL.run(insert);
      SQL.run(insert);
      String alter = "alter table " + table + " ";
      if (path.equals("parquet") && !declared.startsWith("v ")) {
        SQL.run(alter + "set tblproperties ('parquet.column.index.access'='false')");
      }
      if (path.equals("avro") && !declared.startsWith("v ")) {
        assertThat(SQL.error(alter + "change v " + declared)).contains("would be NULL");
        SQL.run(alter + "add columns (" + declared + ")");
        SQL.run(alter + "drop column v");
      } else {
        SQL.run(alter + "change v " + declared);
      }
      String query = "select * from " + table + " where id = 1";
      StatementOutcome before = SQL.admin().ask(query);
      if (!before.succeeded()) {
        continue; // This format cannot read the stored type as the declared one.
      }
      SQL.run(alter + "concatenate");
      softly.assertThat(SQL.rows(query)).as(path + " merged").isEqualTo(before.text());
      String error =
          SQL.error(
              alter
                  + (path.contains(" ")
                      ? "set tblproperties ('transactional'='true', 'EXTERNAL'='FALSE')"
                      : "convert to iceberg"));
      if (path.contains(" ") || becomesIceberg != null) {
        softly
            .assertThat(error)
            .as(path)
            .matches(path.contains(" ") || becomesIceberg ? "" : "(?s).*cannot be converted.*");
      }
      softly.assertThat(SQL.rows(query)).as(path + " converted").isEqualTo(before.text());
      if (error.isEmpty()) {
        SQL.run("insert into " + table + " (id) values (2)");
        SQL.run(alter + "compact 'major' and wait");
        softly.assertThat(SQL.rows(query)).as(path + " compacted").isEqualTo(before.text());
      }
    }
    softly.assertAll();
  }

  @ParameterizedTest
  @CsvSource({
    "double, < 0",
    "float, >= 0",
    "double, = 0",
    "float, <> 0",
    "double, > '-0.0'",
    "double, <= '-0.0'",
    "float, > 0.1"
  })
  @Tag("ci")
  void dropPartitionRemovesTheRowsThatAQuerySelects(String type, String condition) {
    String table = SQL.create("s string, d " + type, "d", "");
    for (String values : List.of("'-0.0', '-1', 'NaN'", "'0.0', '0.1', 'none'")) {
      SQL.run(
          "insert into %s select s, cast(s as %s) from (select explode(array(%s)) s) q"
              .formatted(table, type, values));
    }
    String kept =
        SQL.rows(
            "select s from %s where d is null or not (d %s) order by s"
                .formatted(table, condition));
    SQL.run("alter table %s drop partition (d %s)".formatted(table, condition));
    assertThat(SQL.rows("select s from " + table + " order by s")).isEqualTo(kept);
  }

  @Test
  void partitionValuesAreNeverRoundedOrCut() {
    String table = SQL.create("d decimal(3,1)", "d", "");
    assertThat(SQL.error("alter table " + table + " drop partition (d = 1.24)"))
        .contains("more digits");
    assertThat(SQL.error("truncate table " + table + " partition (d = 1.24)"))
        .contains("more digits");
    SQL.run("create table parts (a int) partitioned by (p string)");
    SQL.run("insert into parts values (1, '16777217.25')");
    for (String type : List.of("varchar(3)", "char(3)", "decimal(12,1)", "float")) {
      assertThat(SQL.error("alter table parts partition column (p " + type + ")"))
          .contains("cannot be converted");
    }
    SQL.run("alter table parts partition column (p decimal(12,3))");
  }

  @Test
  void aConversionThatCannotRemoveThePartitionsIsUndone() {
    SQL.run("create external table undone (a int) partitioned by (p int) stored as orc");
    SQL.run("insert into undone values (1, 2)");
    refuse("drop_partitions_req", 2);
    assertThat(SQL.error("alter table undone convert to iceberg"))
        .isNotEmpty()
        .doesNotContain("OUTCOME_UNKNOWN");
    assertThat(SQL.rows("show tblproperties undone")).doesNotContain("metadata_location");
    assertThat(SQL.rows("select * from undone")).isEqualTo("[[1, 2]]");
    refuse("drop_partitions_req", 1);
    SQL.run("alter table undone convert to iceberg");
    assertThat(SQL.rows("select * from undone")).isEqualTo("[[1, 2]]");
  }

  /** Earlier releases converted such files, and Spark's {@code add_files} accepts them. */
  @ParameterizedTest
  @CsvSource({"orc, timestamp, %s, false", "parquet, array<timestamp>, array(%s), true"})
  void rewritesDoNotCutTheNanosecondsOfImportedFiles(
      String format, String type, String form, boolean copiesOnWrite) throws IOException {
    String table = "nanos_" + format;
    String value = form.formatted("timestamp '2020-01-02 03:04:05.123456789'");
    for (String name : List.of(table, table + "_files")) {
      SQL.run("create external table %s (id int, v %s) stored as %s".formatted(name, type, format));
    }
    SQL.run("insert into %s_files select 1, %s".formatted(table, value));
    SQL.run("insert into %s (id) values (2)".formatted(table));
    SQL.run("alter table " + table + " convert to iceberg");
    Path file = SQL.server().location(table).resolve("imported." + format);
    try (var files = Files.newDirectoryStream(SQL.server().location(table + "_files"), "[!._]*")) {
      Files.copy(files.iterator().next(), file);
    }
    var iceberg = SQL.server().icebergTable(table);
    iceberg
        .newAppend()
        .appendFile(
            DataFiles.builder(iceberg.spec())
                .withPath("file:" + file)
                .withFileSizeInBytes(Files.size(file))
                .withRecordCount(1)
                .build())
        .commit();
    if (copiesOnWrite) {
      SQL.run("alter table " + table + " set tblproperties (" + IcebergServer.COPY_ON_WRITE + ")");
    }
    String compact = "alter table " + table + " compact 'major'";
    String query =
        "select cast(v%s as string) from %s where id = 1"
            .formatted(type.equals("timestamp") ? "" : "[0]", table);
    assertThat(SQL.error(compact)).contains("lose the nanoseconds in its column v");
    assertThat(SQL.error("update " + table + " set id = id")).contains("lose the nanoseconds");
    String merge =
        "merge into %s t using (select 3 id) s on t.id = s.id when not matched then insert values (3, %s)";
    assertThat(SQL.error(merge.formatted(table, value))).contains("lose the nanoseconds");
    assertThat(SQL.rows(query)).endsWith(".123456789]]");
    String cut = "date_trunc('microseconds', v%s)".formatted(type.equals("timestamp") ? "" : "[0]");
    SQL.run("update " + table + " set V = " + form.formatted(cut));
    SQL.run(compact);
    assertThat(SQL.rows(query)).endsWith(".123456]]");
  }

  private static void refuse(String call, int times) {
    SQL.server()
        .metastore()
        .beforeCall(
            call,
            () -> {
              if (times > 1) {
                refuse(call, times - 1);
              }
              throw new IllegalStateException("refused");
            });
  }
}
