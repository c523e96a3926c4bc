package io.nyala.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.statement.SessionMemory;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds all open sessions. Each lookup by handle checks the handle's secret and the session's
 * owner. Thread-safe.
 *
 * <p>A shared session has a record in ZooKeeper, from which another coordinator can continue the
 * session. A shared session stays open when its connection ends.
 */
public final class SessionRegistry {
  private static final Logger LOG = LoggerFactory.getLogger(SessionRegistry.class);

  /** The number of sessions that administrators may open beyond the limit on all sessions. */
  private static final int EXTRA_ADMINISTRATOR_SESSIONS = 16;

  private final SessionLimits limits;
  private final Clock clock;
  private final SecureRandom randomness = new SecureRandom();
  private final Consumer<Session> onClose;
  private final SessionMemory sessionMemory = SessionMemory.sizedFromHeap();
  private final DrainGate drainGate = new DrainGate();
  private volatile BiFunction<UserIdentity, String, Map<String, String>> defaults =
      (user, database) -> Map.of();
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Map<UUID, Session> sessions = new HashMap<>();

  @GuardedBy("lock")
  private final Map<String, Integer> sessionCountsByUser = new HashMap<>();

  /**
   * The sessions that each connection has opened. Sessions without a connection, such as HTTP
   * sessions, have a negative connection id and are left out.
   */
  @GuardedBy("lock")
  private final Map<Long, List<Session>> sessionsByConnection = new HashMap<>();

  /**
   * @param onClose ends the operations of a closed session; called once per session, without
   *     holding a lock
   */
  public SessionRegistry(SessionLimits limits, Clock clock, Consumer<Session> onClose) {
    this.limits = limits;
    this.clock = clock;
    this.onClose = onClose;
  }

  /** Gives new sessions the settings that a function returns for their user and database. */
  public void useDefaults(BiFunction<UserIdentity, String, Map<String, String>> settings) {
    defaults = settings;
  }

  /**
   * Opens a session.
   *
   * @throws NyalaException QUEUE_FULL if the user or the server has too many sessions
   */
  public Session open(UserIdentity identity, long connectionId) {
    Session session =
        new Session(HandleId.random(randomness), identity, connectionId, sessionMemory, clock);
    register(session);
    try {
      session.startWithDefaults(database -> defaults.apply(identity, database));
    } catch (RuntimeException e) {
      close(session);
      throw e;
    }
    LOG.info(
        "session {} opened by {} for {} from {}",
        session.id(),
        identity.realUser(),
        identity.user(),
        identity.clientAddress());
    return session;
  }

  /**
   * Registers a local copy of another coordinator's session. The copy has the session's handle and
   * user, but not yet its state. The session limits apply as in {@link #open}.
   *
   * @param sharing links the copy to the session's ZooKeeper record. Called before any other thread
   *     can see the copy
   */
  public <T extends SessionSharing> T adopt(
      HandleId id, UserIdentity identity, Function<Session, T> sharing) {
    Session session = new Session(id, identity, -1, sessionMemory, clock);
    session.settings().resetTo(defaults.apply(identity, session.currentDatabase()));
    T record = sharing.apply(session);
    session.enableSharing(record);
    register(session);
    return record;
  }

  private void register(Session session) {
    UserIdentity identity = session.identity();
    synchronized (lock) {
      int userSessionCount = sessionCountsByUser.getOrDefault(identity.user(), 0);
      if (userSessionCount >= limits.maxPerUser()) {
        throw new NyalaException(
            ErrorCode.QUEUE_FULL,
            "Cannot open a session: user "
                + identity.user()
                + " has "
                + userSessionCount
                + " open sessions, and the limit is "
                + limits.maxPerUser()
                + " ("
                + SessionLimits.MAX_PER_USER.name()
                + "). Close some sessions and try again.");
      }
      int reserve =
          limits.administrators().contains(identity.user()) ? EXTRA_ADMINISTRATOR_SESSIONS : 0;
      if (sessions.size() >= limits.maxTotal() + reserve) {
        throw new NyalaException(
            ErrorCode.QUEUE_FULL,
            "Cannot open a session: the server has "
                + sessions.size()
                + " open sessions and has reached its limit ("
                + SessionLimits.MAX_TOTAL.name()
                + "). Try again later.");
      }
      Session replaced = sessions.put(session.id().guid(), session);
      if (replaced != null) {
        removeFromIndexes(replaced);
      }
      sessionCountsByUser.merge(identity.user(), 1, Integer::sum);
      if (session.connectionId() >= 0) {
        sessionsByConnection
            .computeIfAbsent(session.connectionId(), id -> new ArrayList<>(1))
            .add(session);
      }
    }
  }

  @GuardedBy("lock")
  private void removeFromIndexes(Session session) {
    sessionCountsByUser.computeIfPresent(
        session.identity().user(), (user, count) -> count == 1 ? null : count - 1);
    sessionsByConnection.computeIfPresent(
        session.connectionId(),
        (id, opened) -> opened.remove(session) && opened.isEmpty() ? null : opened);
  }

  /** Returns the open sessions that a connection has opened. */
  public List<Session> sessionsOpenedBy(long connectionId) {
    synchronized (lock) {
      return List.copyOf(sessionsByConnection.getOrDefault(connectionId, List.of()));
    }
  }

  /**
   * Returns an open session. The caller must still verify the handle with {@link #requireSession}.
   */
  public Optional<Session> find(UUID guid) {
    synchronized (lock) {
      return Optional.ofNullable(sessions.get(guid));
    }
  }

  /**
   * Returns the session of a handle, and resets the session's idle timer.
   *
   * @throws NyalaException INVALID_HANDLE. The error is the same for unknown, closed, stolen and
   *     forged handles
   */
  public Session requireSession(UUID guid, byte[] secret, UserIdentity caller) {
    Session session;
    synchronized (lock) {
      session = sessions.get(guid);
    }
    if (session == null || !session.id().secretMatches(secret) || !session.isOwnedBy(caller)) {
      throw new NyalaException(ErrorCode.INVALID_HANDLE, "Invalid SessionHandle: " + guid);
    }
    session.markUsed();
    return session;
  }

  /**
   * Closes a session; does nothing if it is closed already.
   *
   * @throws NyalaException TRY_ANOTHER_COORDINATOR if the session stays open, because another
   *     coordinator may have taken it over
   */
  public void close(Session session) {
    session.sharing().ifPresent(SessionSharing::endSharing);
    synchronized (lock) {
      if (!sessions.remove(session.id().guid(), session)) {
        return;
      }
      removeFromIndexes(session);
      session.markClosed();
    }
    LOG.info("session {} of {} closed", session.id(), session.identity().user());
    onClose.accept(session);
  }

  /** Closes the sessions that a connection opened and left open, except shared ones. */
  public void closeConnectionSessions(long connectionId) {
    sessionsOpenedBy(connectionId).stream()
        .filter(session -> !session.canBeTakenOver())
        .forEach(this::close);
  }

  /** Closes the sessions that have been idle for too long; called periodically. */
  public void closeIdleSessions() {
    if (limits.idleTimeout().isZero()) {
      return;
    }
    for (Session session : openSessions()) {
      if (session.isIdleFor(limits.idleTimeout())) {
        LOG.info(
            "closing session {}, because it was idle for {}", session.id(), limits.idleTimeout());
        try {
          close(session);
        } catch (NyalaException e) {
          LOG.info("session {} was not closed: {}", session.id(), e.getMessage());
        }
      }
    }
  }

  /**
   * Returns the check that sends clients to other coordinators during a graceful shutdown (drain).
   */
  public DrainGate drainGate() {
    return drainGate;
  }

  /** Returns a copy of the list of open sessions. */
  public List<Session> openSessions() {
    synchronized (lock) {
      return new ArrayList<>(sessions.values());
    }
  }
}
