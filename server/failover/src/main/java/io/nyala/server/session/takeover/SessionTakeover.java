package io.nyala.server.session.takeover;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.planner.Planner;
import io.nyala.server.operation.OperationService;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.OperationHandleSigner;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.session.takeover.OwnershipLease.ReleaseRequest;
import io.nyala.server.store.MessageCipher;
import io.nyala.server.store.SharedStore;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenants;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores this coordinator's sessions as records in ZooKeeper, and performs takeovers: when a client
 * sends the handle of another coordinator's session, this coordinator continues the session from
 * its record. A session moves only after the caller has proved that it is the session's user.
 *
 * <p>One coordinator at a time owns a session. The owner's lease is the short time for which it may
 * serve calls without asking ZooKeeper. A release request asks the owner to give up a session.
 * Thread-safe.
 */
public final class SessionTakeover implements AutoCloseable {
  /** The last sentence of an error that refuses a call for a transient reason. */
  public static final String SEND_AGAIN_ADVICE = " The call has had no effect; send it again.";

  private static final Logger LOG = LoggerFactory.getLogger(SessionTakeover.class);
  private static final int RENEWALS_PER_LEASE = 5;
  private static final int BACKGROUND_THREADS = 4;
  private static final long MIN_SWEEP_SECONDS = 10;
  private static final long MAX_SWEEP_SECONDS = 300;

  private final TakeoverContext context;
  private final SessionRegistry registry;
  private final TakeoverLogin login;
  private final LongSupplier nanoTime;
  private final MessageCipher handleCipher;
  private final AbandonedSessionSweeper abandonedSessions;
  private final ConnectionBindings connectionBindings = new ConnectionBindings();
  private final Map<String, SharedSession> sessionsByKey = new ConcurrentHashMap<>();
  private final Set<SharedSession> sessionsNeedingMaintenance = ConcurrentHashMap.newKeySet();
  private final Set<ReleaseRequest> releaseRequestsInProgress = ConcurrentHashMap.newKeySet();
  private volatile BooleanSupplier isDraining = () -> false;

  /**
   * The thread that renews the lease. Renewal has its own thread, because other background work can
   * block on HDFS.
   */
  private final ScheduledExecutorService leaseThread =
      DaemonThreads.newScheduler("nyala-session-lease");

  private final ScheduledExecutorService backgroundThreads =
      Executors.newScheduledThreadPool(
          BACKGROUND_THREADS, DaemonThreads.numberedFactory("nyala-session-takeover-", 1));

  /**
   * The services of a coordinator that session takeover needs.
   *
   * @param nanoTime a monotonic clock
   */
  public record TakeoverServices(
      SharedStore store,
      SessionStorage storage,
      SessionRegistry sessions,
      OperationService operations,
      Planner planner,
      TakeoverLogin login,
      Tenants tenants,
      LongSupplier nanoTime) {}

  private SessionTakeover(TakeoverConfig config, TakeoverServices parts) {
    this.registry = parts.sessions();
    this.login = parts.login();
    this.nanoTime = parts.nanoTime();
    this.handleCipher = parts.store().cipher("operation handles");
    this.context =
        new TakeoverContext(
            config,
            parts.store(),
            parts.storage(),
            new SessionFences(parts.storage()),
            new OwnershipLease(
                parts.store(), config.leaseDuration(), nanoTime, this::onReleaseRequest),
            parts.operations().takeovers(),
            parts.planner(),
            new StateBudget(config.budgetBytes(), parts.tenants()),
            new CatchUpWait(config.outageWait().dividedBy(2), nanoTime));
    this.abandonedSessions =
        new AbandonedSessionSweeper(context, sessionsByKey::containsKey, nanoTime);
  }

  /** Lists this coordinator as live in ZooKeeper, and starts the background work. */
  public static SessionTakeover start(TakeoverConfig config, TakeoverServices parts) {
    SessionTakeover takeover = new SessionTakeover(config, parts);
    Duration interval = config.leaseDuration().dividedBy(RENEWALS_PER_LEASE);
    takeover.context.lease().renew();
    schedulePeriodically(takeover.leaseThread, interval, takeover.context.lease()::renew);
    schedulePeriodically(takeover.backgroundThreads, interval, takeover::runMaintenance);
    // Search for abandoned sessions about ten times within the time for which their records are
    // retained, so that a record is removed soon after it expires.
    long sweepSeconds =
        Math.max(
            MIN_SWEEP_SECONDS, Math.min(MAX_SWEEP_SECONDS, config.retention().toSeconds() / 10));
    schedulePeriodically(
        takeover.backgroundThreads,
        Duration.ofSeconds(sweepSeconds),
        takeover::sweepAbandonedSessions);
    return takeover;
  }

  private static void schedulePeriodically(
      ScheduledExecutorService threads, Duration pause, Runnable task) {
    var unused =
        threads.scheduleWithFixedDelay(
            () -> runAndLogFailure(task), pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Runs a background task, and logs its failure instead of throwing. The task is tried again
   * later.
   */
  private static void runAndLogFailure(Runnable task) {
    try {
      task.run();
    } catch (StoreUnavailableException | NyalaException e) {
      LOG.debug("Background work on shared sessions cannot finish and will be retried", e);
    } catch (RuntimeException e) {
      LOG.warn("Background work on shared sessions has failed and will be retried", e);
    }
  }

  /** Makes this coordinator refuse to take over sessions while the condition holds. */
  public void refuseTakeoversWhile(BooleanSupplier condition) {
    isDraining = condition;
  }

  /**
   * Stores a new session, so that it can be taken over. During a short outage of ZooKeeper, such as
   * a leader election, the session is stored afterwards. The session exists on this coordinator
   * only if takeovers are turned off, if the outage is long, or if HDFS fails too.
   */
  public void share(Session session) {
    if (!context.config().isEnabled()) {
      return;
    }
    SharedSession shared = newLocalCopy(session);
    if (context.lease().renewIfExpiredAndGetPeriod() != OwnershipLease.NO_PERIOD) {
      shared.createRecord();
    } else if (context.lease().outageDuration().compareTo(context.config().outageWait()) >= 0
        || !shared.tryToBeginOffline()) {
      return;
    }
    session.enableSharing(shared);
    sessionsByKey.put(session.id().sessionKey(), shared);
  }

  private SharedSession newLocalCopy(Session session) {
    return new SharedSession(
        session, handleSignerOf(session.id()), context, sessionsNeedingMaintenance::add);
  }

  private OperationHandleSigner handleSignerOf(HandleId sessionId) {
    return new OperationHandleSigner(handleCipher, sessionId);
  }

  /**
   * Makes sure that this coordinator may serve the session of a handle. Takes the session over from
   * another coordinator if necessary.
   *
   * @param callOrdinal the call's place in the session's order; a late call fails with CANCELED
   * @return empty if the handle is unknown, closed, forged or another user's
   * @throws NyalaException TAKEOVER_FAILED, TRY_ANOTHER_COORDINATOR, or any error with which a new
   *     session can be refused
   */
  public Optional<Session> claimSession(
      UUID guid, byte[] secret, UserIdentity caller, long callOrdinal) {
    return claim(
        guid, id -> id.guid().equals(guid) && id.secretMatches(secret), caller, callOrdinal);
  }

  /** Like {@link #claimSession}, for the handle of one of the session's operations. */
  public Optional<Session> claimSessionOfOperation(
      UUID guid, byte[] secret, UserIdentity caller, long callOrdinal) {
    return claim(
        guid, id -> handleSignerOf(id).verify(guid, secret).isPresent(), caller, callOrdinal);
  }

  /**
   * Returns whether this coordinator may serve the session without asking ZooKeeper. Never blocks.
   */
  public boolean canServeLocally(Session session) {
    return session.sharing().map(shared -> ((SharedSession) shared).canServeLocally()).orElse(true);
  }

  /**
   * Returns whether a call that was refused for a transient reason should run again here. Returns
   * false during a drain or a long outage of ZooKeeper.
   *
   * @param waited the time since the call was first refused
   */
  public boolean shouldRepeatCall(Duration waited) {
    Duration limit = context.config().outageWait();
    return !isDraining.getAsBoolean()
        && !registry.drainGate().isClosed()
        && waited.compareTo(limit) < 0
        && context.lease().outageDuration().compareTo(limit) < 0;
  }

  /** Returns whether this coordinator has given the session up without ending it. Never blocks. */
  public boolean hasReleased(Session session) {
    return session.sharing().orElse(null) instanceof SharedSession shared
        && (shared.needsOwnership() || (shared.isDiscarded() && !shared.hasDeletedRecord()));
  }

  private Optional<Session> claim(
      UUID guid, Predicate<HandleId> matchesHandle, UserIdentity caller, long callOrdinal) {
    String sessionKey = HandleId.sessionKeyOf(guid);
    while (true) {
      SharedSession held = sessionsByKey.get(sessionKey);
      SharedSession shared = held != null ? held : copyFromStore(sessionKey, matchesHandle, caller);
      if (shared == null
          || !matchesHandle.test(shared.session().id())
          || !shared.session().isOwnedBy(caller)) {
        return Optional.empty();
      }
      Session session = shared.session();
      try {
        if (shared.ensureOwnership(callOrdinal, () -> authorizeTakeover(session, caller))) {
          return Optional.of(session);
        }
      } catch (RuntimeException e) {
        sessionsNeedingMaintenance.add(shared);
        throw e;
      }
      if (!shared.isDiscarded()) {
        return Optional.empty();
      }
      removeIfDiscarded(shared);
    }
  }

  /**
   * Registers a local copy of a session that is stored in ZooKeeper. The session's state is
   * restored later. Returns null unless the record exists, the handle matches, and the caller is
   * the session's user.
   */
  private @Nullable SharedSession copyFromStore(
      String sessionKey, Predicate<HandleId> matchesHandle, UserIdentity caller) {
    if (!context.config().isEnabled()) {
      return null;
    }
    SessionRecord record;
    try {
      record =
          context
              .store()
              .read(SessionRecord.nameOf(sessionKey))
              .map(stored -> SessionCodec.decode(stored.content()))
              .orElse(null);
    } catch (StoreUnavailableException e) {
      throw TakeoverErrors.storeUnavailable();
    }
    if (record == null
        || !matchesHandle.test(record.id())
        || !Session.isOwner(record.user(), caller)) {
      return null;
    }
    try {
      return sessionsByKey.computeIfAbsent(
          sessionKey, key -> registry.adopt(record.id(), record.user(), this::newLocalCopy));
    } catch (NyalaException overLimit) {
      throw TakeoverErrors.sessionLimitReached(overLimit);
    }
  }

  private void authorizeTakeover(Session session, UserIdentity caller) {
    if (isDraining.getAsBoolean()) {
      throw TakeoverErrors.tryAgain("it is being drained");
    }
    UserIdentity user = login.logIn(session.id(), session.identity(), caller);
    session.renewIdentity(former -> user.withActiveRoles(former.activeRoles()));
  }

  /** Records the connection (of the binary Thrift transport) over which a session was last used. */
  public void bindToConnection(Session session, long connectionId) {
    session
        .sharing()
        .ifPresent(shared -> connectionBindings.bind((SharedSession) shared, connectionId));
  }

  /**
   * Records that a connection has ended. Starts the reconnect timeout of each stored session that
   * was last used over this connection.
   */
  public void connectionEnded(long connectionId) {
    connectionBindings.connectionEnded(connectionId, nanoTime.getAsLong());
  }

  /**
   * Closes a session permanently, so that no coordinator can continue it.
   *
   * @throws NyalaException TRY_ANOTHER_COORDINATOR if the session stays open
   */
  public void closeSession(Session session) {
    registry.close(session);
    session.sharing().ifPresent(shared -> removeIfDiscarded((SharedSession) shared));
  }

  /**
   * Removes the owner from a session's record, so that any coordinator can continue the session,
   * and closes the local copy. If a statement keeps running here, the copy is closed after that
   * statement ends. The temporary tables remain.
   *
   * @return false if the session cannot be taken over at present, and stays here
   */
  public boolean handOver(Session session) {
    if (!(session.sharing().orElse(null) instanceof SharedSession shared)) {
      return false;
    }
    try {
      if (!shared.handOver()) {
        return false;
      }
    } catch (StoreUnavailableException e) {
      LOG.info(
          "Cannot reach ZooKeeper to hand over session {}; its record may still name this"
              + " coordinator as the owner",
          session.id());
      return shared.needsOwnership();
    }
    runMaintenance(shared);
    return true;
  }

  /**
   * Returns whether a session still exists on any coordinator.
   *
   * @throws StoreUnavailableException if ZooKeeper does not answer
   */
  public boolean hasRecord(String sessionKey) {
    try {
      return sessionsByKey.containsKey(sessionKey)
          || context.store().read(SessionRecord.nameOf(sessionKey)).isPresent();
    } catch (NyalaException unreadable) {
      return true;
    }
  }

  private void onReleaseRequest(ReleaseRequest request) {
    SharedSession shared = sessionsByKey.get(request.sessionKey());
    if (shared != null) {
      shared.recordReleaseRequest(request);
    }
    if (!backgroundThreads.isShutdown() && releaseRequestsInProgress.add(request)) {
      backgroundThreads.execute(
          () -> {
            runAndLogFailure(() -> answerReleaseRequest(request, shared));
            releaseRequestsInProgress.remove(request);
          });
    }
  }

  private void answerReleaseRequest(ReleaseRequest request, @Nullable SharedSession shared) {
    if (shared == null || shared.prepareRequestedRelease(context.lease().callOrdinalOf(request))) {
      context.lease().acknowledge(request);
    }
  }

  /** Closes sessions whose client has not reconnected, and runs the sessions' deferred work. */
  void runMaintenance() {
    long limit = nanoTime.getAsLong() - context.config().reconnectTimeout().toNanos();
    for (SharedSession shared : connectionBindings.sessionsDisconnectedBefore(limit)) {
      if (!shared.needsOwnership()) {
        runAndLogFailure(() -> closeSession(shared.session()));
      }
    }
    List.copyOf(sessionsNeedingMaintenance).forEach(this::runMaintenance);
  }

  private void runMaintenance(SharedSession shared) {
    sessionsNeedingMaintenance.remove(shared);
    boolean[] isDone = {false};
    runAndLogFailure(() -> isDone[0] = shared.runMaintenance());
    removeIfDiscarded(shared);
    if (!isDone[0]) {
      sessionsNeedingMaintenance.add(shared);
    }
  }

  /** Unregisters the local copy of a session if the copy has been discarded. */
  private void removeIfDiscarded(SharedSession shared) {
    if (!shared.isDiscarded()) {
      return;
    }
    String sessionKey = shared.session().id().sessionKey();
    registry.close(shared.session());
    connectionBindings.unbind(shared);
    if (sessionsByKey.remove(sessionKey, shared) && shared.hasDeletedRecord()) {
      context.operations().notifySessionEnded(sessionKey);
    }
  }

  /**
   * Removes the ZooKeeper records and HDFS marker files of abandoned sessions. A background thread
   * also calls this method periodically.
   */
  public void sweepAbandonedSessions() {
    abandonedSessions.sweep();
  }

  /**
   * Stops the background work. The sessions' records stay in ZooKeeper, so that other coordinators
   * can continue the sessions.
   */
  @Override
  public void close() {
    runMaintenance();
    leaseThread.shutdownNow();
    backgroundThreads.shutdownNow();
  }
}
