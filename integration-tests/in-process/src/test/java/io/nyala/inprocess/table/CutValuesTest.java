package io.nyala.inprocess.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Statements that would cut or hide values are refused, and their neighbours work. */
final class CutValuesTest {
  private static LocalServer server;
  private static AdminSession admin;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = new LocalServer(directory, List.of("default"));
    admin = new AdminSession(server);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void avroRefusesTimesThatAreFinerThanMilliseconds() {
    admin.run("create table times (t timestamp, a array<timestamp>) stored as avro");
    String fine = "timestamp '1969-01-02 03:04:05.678001'";
    for (String row : List.of(fine + ", null", "null, array(" + fine + ")")) {
      assertThat(admin.error("insert into times select " + row)).contains("date_trunc");
    }
    admin.run(
        "insert into times select date_trunc('milliseconds', %s), array(current_timestamp)"
            .formatted(fine));
    assertThat(admin.rows("select cast(t as string) from times"))
        .isEqualTo("[[1969-01-02 03:04:05.678]]");
  }

  @Test
  void aJsonPartitionWithFilesKeepsTheFormerNameOfAColumn() {
    admin.run(
        "create table lines (a int, z int) partitioned by (p int) stored as jsonfile",
        "insert into lines values (1, 0, 1)",
        "alter table lines add partition (p = 2)",
        "alter table lines change a b int",
        "insert into lines values (2, 0, 1)");
    for (String change :
        List.of(
            "partition (p = 1) change a b int",
            "partition (p = 1) replace columns (b int, z int)",
            "partition (p = 1) update columns",
            "update columns cascade",
            "add columns (c int) cascade",
            "change b c int")) {
      assertThat(admin.error("alter table lines " + change)).as(change).contains("former name");
    }
    admin.run(
        "alter table lines partition (p = 2) change a b int",
        "alter table lines add columns (c int)",
        "alter table lines partition (p = 1) add columns (c int)");
    assertThat(admin.rows("select b from lines order by b")).isEqualTo("[[1], [2]]");
  }

  @Test
  void aManagedTableKeepsItsFilesOnceItsPropertySaysSo() {
    admin.run(
        "create table kept as select 1 a",
        "alter table kept set tblproperties ('EXTERNAL' = 'FALSE')",
        "alter table kept set tblproperties ('external.table.purge' = 'false')",
        "drop table kept",
        "create external table kept (a int)");
    assertThat(admin.rows("select a from kept")).isEqualTo("[[1]]");
  }

  @Test
  void aTableThatWasNeverFilledCanOnlyBeDropped() {
    admin.run("create table unfilled (a int) tblproperties ('nyala.being.filled.by' = 'gone')");
    for (String sql :
        List.of(
            "select count(*) from unfilled",
            "insert into unfilled values (1)",
            "truncate table unfilled",
            "alter table unfilled rename to filled")) {
      assertThat(admin.error(sql)).as(sql).contains("still being created");
    }
    admin.run("drop table unfilled");
  }
}
