package io.nyala.inprocess.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The partition of rows without a value is named like its directory, whatever the column's type.
 */
final class DefaultPartitionTest {
  @Test
  void statementsNameThePartitionOfNull(@TempDir Path directory) throws Exception {
    try (LocalServer server = new LocalServer(directory, List.of("default"))) {
      LocalServer.Client client = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      String values = "(p='__HIVE_DEFAULT_PARTITION__', d='__HIVE_DEFAULT_PARTITION__')";
      for (String statement :
          List.of(
              "create table t (a int) partitioned by (p int, d date) stored as orc",
              "insert into t partition (p, d) values (1, null, null), (2, 5, '2020-01-01')",
              "describe formatted t partition " + values,
              "truncate table t partition " + values,
              "insert into t partition (p, d) values (3, null, '2020-01-02')")) {
        assertThat(client.ask(statement).error()).as(statement).isEmpty();
      }
      assertThat(client.ask("select a from t order by a").rows()).hasSize(2);
      String shown = "show partitions t partition (p='__HIVE_DEFAULT_PARTITION__')";
      assertThat(client.ask(shown).rows()).hasSize(2);
      assertThat(client.ask("select a from t where p = '__HIVE_DEFAULT_PARTITION__'").rows())
          .isEmpty();
      String drop = "alter table t drop partition (p='__HIVE_DEFAULT_PARTITION__')";
      assertThat(client.ask(drop).error()).isEmpty();
      assertThat(client.ask("show partitions t").rows()).hasSize(1);
    }
  }
}
