package io.nyala.server.ddl.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.parser.InspectionStatement.ShowLocks;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.TestContext;
import io.nyala.spi.session.CancellationToken;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.hive.metastore.api.LockState;
import org.apache.hadoop.hive.metastore.api.LockType;
import org.apache.hadoop.hive.metastore.api.ShowLocksResponseElement;
import org.junit.jupiter.api.Test;

/** A table of customers is locked, and one of its partitions. */
class ClusterActivityStatementsTest {
  private final TestAccessControl policies = new TestAccessControl();
  private final TestCatalog catalog =
      new TestCatalog().table("create table p (a int) partitioned by (customer string)");

  private static ShowLocksResponseElement lock(Optional<String> partition) {
    var lock =
        new ShowLocksResponseElement(
            1, "default", LockState.ACQUIRED, LockType.EXCLUSIVE, 1, "ann", "host");
    lock.setTablename("p");
    partition.ifPresent(lock::setPartname);
    return lock;
  }

  private long listed() {
    StatementContext context = TestContext.of("ann", policies, catalog);
    AtomicLong rows = new AtomicLong();
    new ClusterActivityStatements(
            (database, table) -> List.of(lock(Optional.empty()), lock(Optional.of("customer=x"))))
        .compileShowLocks(context, new ShowLocks(Optional.empty(), Optional.empty(), List.of()))
        .run(batch -> rows.addAndGet(batch.size()), new CancellationToken());
    return rows.get();
  }

  @Test
  void locksDoNotNamePartitionsThatAFilterHides() {
    policies.allow("ann", "default/p");
    assertThat(listed()).isEqualTo(2);
    policies.rowFilter("ann", "default.p", "a = 1");
    assertThat(listed()).isEqualTo(1);
  }
}
