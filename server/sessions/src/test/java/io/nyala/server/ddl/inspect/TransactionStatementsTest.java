package io.nyala.server.ddl.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.parser.InspectionStatement.ShowLocks;
import io.nyala.planner.parser.SessionStatement.AbortTransactions;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.TestContext;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.BytesVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.hive.metastore.api.LockState;
import org.apache.hadoop.hive.metastore.api.LockType;
import org.apache.hadoop.hive.metastore.api.ShowLocksResponseElement;
import org.apache.hadoop.hive.metastore.api.TxnInfo;
import org.apache.hadoop.hive.metastore.api.TxnState;
import org.junit.jupiter.api.Test;

/** What users may see and do of the transactions of other users. */
final class TransactionStatementsTest {
  private static final String ADMIN = TestAccessControl.ADMIN;
  private static final int USER_OF_LOCK = 10;

  private final TestAccessControl policies = new TestAccessControl().allow("ann", "default/t");
  private final TestCatalog catalog =
      new TestCatalog().table("create table t (a int)").table("create table hidden (a int)");
  private final List<Long> aborted = new ArrayList<>();
  private final TransactionStatements statements =
      new TransactionStatements(() -> List.of(open(1, "ann"), open(2, "bob")), aborted::addAll);

  private static TxnInfo open(long id, String user) {
    TxnInfo info = new TxnInfo(id, TxnState.OPEN, user, "host");
    info.setStartedTime(5);
    info.setLastHeartbeatTime(6);
    return info;
  }

  private StatementContext as(String user) {
    return TestContext.of(user, policies, catalog);
  }

  private static List<String> column(CompiledStatement statement, int column) {
    List<String> cells = new ArrayList<>();
    statement.run(
        batch -> {
          BytesVector texts = (BytesVector) batch.column(column);
          for (int row = 0; row < batch.size(); row++) {
            cells.add(new String(texts.data(), texts.starts()[row], texts.lengths()[row], UTF_8));
          }
        },
        new CancellationToken());
    return cells;
  }

  private void abort(String user, Long... ids) {
    statements
        .compileAbort(as(user), new AbortTransactions(List.of(ids)))
        .run(batch -> {}, new CancellationToken());
  }

  @Test
  void onlyAdministratorsSeeTransactionsOfOthers() {
    assertThat(column(statements.compileShow(as("ann")), 0)).containsExactly("1");
    assertThat(column(statements.compileShow(as("eve")), 0)).isEmpty();
    assertThat(column(statements.compileShow(as(ADMIN)), 0)).containsExactly("1", "2");
  }

  @Test
  void onlyAdministratorsAbortTransactionsOfOthers() {
    assertThatThrownBy(() -> abort("ann", 1L, 2L)).hasMessageContaining("SERVICEADMIN");
    assertThatThrownBy(() -> abort("ann", 99L)).hasMessageContaining("SERVICEADMIN");
    assertThat(aborted).isEmpty();
    abort("ann", 1L);
    abort(ADMIN, 2L);
    assertThat(aborted).containsExactly(1L, 2L);
  }

  private static ShowLocksResponseElement lock(String table, String user) {
    var lock =
        new ShowLocksResponseElement(
            1, "default", LockState.ACQUIRED, LockType.EXCL_WRITE, 1, user, user + "-host");
    lock.setLockIdInternal(1);
    lock.setTablename(table);
    lock.setTxnid(7);
    lock.setAcquiredat(1);
    lock.setAgentInfo(user + "-query");
    return lock;
  }

  private CompiledStatement locks(String user) {
    return new ClusterActivityStatements(
            (database, table) -> List.of(lock("t", "ann"), lock("t", "bob"), lock("hidden", "ann")))
        .compileShowLocks(as(user), new ShowLocks(Optional.empty(), Optional.empty(), List.of()));
  }

  @Test
  void locksNameNeitherHiddenTablesNorOtherUsers() {
    assertThat(column(locks("ann"), USER_OF_LOCK)).containsExactly("ann", "NULL");
    assertThat(column(locks("ann"), USER_OF_LOCK + 1)).containsExactly("ann-host", "NULL");
    assertThat(column(locks("ann"), USER_OF_LOCK + 2)).containsExactly("ann-query", "NULL");
    assertThat(column(locks(ADMIN), USER_OF_LOCK)).containsExactly("ann", "bob", "ann");
  }
}
