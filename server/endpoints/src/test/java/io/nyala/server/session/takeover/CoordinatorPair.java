package io.nyala.server.session.takeover;

import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.server.session.Session;
import io.nyala.server.takeover.InMemorySessionStorage;
import io.nyala.server.takeover.MovingClient;
import io.nyala.server.takeover.TestTakeover;
import io.nyala.server.takeover.TwoCoordinators;
import io.nyala.server.thrift.TestEndpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;

/** Two coordinators that share their markers, and whose monotonic clock a test can advance. */
final class CoordinatorPair implements AutoCloseable {
  final Set<String> markers = ConcurrentHashMap.newKeySet();
  final InMemorySessionStorage firstHdfs = new InMemorySessionStorage(markers);
  final InMemorySessionStorage secondHdfs = new InMemorySessionStorage(markers);
  final TwoCoordinators both;
  final TestEndpoint first;
  final TestEndpoint second;
  private final AtomicLong skippedNanos = new AtomicLong();

  private volatile @Nullable Long frozenNanos;

  CoordinatorPair() throws IOException {
    this(TestEndpoint.identities());
  }

  CoordinatorPair(IdentityResolver identitiesOfSecond) throws IOException {
    this(identitiesOfSecond, Duration.ZERO);
  }

  CoordinatorPair(IdentityResolver identitiesOfSecond, Duration outageWait) throws IOException {
    TakeoverConfig base = TestTakeover.CONFIG;
    TakeoverConfig config =
        new TakeoverConfig(
            true,
            base.reconnectTimeout(),
            base.retention(),
            base.budgetBytes(),
            base.leaseDuration(),
            outageWait);
    both =
        new TwoCoordinators(
            (index, store) ->
                new TestEndpoint(
                    new TestTakeover(
                        store,
                        index == 0 ? firstHdfs : secondHdfs,
                        config,
                        index == 0 ? TestEndpoint.identities() : identitiesOfSecond,
                        this::nanoTime,
                        session -> {})));
    first = both.first;
    second = both.second;
  }

  /** Opens a session of alice on the first coordinator. */
  MovingClient open() throws TException {
    return MovingClient.open(first, "alice", Map.of());
  }

  private long nanoTime() {
    Long frozen = frozenNanos;
    return (frozen == null ? System.nanoTime() : frozen) + skippedNanos.get();
  }

  /** Stops the clock, so that no lease has a gap on a busy machine. */
  void freezeClock() {
    frozenNanos = System.nanoTime();
  }

  void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
  }

  List<String> sessionRecords() {
    return both.records.namesBelow(SessionRecord.DIRECTORY);
  }

  static Session onlySession(TestEndpoint coordinator) {
    List<Session> sessions = coordinator.sessions.openSessions();
    if (sessions.size() != 1) {
      throw new AssertionError("The coordinator has " + sessions.size() + " sessions");
    }
    return sessions.get(0);
  }

  @Override
  public void close() {
    both.close();
  }
}
