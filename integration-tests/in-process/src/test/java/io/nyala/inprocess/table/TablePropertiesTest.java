package io.nyala.inprocess.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Properties of tables work or are refused by name. */
class TablePropertiesTest {
  private static final String TEXT =
      " row format serde 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe'"
          + " with serdeproperties (%s)";

  @TempDir Path directory;

  private static void run(LocalServer.Client client, String... statements) throws Exception {
    for (String statement : statements) {
      assertThat(client.ask(statement).error()).as(statement).isEmpty();
    }
  }

  @Test
  void whatCannotBeFollowedIsRefusedByName() throws Exception {
    try (LocalServer server = new LocalServer(directory, List.of("default"))) {
      LocalServer.Client client = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      run(client, "create table t (a int)", "create table e (a int) stored as textfile");
      String[][] refused = {
        {"create table n (a int) stored as orc tblproperties ('orc.encrypt'='k:a')", "orc.encrypt"},
        {"alter table t set tblproperties ('orc.mask'='nullify,a')", "orc.mask"},
        {"create table n like t tblproperties ('storage_handler'='x')", "storage_handler"},
        {"create table n (a int)" + TEXT.formatted("'timestamp.formats'='bb'"), "'bb'"},
        {"create table n (a int)" + TEXT.formatted("'serialization.encoding'='x y'"), "'x y'"},
        {
          "create table n (a int) tblproperties ('serialization.encoding'='UTF-16')"
              .replace("(a int)", "(a int) stored as textfile"),
          "UTF-16"
        },
        {"alter table e set serdeproperties ('serialization.encoding'='none')", "'none'"}
      };
      for (String[] one : refused) {
        assertThat(client.ask(one[0]).error()).as(one[0]).contains(one[1]);
      }
      assertThat(client.ask("show tables").rows().toString())
          .contains("t", "e")
          .doesNotContain("n");
      run(client, "alter table t set tblproperties ('owner of data'='ann')");
    }
  }

  /** As in Hive, where OVERWRITE is always allowed. */
  @Test
  void immutableTablesTakeRowsOnceOnly() throws Exception {
    try (LocalServer server = new LocalServer(directory, List.of("default"))) {
      LocalServer.Client client = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      run(
          client,
          "create table t (a int) tblproperties ('immutable'='true')",
          "insert into t values (1)",
          "create table p (a int) partitioned by (d int) tblproperties ('immutable'='true')",
          "insert into p partition (d=1) values (1)",
          "insert into p partition (d=2) values (1)");
      for (String refused :
          List.of(
              "insert into t values (2)",
              "insert into p partition (d=1) values (2)",
              "insert into p partition (d) values (2, 3)")) {
        assertThat(client.ask(refused).error())
            .as(refused)
            .contains("Inserting into a non-empty immutable table is not allowed");
      }
      run(client, "insert overwrite table t values (3)");
      assertThat(client.ask("select a from t").rows().toString()).contains("3");
    }
  }
}
