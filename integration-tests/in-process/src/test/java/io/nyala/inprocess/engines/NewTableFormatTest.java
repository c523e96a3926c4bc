package io.nyala.inprocess.engines;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.engines.toy.ToyTables;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.TableName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A kind of table needs one package and one registration, and is never treated as plain. */
final class NewTableFormatTest {
  @Test
  void aRegisteredKindIsReadAndWrittenAndRefusesAllElse(@TempDir Path directory) throws Exception {
    try (SharedMetastoreLab lab = new SharedMetastoreLab(directory)) {
      ToyTables kind = new ToyTables();
      lab.server.addKind(kind);
      lab.run(
          "create table t (id int) stored as textfile",
          "insert into t values (1)",
          "create table plain (id int) stored as textfile",
          "insert into plain values (2)");
      lab.server.alter("t", Map.of("table_type", "toy"));
      LocalServer.Client ann =
          lab.server.client(
              "ann",
              new TestAccessControl()
                  .allow("ann", "default/t")
                  .rowFilter("ann", "default.t", "id > 7"));

      lab.run("insert into t values (7), (8)", "insert into t select id + 2 from t");

      assertThat(lab.rows("select id from t order by id")).isEqualTo("[[7], [8], [9], [10]]");
      assertThat(ann.ask("select id from t order by id").text()).isEqualTo("[[8], [9], [10]]");
      assertThat(
              lab.server
                  .client("bob", new TestAccessControl())
                  .ask("insert into t values (3)")
                  .error())
          .startsWith("ACCESS_DENIED");
      assertThat(kind.openedSinks).hasValueGreaterThanOrEqualTo(2);
      assertThat(kind.openedSources).hasValueGreaterThanOrEqualTo(5);
      List<Path> files = SharedMetastoreLab.filesBelow(directory.resolve("warehouse"));
      lab.assertRefused(
          "t",
          "",
          "select * from $ for system_version as of 1",
          "update $ set id = 2",
          "insert overwrite table $ values (2)",
          "load data inpath '" + lab.server.location("plain") + "' overwrite into table $",
          "delete from $",
          "truncate table $",
          "alter table $ concatenate",
          "alter table $ compact 'major'",
          "alter table $ convert to iceberg",
          "alter table $ add columns (c int)",
          "alter table $ set fileformat orc",
          "alter table $ set location '/elsewhere'",
          "alter table $ unset tblproperties ('table_type')",
          "alter table $ rename to other",
          "alter table $ set owner user other",
          "alter table $ add partition (p = 1)",
          "alter table $ drop partition (p = 1)",
          "alter table $ create branch b",
          "show partitions $",
          "drop table $",
          "msck repair table $",
          "analyze table $ compute statistics",
          "export table $ to '" + directory + "/export'");
      assertThat(SharedMetastoreLab.filesBelow(directory.resolve("warehouse"))).isEqualTo(files);

      lab.run("create table other.t (id int)");
      lab.server
          .storage()
          .editors()
          .tableEditor()
          .alterParameters(new TableName("other", "t"), "somebody", Map.of("table_type", "toy"));
      lab.assertRefused("other", "toy table other.t", "drop database $ cascade");
    }
  }
}
