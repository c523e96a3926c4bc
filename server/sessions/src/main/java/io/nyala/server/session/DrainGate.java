package io.nyala.server.session;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Sends clients to other coordinators while this coordinator drains, that is, finishes its work
 * before it stops. The gate does so by refusing calls before they run. Calls that continue an open
 * operation are never refused. Thread-safe.
 */
public final class DrainGate {
  private final Set<UUID> redirectedSessions = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;
  private volatile Predicate<Session> hasOpenWork = session -> true;

  /** Returns whether calls are being refused. */
  public boolean isClosed() {
    return isClosed;
  }

  /**
   * Closes the gate, so that new sessions and statements are sent to other coordinators.
   *
   * @param hasOpenWork tells whether a session has a running statement or unfetched rows. Such a
   *     session stays on this coordinator, because moving it would restart its statements
   */
  public void close(Predicate<Session> hasOpenWork) {
    this.hasOpenWork = hasOpenWork;
    isClosed = true;
  }

  /**
   * Throws TRY_ANOTHER_COORDINATOR if the coordinator is draining. Call this method before
   * admitting a new session or a batch of rows that a client sends.
   */
  public void checkNewClient() {
    if (isClosed) {
      throw drainingError();
    }
  }

  /**
   * Throws TRY_ANOTHER_COORDINATOR if a statement should run on another coordinator.
   *
   * @param clientCanRetryElsewhere whether the client sends a refused statement to another
   *     coordinator
   */
  public void checkNewStatement(Session session, boolean clientCanRetryElsewhere) {
    if (isClosed
        && clientCanRetryElsewhere
        && session.sharing().filter(SessionSharing::isStoredCompletely).isPresent()
        && !hasOpenWork.test(session)) {
      redirectedSessions.add(session.id().guid());
      throw drainingError();
    }
  }

  /** Returns whether the client of a session has been sent to another coordinator. */
  public boolean hasRedirected(Session session) {
    return redirectedSessions.contains(session.id().guid());
  }

  private static NyalaException drainingError() {
    return new NyalaException(
        ErrorCode.TRY_ANOTHER_COORDINATOR,
        "This coordinator is draining and takes no new work, so the request has not run. Connect"
            + " to another coordinator, or try again after this coordinator has restarted.");
  }
}
