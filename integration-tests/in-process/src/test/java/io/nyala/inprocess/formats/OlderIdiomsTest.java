package io.nyala.inprocess.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Less usual ways to write a statement, as scripts for Hive have them. */
class OlderIdiomsTest extends FormatFixture {
  @Test
  void settingTheStorageHandlerConvertsToIceberg() {
    run(
        "create external table t (a int) stored as parquet",
        "insert into t values (1), (2)",
        "alter table t set tblproperties ('format-version' = '2',"
            + " 'storage_handler' = 'org.apache.iceberg.mr.hive.HiveIcebergStorageHandler')");
    assertThat(run("delete from t where a = 1", "select * from t")).isEqualTo("[[2]]");
    assertThat(server.icebergTable("t").snapshots()).hasSize(2);
  }

  @Test
  void showPartitionsTakesFunctionsButNoSubqueries() {
    run(
        "create table t (a int) partitioned by (d string)",
        "alter table t add partition (d = '2025-12-01') partition (d = '2026-01-01')");
    String show = "show partitions t where ";
    assertThat(run(show + "substr(d, 1, 4) = 2026")).isEqualTo("[[d=2026-01-01]]");
    assertThat(run(show + "d is null or d < date_sub(current_date, 7)"))
        .isEqualTo("[[d=2025-12-01]]");
    assertThat(admin.ask(show + "length(d) in (select x from missing)").error())
        .contains("a subquery in this statement");
    assertThat(admin.ask(show + "assert_true(d = 'x') is null").error())
        .contains("cannot be computed");
    assertThat(admin.ask(show + "abs(a) = 1").error()).startsWith("INVALID_COLUMN");
  }

  @Test
  void anEmptyPartitionValueDoesNotSelectTheDefaultPartition() throws IOException {
    Path file = Files.writeString(directory.resolve("rows"), "3\n");
    run(
        "create table t (a int) partitioned by (d string, h varchar(2))",
        "insert into t values (1, null, 'x'), (2, 'd', 'x')");
    String empty = " partition (d = '', h = 'x')";
    for (String sql :
        List.of(
            "insert overwrite table t" + empty + " select 3",
            "insert overwrite table t partition (d = trim(' '), h) select 3, 'x'",
            "insert into t partition (d = 'd', h = '') values (3)",
            "load data inpath 'file:" + file + "' overwrite into table t" + empty,
            "alter table t add" + empty,
            "alter table t partition (d = 'd', h = 'x') rename to" + empty)) {
      assertThat(admin.ask(sql).error()).as(sql).contains("is empty");
    }
    assertThat(run("select a from t order by a")).isEqualTo("[[1], [2]]");
    run("set nyala.sql.dialect=impala", "insert overwrite table t" + empty + " select 3");
    assertThat(run("select a from t order by a")).isEqualTo("[[2], [3]]");
  }

  @Test
  void columnStatisticsOfOnePartitionNeedThatPartition() {
    run("create table t (a int) partitioned by (x int, y int)");
    String analyze = "analyze table t partition (x = 1, %s) compute statistics %s";
    assertThat(admin.ask(analyze.formatted("y = 2", "for columns")).error())
        .contains("Partition not found {x=1, y=2}");
    run(analyze.formatted("y = 2", ""), analyze.formatted("y", "for columns"));
  }

  @Test
  void aNullColumnOfAViewFitsEveryType() {
    run("create view v as select null n, 10 i", "create table t as select * from v");
    assertThat(run("describe v")).isEqualTo("[[n, void, ], [i, int, ]]");
    assertThat(run("select n from v union all select i from v union all select 9 order by 1"))
        .isEqualTo("[[9], [10], [null]]");
    assertThat(run("select coalesce(n, array(1))[0] from v")).isEqualTo("[[1]]");
    run("create table u like v stored as orc", "create table w like v stored by iceberg");
    for (String table : List.of("t", "u", "w")) {
      assertThat(run("describe " + table)).isEqualTo("[[n, string, ], [i, int, ]]");
    }
  }

  @Test
  void describeListsTheFieldsOfAStruct() {
    run("create table t (s struct<a:int, l:array<struct<z:string>>>)");
    assertThat(run("describe t s"))
        .isEqualTo(
            "[[a, int, from deserializer], [l, array<struct<z:string>>, from deserializer]]");
    assertThat(run("describe t s.l.$elem$")).isEqualTo("[[z, string, from deserializer]]");
  }

  @Test
  void queriesOfAnyPrimitiveTypesAreStoredAsCsv() throws IOException {
    String csv = " row format serde 'org.apache.hadoop.hive.serde2.OpenCSVSerde' ";
    String query = "select 4 i, 50.25 d, cast(null as date) n";
    Path out = directory.resolve("out");
    run("insert overwrite directory 'file:" + out + "'" + csv + query);
    assertThat(filesIn(out).get(0)).hasContent("\"4\",\"50.25\",");
    assertThat(admin.ask("create table t" + csv + "as " + query).error()).contains("coalesce");
    String nullIsEmpty = "tblproperties ('serialization.null.format' = '') ";
    assertThat(run("create table t" + csv + nullIsEmpty + "as " + query, "select i, d from t"))
        .isEqualTo("[[4, 50.25]]");
    assertThat(admin.ask("create table u" + csv + "as select array(1) a").error())
        .contains("cannot store the type array<int>");
  }

  @Test
  void aPartialSpecificationNeedNotMatchInTruncate() {
    run("create table t (a int) partitioned by (x int, y int)", "insert into t values (1, 2, 3)");
    assertThat(run("truncate table t partition (x = 9)", "select a from t")).isEqualTo("[[1]]");
  }

  @Test
  void loadDataTakesTheKeysWithoutValuesFromTheFiles() throws IOException {
    Path file = Files.writeString(directory.resolve("rows"), "1,7\n2,8\n");
    run(
        "create table t (a int) partitioned by (x string, y int)"
            + " row format delimited fields terminated by ','",
        "load data inpath 'file:" + file + "' into table t partition (x = 'e', y)");
    assertThat(run("select * from t order by a")).isEqualTo("[[1, e, 7], [2, e, 8]]");
  }

  @Test
  void numbersAndTimesAreWrittenToEachOtherOnRequest() {
    run(
        "create table t (i int, ts timestamp) stored as orc tblproperties ('transactional'='true')");
    String insert = "insert into t select timestamp '2020-01-01 00:00:00.5', 1.5";
    assertThat(admin.ask(insert).error()).contains("Cannot convert column 0");
    String query = "select i, cast(ts as string) from t";
    assertThat(run("set hive.strict.timestamp.conversion=false", insert, query))
        .isEqualTo("[[1577836800, 1970-01-01 00:00:01.5]]");
    assertThat(run("update t set ts = 2000", query))
        .isEqualTo("[[1577836800, 1970-01-01 00:00:02]]");
  }

  @Test
  void distinctRowsAreOrderedByExpressionsOfTheirColumns() {
    run("create table t (s string, n int)", "insert into t values ('b', 1), ('aa', 2), ('b', 3)");
    assertThat(run("select distinct s d from t order by length(s), d")).isEqualTo("[[b], [aa]]");
    assertThat(run("select distinct n % 2 r from t order by -r")).isEqualTo("[[1], [0]]");
    assertThat(admin.ask("select distinct s from t order by length(s) + n").error())
        .contains("With SELECT DISTINCT");
  }

  @Test
  void havingFindsAnAliasThatHidesTheColumnOfAKey() {
    run("create table t (n int)", "insert into t values (1), (2), (3)");
    String groups = "select n * 10 as n from t group by n * 10 having ";
    for (String condition :
        List.of(
            "n = 20", "n * 10 = 20", "n not in (10, 30)", "n between 15 and 25 and max(n) = 2")) {
      assertThat(run(groups + condition)).as(condition).isEqualTo("[[20]]");
    }
    assertThat(run("create view v as " + groups + "n = 20", "select * from v")).isEqualTo("[[20]]");
    assertThat(run("select n * 10 as n from t group by n having n = 2")).isEqualTo("[[20]]");
    assertThat(run("select n > 2 as n from t group by n > 2 having n > 2")).isEqualTo("[[true]]");
  }
}
