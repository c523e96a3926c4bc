package io.nyala.server.flight.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.operation.Operation;
import io.nyala.server.session.Session;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.function.ResourceKind;
import io.nyala.spi.security.UserIdentity;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the server keeps for one client: prepared statements and a {@link Session}. A session has
 * state if a new session with the same headers would differ from it, as after USE or SET. A session
 * without state may be closed at any idle moment, and the next call opens another. Thread-safe.
 */
final class ClientSession {
  private static final long NO_CONNECTION = -1;

  private final ProducerServices services;
  private final String id;
  private final PreparedStatements prepared;

  /** The latest value of each header that is an option, in the order of their changes. */
  @GuardedBy("this")
  private final Map<String, String> headerOptions = new LinkedHashMap<>();

  private volatile @Nullable OpenSession open;
  private volatile Instant lastUsedAt;
  private volatile boolean isClosed;

  /** Whether the session had state when it was closed, or when a header changed. */
  private volatile boolean hasLastingState;

  /** A session, and the database, settings and application that its headers have given it. */
  private record OpenSession(
      Session session,
      String database,
      Map<String, String> settings,
      @Nullable String application) {
    static OpenSession of(Session session) {
      return new OpenSession(
          session,
          session.currentDatabase(),
          session.settings().explicitSettings(),
          SessionOptions.application(session));
    }

    boolean hasState() {
      return !session.currentDatabase().equals(database)
          || !session.settings().explicitSettings().equals(settings)
          || !Objects.equals(SessionOptions.application(session), application)
          || !session.identity().hasAllRolesActive()
          || session.hasTemporaryTablesOrMacros()
          || !session.definitions().preparedStatements().isEmpty()
          || !session.temporaryFunctions().names().isEmpty()
          || Arrays.stream(ResourceKind.values())
              .anyMatch(kind -> !session.temporaryFunctions().resources(kind).isEmpty());
    }
  }

  ClientSession(ProducerServices services, String id, TextReservation memory) {
    this.services = services;
    this.id = id;
    this.prepared = new PreparedStatements(memory);
    this.lastUsedAt = services.clock().instant();
  }

  /** Returns the id in the client's cookie. */
  String id() {
    return id;
  }

  PreparedStatements prepared() {
    return prepared;
  }

  boolean hasState() {
    OpenSession current = open;
    return hasLastingState
        || (current != null && (current.session().isClosed() || current.hasState()));
  }

  /** Returns whether the registry has closed the session, which it does after its idle timeout. */
  boolean isExpired() {
    OpenSession current = open;
    return current != null && current.session().isClosed();
  }

  /** Returns whether nothing would be lost with this object. */
  boolean isEmpty() {
    return open == null && prepared.isEmpty();
  }

  Instant lastUsedAt() {
    OpenSession current = open;
    Instant byOperation = current == null ? Instant.MIN : current.session().lastUsedAt();
    return byOperation.isAfter(lastUsedAt) ? byOperation : lastUsedAt;
  }

  void markUsed() {
    lastUsedAt = services.clock().instant();
  }

  /** Returns the operations that are not closed yet. */
  List<Operation> operations() {
    OpenSession current = open;
    return current == null ? List.of() : services.operations().operationsOf(current.session());
  }

  /**
   * Returns the session, with the user's current groups. Opens the session if necessary.
   *
   * @param headers the options that came with the call. Each applies when its value changes
   */
  synchronized Session acquire(UserIdentity user, Map<String, String> headers) {
    OpenSession current = open;
    if (isClosed || isExpired()) {
      throw lostError();
    }
    if (current == null) {
      Map<String, String> options = new LinkedHashMap<>(headerOptions);
      headers.forEach((name, value) -> putLastIfChanged(options, name, value));
      current = OpenSession.of(openSession(user, options));
      open = current;
      headerOptions.clear();
      headerOptions.putAll(options);
    } else {
      Session session = current.session();
      services
          .sessions()
          .requireSession(session.id().guid(), session.id().secretBytes(), user)
          .renewIdentity(services.identities()::withCurrentGroups);
      if (user.loggedInByToken()) {
        session.renewIdentity(UserIdentity::asTokenLogin);
      }
      if (!headerOptions.entrySet().containsAll(headers.entrySet())) {
        applyChangedHeaders(session, headers);
      }
    }
    return current.session();
  }

  /**
   * Makes a session without state equal to a new one with these headers, because idle time could
   * have replaced it by one. In a session with state, the headers act like USE and SET.
   */
  @GuardedBy("this")
  private void applyChangedHeaders(Session session, Map<String, String> headers) {
    hasLastingState = hasState();
    try {
      headers.forEach(
          (name, value) -> {
            if (!value.equals(headerOptions.get(name))) {
              SessionOptions.apply(services, session, name, value);
              putLastIfChanged(headerOptions, name, value);
              if (!hasLastingState && SessionOptions.namesDatabase(name, value)) {
                startInCurrentDatabase(session, headerOptions);
              }
            }
          });
    } finally {
      open = OpenSession.of(session);
    }
  }

  private static void putLastIfChanged(Map<String, String> options, String name, String value) {
    if (!value.equals(options.get(name))) {
      options.remove(name);
      options.put(name, value);
    }
  }

  private Session openSession(UserIdentity user, Map<String, String> options) {
    services.sessions().drainGate().checkNewClient();
    Session session = services.sessions().open(user, NO_CONNECTION);
    try {
      services.loginAudit().recordAcceptedLogin(user, session.sessionId());
      SessionOptions.resetApplication(session);
      options.forEach(
          (name, value) -> {
            if (SessionOptions.namesDatabase(name, value)) {
              SessionOptions.apply(services, session, name, value);
            }
          });
      startInCurrentDatabase(session, options);
      return session;
    } catch (RuntimeException e) {
      services.sessions().close(session);
      throw e;
    }
  }

  /** Replaces all settings by the defaults of the current database, and then applies options. */
  private void startInCurrentDatabase(Session session, Map<String, String> options) {
    SessionSettings settings = session.settings();
    session.startInDatabase(session.currentDatabase());
    settings.reset(List.of());
    // Data frames and Flight's drivers take a label as it is, so "t.id" would not be found as "id".
    settings.set(SessionSetting.UNIQUE_COLUMN_NAMES.key(), "false");
    settings.resetTo(settings.explicitSettings());
    options.forEach(
        (name, value) -> {
          if (!SessionOptions.namesDatabase(name, value)) {
            SessionOptions.apply(services, session, name, value);
          }
        });
  }

  /** Closes a session that has no state and no operation, unless it was used after {@code time}. */
  synchronized void releaseIfUnusedSince(Instant time) {
    OpenSession current = open;
    if (current != null && !lastUsedAt().isAfter(time) && !hasState() && operations().isEmpty()) {
      open = null;
      services.sessions().close(current.session());
    }
  }

  /** Ends the client's statements, and drops its temporary tables. Idempotent. */
  synchronized void close() {
    OpenSession current = open;
    hasLastingState = hasState();
    isClosed = true;
    prepared.close();
    if (current != null) {
      open = null;
      services.sessions().close(current.session());
    }
  }

  static NyalaException lostError() {
    return new NyalaException(
        ErrorCode.INVALID_HANDLE,
        "The session has ended, with its current database, settings and temporary tables: its connection broke, it was idle for too long, or the coordinator has changed. The request has not run. Connect again, and repeat USE and SET.");
  }
}
