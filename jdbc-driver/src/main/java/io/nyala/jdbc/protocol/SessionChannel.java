package io.nyala.jdbc.protocol;

import java.net.SocketException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.thrift.TException;
import org.apache.thrift.transport.TTransportException;

/**
 * Sends the calls of one session, one at a time, over a link (an authenticated connection to one
 * coordinator). The channel fails over to another coordinator if the current one fails, stops
 * responding or asks the client to use another one. The new coordinator takes the session over,
 * that is, restores the session's state, when it receives the repeated call.
 *
 * <p>A call is repeated only if the server declared, when the session was opened, that it
 * recognizes repeated calls. Otherwise a lost connection ends the session. Thread-safe.
 */
@SuppressWarnings("PatternMatchingInstanceof") // the driver supports Java 11
final class SessionChannel {
  /**
   * A Thrift call. If the reply has an error status, the call must throw that status as an
   * SQLException, so that the channel can see whether the server asks for another coordinator. The
   * call may run several times, each time on a different link.
   */
  @FunctionalInterface
  interface Call<T> {
    T run(ServerLink link) throws TException, SQLException;
  }

  /** Whether a call may be sent again if its reply was lost. */
  enum RepeatPolicy {
    /** The call may be sent again: it changes nothing, or the server recognizes the repeat. */
    SAFE,
    /**
     * The call is not sent again, and fails with a {@link ReplyLostException}. The next call of the
     * session then fails over to another coordinator.
     */
    NEVER
  }

  /** Thrown if the reply to a call was lost, but the session can continue. */
  static final class ReplyLostException extends SQLException {
    private static final long serialVersionUID = 1L;

    ReplyLostException(String message, Throwable cause) {
      super(message, "08S01", cause);
    }
  }

  /**
   * How long {@code callUrgently} waits for the running call before it uses a second connection.
   */
  private static final long URGENT_LOCK_WAIT_MILLIS = 100;

  private final ReentrantLock callLock = new ReentrantLock(true);
  private final ConnectionOptions options;
  private final boolean canFailOver;
  private final int failoverMillis;

  private List<ConnectionOptions> servers; // guarded by callLock

  /**
   * Whether a call has succeeded on the current link, which proves that its server has the session.
   */
  private boolean isLinkConfirmed = true; // guarded by callLock

  /** The server of the latest link. */
  private ConnectionOptions lastServer; // guarded by callLock

  /** The link that calls are sent over; null between the loss of a link and the next login. */
  private volatile ServerLink currentLink;

  /** The ordinal of the latest attempt to make a call. OpenSession counts as the first call. */
  private long callOrdinal = 1; // guarded by callLock

  private volatile int timeoutMillis;
  private volatile boolean closed;

  SessionChannel(
      ConnectionOptions options,
      List<ConnectionOptions> servers,
      ServerLink currentLink,
      boolean canFailOver)
      throws SQLException {
    this.options = options;
    this.servers = servers;
    this.currentLink = currentLink;
    this.lastServer = currentLink.serverOptions;
    this.canFailOver = canFailOver;
    this.failoverMillis = options.failoverTimeoutMillis();
    this.timeoutMillis = options.socketTimeoutMillis();
  }

  boolean canFailOver() {
    return canFailOver;
  }

  boolean isOpen() {
    return !closed;
  }

  <T> T call(RepeatPolicy repeat, Call<T> call) throws SQLException {
    return call(repeat, () -> false, call);
  }

  /**
   * Makes a call, with failover if the session allows it.
   *
   * @param shouldStopWaiting returns true if the caller no longer wants to wait until a coordinator
   *     is available, for example after a cancel. In that case each coordinator is tried only once.
   *     If none answers, the call fails but the session stays open
   */
  <T> T call(RepeatPolicy repeat, BooleanSupplier shouldStopWaiting, Call<T> call)
      throws SQLException {
    callLock.lock();
    try {
      return canFailOver ? callWithFailover(repeat, shouldStopWaiting, call) : callOnce(call);
    } finally {
      callLock.unlock();
    }
  }

  private <T> T callOnce(Call<T> call) throws SQLException {
    try {
      return call.run(currentLink);
    } catch (TException | RuntimeException e) {
      // After a failed or partly read reply, the position in the stream is unknown.
      abort();
      throw connectionError(e);
    }
  }

  private <T> T callWithFailover(
      RepeatPolicy repeat, BooleanSupplier shouldStopWaiting, Call<T> call) throws SQLException {
    ServerSearch search = null;
    boolean wasReplyLost = false;
    while (true) {
      ServerLink current = currentLink;
      if (current == null) {
        search = search == null ? newSearch("the connection was lost earlier") : search;
        current = reconnect(search, shouldStopWaiting, wasReplyLost);
      }
      try {
        current.setCallOrdinal(++callOrdinal);
        T result = current.runWithLivenessWatch(call);
        isLinkConfirmed = true;
        return result;
      } catch (SQLException e) {
        // A server of an older version cannot take sessions over and reports an unknown handle. The
        // next server may support the takeover, so the search continues.
        boolean isSessionUnknown = !isLinkConfirmed && ServerErrors.isUnknownHandle(e);
        if (!ServerErrors.asksForOtherCoordinator(e) && !isSessionUnknown) {
          throw wasReplyLost && ServerErrors.isOverload(e) ? overloadAfterLostReplyError(e) : e;
        }
        search = search == null ? newSearch(e.getMessage()) : search;
        search.recordErrorReply(current.serverOptions, e);
        // If the session is unknown, it has probably expired. The search then does not wait for
        // unreachable servers.
        shouldStopWaiting = isSessionUnknown ? () -> true : shouldStopWaiting;
        if (search.areAllServersExcluded()) {
          throw wasReplyLost ? failoverError(search, true) : e;
        }
      } catch (TException | RuntimeException e) {
        if (closed || !isConnectionLoss(e)) {
          abort();
          throw connectionError(e);
        }
        if (repeat == RepeatPolicy.NEVER) {
          discardLink(current);
          throw new ReplyLostException(
              "The connection to the server is lost: " + current.describeFailure(e), e);
        }
        wasReplyLost = true;
        search = search == null ? newSearch("") : search;
        search.recordFailure(current.serverOptions, current.describeFailure(e));
      }
      discardLink(current);
    }
  }

  private ServerSearch newSearch(String reason) {
    ServerSearch search = new ServerSearch(options, servers, failoverMillis);
    search.recordFailure(lastServer, lastServer.address() + ": " + reason);
    return search;
  }

  private ServerLink reconnect(
      ServerSearch search, BooleanSupplier shouldStopWaiting, boolean wasReplyLost)
      throws SQLException {
    ServerLink opened =
        closed
            ? null
            : search.connectToNextServer(() -> closed || shouldStopWaiting.getAsBoolean());
    servers = search.servers();
    if (opened == null) {
      if (closed) {
        throw new SQLException("The connection is closed", "08003");
      }
      if (!shouldStopWaiting.getAsBoolean()) {
        closed = true;
      }
      throw failoverError(search, wasReplyLost);
    }
    isLinkConfirmed = false;
    lastServer = opened.serverOptions;
    currentLink = opened;
    try {
      opened.transport.setTimeout(timeoutMillis);
    } catch (SocketException e) {
      opened.abort();
    }
    if (closed) {
      opened.abort();
    }
    return opened;
  }

  private void discardLink(ServerLink failed) {
    currentLink = null;
    failed.abort();
  }

  /**
   * Returns whether a failure justifies a failover. Two kinds of failure do not justify one: the
   * expiry of a timeout that the user has configured, and an HTTP refusal that any other server
   * would give too.
   */
  private static boolean isConnectionLoss(Exception failure) {
    return failure instanceof TTransportException
        && !isTimeout(failure)
        && !HttpMessageTransport.isRefusal(failure);
  }

  private static boolean isTimeout(Exception failure) {
    return failure instanceof TTransportException
        && ((TTransportException) failure).getType() == TTransportException.TIMED_OUT;
  }

  private static SQLException connectionError(Exception failure) {
    String message;
    if (isTimeout(failure)) {
      message =
          "The server did not answer in time, so the driver closed the connection. Connect"
              + " again. If a statement that changes data was running, check whether it took effect"
              + " before you repeat it. If this happens often, increase the connection property"
              + " socketTimeout";
    } else if (failure instanceof TTransportException) {
      message = "The connection to the server is lost: " + failure.getMessage();
    } else {
      message = "The server's answer cannot be read: " + failure.getMessage();
    }
    return new SQLException(message, "08S01", failure);
  }

  /**
   * Creates the error for a call that was repeated after a lost reply, and was then refused by an
   * overloaded coordinator. The coordinator's own error would suggest that the statement had no
   * effect, although the first attempt may have run.
   */
  private static SQLException overloadAfterLostReplyError(SQLException refusal) {
    return new SQLException(
        "The reply to a call was lost, and the next coordinator is too busy to say whether the call"
            + " took effect. If it was a statement that changes data, check whether it took"
            + " effect before you repeat"
            + " it. The coordinator answered: "
            + refusal.getMessage(),
        "08S01",
        refusal);
  }

  private static SQLException failoverError(ServerSearch search, boolean wasReplyLost) {
    return new SQLException(
        "The connection to the coordinator is lost, and no coordinator took the session over ("
            + search.describeFailures()
            + "). Connect again. "
            + (wasReplyLost ? "The last call may have reached the coordinator. " : "")
            + "If a statement that changes data was running, check whether it took effect before"
            + " you repeat it",
        "08S01",
        search.lastError());
  }

  /**
   * Makes a call, such as a cancel, that must not wait for a running call to finish. If a call is
   * running, a second connection to the same server is used.
   *
   * <p>If that server is lost, this method returns without having made the urgent call, and the
   * running call fails over to another server. The caller must then send the urgent call to the new
   * server before the running call is repeated on that server.
   */
  void callUrgently(Call<?> call) throws SQLException {
    if (!tryLock()) {
      callOnSecondConnection(call);
      return;
    }
    try {
      call(RepeatPolicy.SAFE, () -> true, call);
    } finally {
      callLock.unlock();
    }
  }

  /** Makes a call over a second connection, as {@link #callUrgently} describes. */
  void callOnSecondConnection(Call<?> call) throws SQLException {
    ServerLink main = currentLink;
    if (main == null) {
      return;
    }
    ServerLink secondLink = null;
    try {
      ServerSearch.requireResponsive(main.serverOptions);
      secondLink = ServerLink.open(main.serverOptions);
      secondLink.transport.routeToSameServerAs(main.transport);
      secondLink.runWithLivenessWatch(call);
    } catch (SQLException e) {
      if (!canFailOver
          || !(ServerErrors.isUnreachable(e) || ServerErrors.asksForOtherCoordinator(e))) {
        throw e;
      }
      main.abort();
    } catch (TException | RuntimeException e) {
      if (!canFailOver || !isConnectionLoss(e)) {
        throw connectionError(e);
      }
      main.abort();
    } finally {
      if (secondLink != null) {
        secondLink.abort();
      }
    }
  }

  private boolean tryLock() {
    try {
      return callLock.tryLock(URGENT_LOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Makes a call as a health check, and returns whether the call succeeded. A failover tries each
   * coordinator only once. If the call fails, the session is ended.
   *
   * @param limitMillis how long to wait for the reply; 0 keeps the usual timeout
   */
  boolean runHealthCheck(int limitMillis, Call<?> call) {
    callLock.lock();
    try {
      int usualMillis = timeoutMillis;
      setTimeout(limitMillis > 0 ? limitMillis : usualMillis);
      call(RepeatPolicy.SAFE, () -> true, call);
      setTimeout(usualMillis);
      return true;
    } catch (SQLException e) {
      abort();
      return false;
    } finally {
      callLock.unlock();
    }
  }

  /** Sets how long each call waits for its reply; 0 waits forever. */
  void setTimeout(int millis) throws SQLException {
    timeoutMillis = millis;
    ServerLink current = currentLink;
    try {
      if (current != null) {
        current.transport.setTimeout(millis);
      }
    } catch (SocketException e) {
      if (closed || !canFailOver) {
        throw new SQLException("The connection is closed", "08003", e);
      }
    }
  }

  /** Closes the connection at once, and ends a failover that is in progress. */
  void abort() {
    closed = true;
    ServerLink current = currentLink;
    if (current != null) {
      current.abort();
    }
  }
}
