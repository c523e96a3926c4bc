package io.nyala.inprocess.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An overwrite that changes a partition's format, as a second coordinator sees it. */
final class FormatChangeTest {
  private static final String QUERY = "select id, s from t";

  @Test
  void readersNeverMixFilesAndFormat(@TempDir Path directory) throws Exception {
    try (MetastoreRelay relay = new MetastoreRelay();
        LocalServer first =
            LocalServer.withSettings(directory, Map.of("hive.metastore.uris", relay.uri()));
        LocalServer second = first.startSecondServer(relay.connectTo(first))) {
      LocalServer.Client writer = first.client(TestAccessControl.ADMIN, new TestAccessControl());
      LocalServer.Client reader = second.client(TestAccessControl.ADMIN, new TestAccessControl());
      for (String statement :
          List.of(
              "create table t (id int, s string) partitioned by (p int) row format delimited fields terminated by '#'",
              "insert into t values (1, 'a', 1)",
              "alter table t set serdeproperties ('field.delim' = ',')")) {
        assertThat(writer.ask(statement).error()).isEmpty();
      }
      assertThat(reader.ask(QUERY).text()).isEqualTo("[[1, a]]");
      List<String> seen = new ArrayList<>();
      for (String point : List.of("before-moves", "before-metastore", "before-applied")) {
        first.atFaultPoint("storage.commit." + point, () -> seen.add(reader.ask(QUERY).toString()));
      }
      assertThat(writer.ask("insert overwrite table t values (7, 'x', 1)").error()).isEmpty();
      assertThat(seen)
          .hasSize(3)
          .allMatch(outcome -> outcome.contains("[[1, a]]") || outcome.contains("STALE_SNAPSHOT"));
      assertThat(reader.ask(QUERY).text()).isEqualTo("[[7, x]]");

      // This time, the reader still has the partition's old format in its cache.
      assertThat(writer.ask("alter table t set serdeproperties ('field.delim' = '|')").error())
          .isEmpty();
      assertThat(reader.ask(QUERY).text()).isEqualTo("[[7, x]]");
      assertThat(writer.ask("insert overwrite table t values (8, 'y', 1)").error()).isEmpty();
      assertThat(reader.ask(QUERY).text()).isIn("[[7, x]]", "[[8, y]]");
    }
  }
}
