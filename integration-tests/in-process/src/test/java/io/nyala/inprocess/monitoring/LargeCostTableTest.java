package io.nyala.inprocess.monitoring;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.server.ledger.CostLedger;
import io.nyala.server.ledger.CostTable;
import io.nyala.server.ledger.LedgerConfig;
import io.nyala.server.store.HdfsSharedFiles;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.session.CancellationToken;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.apache.thrift.TException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads {@code sys.costs} when the ledger has more text than one scan may have. */
final class LargeCostTableTest {
  private static void charge(CoordinatorCosts costs, String user, long calls) {
    costs
        .startMeasuringStatement(
            user, StatementWorkload.inPersonalPool(user), new CancellationToken())
        .meter()
        .add(Cost.ofCalls(calls, 0));
  }

  @Test
  void onlyVisibleRowsAndUsedColumnsCountTowardTheLimit(@TempDir Path directory) throws TException {
    CoordinatorCosts costs = TestServices.costs(Clock.systemUTC());
    charge(costs, "ann", 7);
    for (int i = 0; i < 40; i++) {
      charge(costs, i + "x".repeat(1 << 19), 1); // long names stand in for many rows
    }
    LedgerConfig config =
        new LedgerConfig(directory.resolve("costs").toString(), Duration.ofMinutes(1), 3);
    try (HistoryServer server = new HistoryServer(directory)) {
      HdfsSharedFiles files =
          new HdfsSharedFiles(server.server.storage().hdfs(), config.directory());
      CostTable.addTo(
          server.server.storage().systemTables(),
          new CostLedger(config, costs, files, List::of),
          server.policies);
      server.policies.allow("auditor", "sys/costs");
      String twoLongColumns =
          "select user_name, namenode_calls from sys.costs where pool like '%ann%'";

      assertThat(server.rows("ann", twoLongColumns)).isEqualTo("[[ann, 7]]");
      assertThat(server.rows("bob", "select count(*) from sys.costs")).isEqualTo("[[0]]");
      assertThat(server.rows(ADMIN, "select count(*) from sys.costs")).isEqualTo("[[41]]");
      assertThat(
              server.rows(
                  "auditor", "select sum(namenode_calls) from sys.costs where category = 'user'"))
          .isEqualTo("[[47]]");
      assertThat(server.ask(ADMIN, twoLongColumns).error()).contains("exceed the limit");
      for (String days :
          List.of("day < date_sub(current_date, 9)", "day between '2025-01-01' and '2025-01-31'")) {
        assertThat(server.rows(ADMIN, twoLongColumns + " and " + days)).isEqualTo("[]");
      }
      assertThat(server.rows("ann", twoLongColumns + " and day >= date '2025-01-01'"))
          .isEqualTo("[[ann, 7]]");
    }
  }
}
