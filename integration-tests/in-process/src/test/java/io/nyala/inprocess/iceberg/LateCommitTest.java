package io.nyala.inprocess.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A commit loses its lock while its call is on the way to the metastore. */
@Tag("ci")
final class LateCommitTest {
  @TempDir private Path directory;

  @Test
  void succeedsAndTellsTheOperator() throws Exception {
    StringWriter log = new StringWriter();
    WriterAppender appender = WriterAppender.newBuilder().setName("late").setTarget(log).build();
    appender.start();
    Logger root = (Logger) LogManager.getRootLogger();
    root.addAppender(appender);
    try (LocalServer server = LocalServer.withLocks(directory)) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      assertThat(admin.ask("create table t (id int) stored by iceberg").error()).isEmpty();
      // The check before the call confirms the lock for one second.
      Executor later = CompletableFuture.delayedExecutor(1_100, TimeUnit.MILLISECONDS);
      server
          .metastore()
          .beforeCall(
              "alter_table_with_environment_context",
              () -> CompletableFuture.runAsync(server.metastore()::expireLocks, later).join());

      assertThat(admin.ask("insert into t values (1)").error()).isEmpty();

      assertThat(admin.ask("select id from t").text()).isEqualTo("[[1]]");
    } finally {
      root.removeAppender(appender);
    }
    assertThat(log.toString()).contains("A commit to default.t has lost its lock", "/00001-");
  }
}
