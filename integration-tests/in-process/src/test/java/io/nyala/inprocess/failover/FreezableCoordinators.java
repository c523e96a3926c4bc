package io.nyala.inprocess.failover;

import static io.nyala.server.takeover.MovingClient.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.engine.testing.InMemoryRecords;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.PolicyServices;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.security.ranger.PrivilegeStore;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.session.Session;
import io.nyala.server.store.SharedStore;
import io.nyala.server.takeover.MovingClient;
import io.nyala.server.takeover.change.ChangeHousekeeping;
import io.nyala.server.takeover.change.ChangeTakeover;
import io.nyala.server.takeover.change.TakeoverTimeLimits;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.snapshot.UnfilledTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.thrift.TException;

/**
 * Two whole coordinators in this process, with one metastore, one file system, one policy admin and
 * one shared store. A test can freeze the first one in the middle of a statement. What the second
 * one finds then is what it would find after a crash; letting the first one go on afterwards shows
 * what a pause does.
 */
final class FreezableCoordinators implements AutoCloseable {
  private static final TakeoverTimeLimits TIMES =
      new TakeoverTimeLimits(Duration.ofSeconds(5), Duration.ofMillis(10), Duration.ofSeconds(5));

  final InMemoryRecords records = new InMemoryRecords();
  final MetastoreRelay relay = new MetastoreRelay();
  final Member first;
  final Member second;

  private final Path directory;
  private final PolicyServices policies;
  private final LocalServer.Client observer;
  private CompletableFuture<Boolean> thaw = CompletableFuture.completedFuture(true);

  /** One coordinator. */
  final class Member {
    final LocalServer server;
    final InMemoryRecords.Connection zooKeeper = records.connect();
    final TestEndpoint endpoint;
    final ChangeHousekeeping housekeeping;
    final AtomicInteger runningStatements = new AtomicInteger();

    Member(LocalServer server, String name) throws IOException {
      this.server = server;
      SharedStore store = new SharedStore(zooKeeper, new byte[32], name);
      PrivilegeStore privileges = policies.enforcement().privilegeStore();
      server.usePrivilegeStore(privileges);
      QueryDriver driver = server.driver(new TestAccessControl());
      this.endpoint =
          new TestEndpoint(
              driver,
              server.listing(),
              new OperationLimits(
                  1 << 20, 256 << 10, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER),
              store);
      ChangeTakeover changes =
          new ChangeTakeover(
              endpoint.operations,
              (session, queryId, text, listener) ->
                  new ObservedStatement(
                      driver.compile(session, queryId, text, listener),
                      runningStatements,
                      server::reach),
              server.storage().catalog(),
              server.storage().interruptedChanges(),
              privileges,
              store,
              TIMES);
      endpoint.operations.addTakeoverHandler(changes);
      this.housekeeping =
          new ChangeHousekeeping(
              server.storage().interruptedChanges(),
              server.storage()::recover,
              store,
              changes,
              endpoint.takeover::hasRecord);
      store.announceAsLive();
    }
  }

  FreezableCoordinators(Path directory, Path policyDirectory) throws Exception {
    this.policies = new PolicyServices(policyDirectory, List.of());
    this.directory = directory;
    LocalServer server =
        LocalServer.withSettings(
            directory,
            Map.of("hive.metastore.uris", relay.uri(), "nyala.metastore.retry.duration", "5000"));
    String metastoreUri = relay.connectTo(server);
    first = new Member(server, "local");
    second = new Member(server.startSecondServer(metastoreUri), "second");
    observer = second.server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  /**
   * Opens a session at the first coordinator. Returns true if the session is not shared, which
   * means that no other coordinator could take it over.
   */
  boolean opensUnsharedSession() throws TException {
    MovingClient other = MovingClient.open(first.endpoint, TestAccessControl.ADMIN, Map.of());
    boolean isShared = sessionAtFirst(other).canBeTakenOver();
    MovingClient.assertSuccess(other.close());
    return !isShared;
  }

  Session sessionAtFirst(MovingClient owner) {
    ByteBuffer guid = ByteBuffer.wrap(owner.session.getSessionId().getGuid());
    return first.endpoint.sessions.find(new UUID(guid.getLong(), guid.getLong())).orElseThrow();
  }

  /** Opens a session at the first coordinator, as an HTTP client does. */
  MovingClient openSession() throws Exception {
    return openSession(Map.of());
  }

  MovingClient openSession(Map<String, String> configuration) throws Exception {
    first.server.storage().catalog().catchUpWithChanges();
    MovingClient[] opened = new MovingClient[1];
    // Just after a reconnection, the coordinator does not share new sessions yet.
    awaitThat(() -> {
      opened[0] = MovingClient.open(first.endpoint, TestAccessControl.ADMIN, configuration);
      long sessionKey = ByteBuffer.wrap(opened[0].session.getSessionId().getGuid()).getLong();
      boolean isShared = second.endpoint.takeover.hasRecord(HexFormat.of().toHexDigits(sessionKey));
      if (!isShared) {
        MovingClient.assertSuccess(opened[0].close());
      }
      return isShared;
    });
    return opened[0];
  }

  /** Runs a statement at the second coordinator, and returns its rows. */
  String run(String sql) {
    second.server.storage().catalog().catchUpWithChanges();
    StatementOutcome outcome = observer.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    first.server.storage().catalog().catchUpWithChanges();
    return outcome.text();
  }

  /**
   * Makes the first coordinator stop at a point, and returns a future that completes when it does.
   *
   * @param point a fault point, or "before" or "after" followed by the name of a metastore call
   */
  CompletableFuture<Boolean> freezeAt(String point) {
    String[] words = point.split(" ", -1);
    if (words.length == 2) {
      return relay.inject(
          words[1],
          words[0].equals("before")
              ? MetastoreRelay.Fault.HANG_BEFORE
              : MetastoreRelay.Fault.HANG_AFTER);
    }
    CompletableFuture<Boolean> reached = new CompletableFuture<>();
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    thaw = end;
    first.server.atFaultPoint(
        point,
        () -> {
          reached.complete(true);
          end.join();
        });
    return reached;
  }

  /** Lets statements use a table that is still being created, as other engines do. */
  void ignoreUnfilledMark(String table) {
    second
        .server
        .storage()
        .editors()
        .tableEditor()
        .alterParameters(
            new TableName("default", table),
            "",
            Collections.singletonMap(UnfilledTable.PARAMETER, null));
  }

  static void await(CompletableFuture<Boolean> frozen) throws Exception {
    boolean unused = frozen.get(1, TimeUnit.MINUTES);
  }

  /**
   * Lets the first coordinator go on until its statement has ended, and reconnects it.
   *
   * @param deliversHeldCall whether the metastore gets the call that the coordinator had sent
   */
  void thaw(boolean deliversHeldCall) throws Exception {
    thaw.complete(true);
    relay.wake(deliversHeldCall);
    awaitThat(() -> first.runningStatements.get() == 0);
    reconnectFirst();
  }

  void reconnectFirst() {
    first.zooKeeper.restore();
    first.endpoint.store.announceAsLive();
  }

  /** Asserts that there is no lock, no open write and no staged file. */
  void assertNothingIsLeft() throws IOException {
    assertThat(run("show locks")).doesNotContain("ACQUIRED", "WAITING");
    assertThat(first.server.metastore().openWriters()).isZero();
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(Files::isRegularFile).map(Path::toString))
          .noneMatch(file -> file.contains("staging"))
          .noneMatch(file -> file.matches(".*[.](intent|commit|applied|rollback)"));
    }
  }

  @Override
  public void close() throws IOException {
    thaw.complete(true);
    relay.wake(false);
    for (Member member : List.of(second, first)) {
      member.housekeeping.close();
      member.endpoint.close();
      member.server.close();
    }
    relay.close();
    policies.close();
  }
}
