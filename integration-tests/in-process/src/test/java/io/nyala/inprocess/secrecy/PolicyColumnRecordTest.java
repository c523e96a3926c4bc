package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.metastore.TableLock;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PolicyColumnRecordTest {
  @Test
  void recordOfPolicyColumnsUndoesNoOtherChange(@TempDir Path directory) throws Exception {
    try (LocalServer server = LocalServer.withLocks(directory)) {
      assertThat(
              server
                  .client(TestAccessControl.ADMIN, new TestAccessControl())
                  .ask("create external table t (a int)")
                  .error())
          .isEmpty();
      TableName name = new TableName("default", "t");
      var storage = server.storage();
      var locks = storage.commits().locks();
      var seen = storage.catalog().metastore().table(name).orElseThrow();
      Runnable record = () -> storage.editors().tableEditor().recordPolicyColumns(seen, locks);
      var stored = server.metastore().table("default", name.table());
      stored.putToParameters("transient_lastDdlTime", "1");

      long lock =
          locks.acquire(
              Map.of(name, TableLock.EXCLUSIVE), "writer", new CancellationToken(), 1_000);
      assertThatThrownBy(record::run).hasMessageContaining("lock");
      locks.release(lock);
      server
          .metastore()
          .beforeCall(
              "alter_table_with_environment_context",
              () -> stored.putToParameters("transient_lastDdlTime", "2"));
      assertThatThrownBy(record::run).isInstanceOf(NyalaException.class);
      record.run();

      assertThat(server.metastore().table("default", name.table()).getParameters())
          .containsEntry("transient_lastDdlTime", "2")
          .containsEntry("nyala.policy.columns", "a");
    }
  }
}
