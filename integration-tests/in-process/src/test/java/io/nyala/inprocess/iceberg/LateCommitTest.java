package io.nyala.inprocess.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A commit loses its lock while its call is on the way to the metastore. */
@Tag("ci")
final class LateCommitTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void isReportedUnlessTheMetastoreChecksCommits(boolean checks) throws Exception {
    Map<String, String> settings =
        Map.of("nyala.storage.iceberg.commit.conditional", Boolean.toString(checks));
    try (LocalServer server = LocalServer.withSettings(directory, List.of("default"), settings)) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      assertThat(admin.ask("create table t (id int) stored by iceberg").error()).isEmpty();
      // The check before the call confirms the lock for one second.
      Executor later = CompletableFuture.delayedExecutor(1_100, TimeUnit.MILLISECONDS);
      server
          .metastore()
          .beforeCall(
              "alter_table_with_environment_context",
              () -> CompletableFuture.runAsync(server.metastore()::expireLocks, later).join());

      String error = admin.ask("insert into t values (1)").error();

      if (checks) {
        assertThat(error).isEmpty();
      } else {
        assertThat(error).startsWith("OUTCOME_UNKNOWN").contains("can have replaced");
      }
      assertThat(admin.ask("select id from t").text()).isEqualTo("[[1]]");
    }
  }
}
