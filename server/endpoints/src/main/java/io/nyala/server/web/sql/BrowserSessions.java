package io.nyala.server.web.sql;

import io.nyala.server.operation.Operation;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import io.nyala.server.web.WebException;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sessions that tabs have opened. The registry of all sessions applies the limits, the idle
 * timeout and the check of the owner. A tab does not report that it is closed, so this class also
 * ends what tabs leave behind. Thread-safe.
 */
final class BrowserSessions {
  /** Keeps closed tabs from using up the sessions that the user's other clients need. */
  static final int MAX_PER_USER = 16;

  /** The application's name in the query history and in the rules of pools. */
  private static final String APPLICATION = "Nyala web";

  /** Gives a tab the time to read the outcome of its last statement during a drain. */
  private static final Duration DRAIN_GRACE = Duration.ofSeconds(5);

  private static final long NO_CONNECTION = -1;
  private static final Logger LOG = LoggerFactory.getLogger(BrowserSessions.class);

  private final SqlServices services;
  private final Map<Session, BrowserSession> open = new ConcurrentHashMap<>();

  BrowserSessions(SqlServices services) {
    this.services = services;
  }

  Session open(UserIdentity user, String database) {
    services.sessions().drainGate().checkNewClient();
    Session session = services.sessions().open(user, NO_CONNECTION);
    try {
      services.loginAudit().recordAcceptedLogin(user, session.sessionId());
      session.clientInfo().put("ApplicationName", APPLICATION);
      services
          .operations()
          .prepareSession(
              session, () -> services.metadata().requireUsableDatabase(session, database));
      session.startInDatabase(database);
    } catch (RuntimeException e) {
      services.sessions().close(session);
      throw e;
    }
    closeLeastRecentlyUsed(user);
    open.put(session, new BrowserSession(services, session));
    return session;
  }

  private void closeLeastRecentlyUsed(UserIdentity user) {
    List<BrowserSession> own =
        open.values().stream()
            .filter(tab -> !tab.session().isClosed())
            .filter(tab -> tab.session().identity().user().equals(user.user()))
            .toList();
    if (own.size() >= MAX_PER_USER) {
      own.stream()
          .filter(tab -> !tab.isBusy())
          .min(Comparator.comparing(tab -> tab.session().lastUsedAt()))
          .ifPresent(this::close);
    }
  }

  /** Returns a session with the current groups of its user; empty unless the caller owns it. */
  Optional<BrowserSession> find(String handle, UserIdentity caller) {
    HandleId id = HandleText.parse(handle);
    Session session;
    try {
      session = services.sessions().requireSession(id.guid(), id.secretBytes(), caller);
    } catch (NyalaException e) {
      return Optional.empty();
    }
    session.renewIdentity(services.identities()::withCurrentGroups);
    return Optional.ofNullable(open.get(session));
  }

  /**
   * @throws WebException with status 410, the same for closed, forged and foreign handles
   */
  BrowserSession require(String handle, UserIdentity caller) {
    return find(handle, caller)
        .orElseThrow(
            () ->
                WebException.gone(
                    "The session has ended, with its settings and temporary tables."));
  }

  /** Returns the download that waits under an operation's handle. */
  CsvDownload beginDownload(String handle, UserIdentity caller) {
    HandleId id = HandleText.parse(handle);
    Operation operation =
        services.operations().requireOperation(id.guid(), id.secretBytes(), caller);
    BrowserSession tab = open.get(operation.session());
    for (BrowserWork work : tab == null ? List.<BrowserWork>of() : tab.work()) {
      if (work instanceof CsvDownload download && download.tryBegin(operation)) {
        return download;
      }
    }
    throw WebException.gone("This download is over. Start it again on the page SQL.");
  }

  void close(BrowserSession tab) {
    services.sessions().close(tab.session());
    open.remove(tab.session());
  }

  void closeAllOf(UserIdentity user) {
    open.values().stream().filter(tab -> tab.session().isOwnedBy(user)).forEach(this::close);
  }

  /** Ends the work of silent tabs. During a drain, also closes the sessions that do nothing. */
  void closeAbandoned() {
    Instant now = services.clock().instant();
    boolean isDraining = services.sessions().drainGate().isClosed();
    for (BrowserSession tab : open.values()) {
      try {
        tab.work().forEach(work -> work.closeIfAbandoned(now));
        if (tab.session().isClosed()
            || (isDraining && !tab.isBusy() && tab.session().isIdleFor(DRAIN_GRACE))) {
          close(tab);
        }
      } catch (RuntimeException e) { // an uncaught failure would cancel the periodic runs
        LOG.warn("Cannot check the session {} of a browser", tab.session().id(), e);
      }
    }
  }
}
