package io.nyala.inprocess.session;

import static io.nyala.server.takeover.MovingClient.assertSuccess;
import static io.nyala.server.takeover.MovingClient.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.session.takeover.HdfsSessionStorage;
import io.nyala.server.store.SharedStore;
import io.nyala.server.takeover.MovingClient;
import io.nyala.server.takeover.TestTakeover;
import io.nyala.server.takeover.TwoCoordinators;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.storage.CoordinatorStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Temporary tables, macros and prepared statements move with their session. Both coordinators have
 * the same name, as after a restart, so the cleanup of each works on the directories of the other.
 */
final class TemporaryObjectsTakeoverTest {
  @TempDir private Path directory;
  private final AtomicLong skippedNanos = new AtomicLong();
  private LocalServer firstServer;
  private LocalServer secondServer;
  private TwoCoordinators pair;
  private MovingClient client;

  @BeforeEach
  void start() throws Exception {
    firstServer = new LocalServer(directory, List.of("default"));
    secondServer =
        LocalServer.withSettings(
            directory, Map.of("hive.metastore.uris", firstServer.metastore().uri()));
    pair =
        new TwoCoordinators(
            (index, store) -> endpoint(index == 0 ? firstServer : secondServer, store));
    client = MovingClient.open(pair.first, TestAccessControl.ADMIN, Map.of());
  }

  private TestEndpoint endpoint(LocalServer server, SharedStore store) throws IOException {
    CoordinatorStorage storage = server.storage();
    return new TestEndpoint(
        server.driver(new TestAccessControl()),
        server.listing(),
        new OperationLimits(
            1 << 20, 256 << 10, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER),
        new TestTakeover(
            store,
            new HdfsSessionStorage(storage.catalog()),
            TestTakeover.CONFIG,
            TestEndpoint.identities(),
            () -> System.nanoTime() + skippedNanos.get(),
            session ->
                session
                    .temporaryTables()
                    .close()
                    .forEach(table -> storage.editors().catalogEditor().dropTable(table, true))));
  }

  @AfterEach
  void stop() throws Exception {
    pair.close();
    secondServer.close();
    firstServer.close();
  }

  /** Returns the directories of temporary tables, and the markers that protect them. */
  private List<String> leftovers() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("commits"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("(.*\\.keeps\\.)?[0-9a-f]{32}"))
          .toList();
    }
  }

  private static void cleanUp(LocalServer server) {
    server.storage().temporaryMetastore().removeUnusedDirectories();
  }

  @Test
  void tablesMacrosAndPreparedStatementsSurviveACrash() throws Exception {
    client.run(
        "create temporary table t (a int not null, b string default 'x') partitioned by (p"
            + " string)");
    client.run("insert into t partition (p='one') values (1, 'a'), (2, 'b')");
    client.run("alter table t rename to u");
    client.run("set hive.support.quoted.identifiers=standard");
    client.run("create temporary macro twice(x int) \"x\" * 2");
    client.run("reset");
    client.run("prepare q from select twice(a) from u where a > ?");
    pair.killFirst();
    cleanUp(secondServer);

    client.at(pair.second);
    assertThat(client.run("execute q using 1")).containsExactly("4");
    client.run("insert into u partition (p='two') (a) values (3)");
    assertThat(client.run("select concat(p, b) from u order by a"))
        .containsExactly("onea", "oneb", "twox");
    assertThat(
            client
                .execute("insert into u partition (p='two') values (null, 'n')")
                .getStatus()
                .getErrorMessage())
        .containsIgnoringCase("constraint");
    MovingClient other = MovingClient.open(pair.second, TestAccessControl.ADMIN, Map.of());
    assertThat(other.execute("select * from u").getStatus().getErrorMessage())
        .contains("not found");

    assertThat(leftovers()).hasSize(2);
    assertSuccess(client.close());
    assertThat(leftovers()).isEmpty();
  }

  @Test
  void aFormerOwnerKeepsNoStaleTableAndDeletesNoRows() throws Exception {
    client.run("create temporary table t as select 1 as a");
    client.run("create temporary table gone (a int)");
    assertThat(client.run("select a from t")).containsExactly("1");
    client.at(pair.second).run("insert into t values (2)");
    client.run("drop table gone");
    awaitThat(() -> pair.first.sessions.openSessions().isEmpty());
    cleanUp(firstServer);

    assertThat(client.at(pair.first).run("select a from t order by a")).containsExactly("1", "2");
    assertThat(client.run("show tables")).containsExactly("t");
    assertThat(leftovers()).hasSize(2);
  }

  @Test
  void theFilesOfAnAbandonedSessionAreRemoved() throws Exception {
    client.run("create temporary table t as select 1 as a");
    pair.killFirst();
    pair.second.takeover.sweepAbandonedSessions();
    cleanUp(secondServer);
    assertThat(leftovers()).hasSize(2);

    skippedNanos.set(Duration.ofHours(4).toNanos());
    pair.second.takeover.sweepAbandonedSessions();
    cleanUp(secondServer);
    assertThat(leftovers()).isEmpty();
  }
}
