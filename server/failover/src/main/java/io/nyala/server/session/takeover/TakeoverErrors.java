package io.nyala.server.session.takeover;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Creates the errors that a client gets if a takeover fails, that is, if this coordinator cannot
 * continue a session from the state that its owner has stored in ZooKeeper. The owner is the
 * coordinator that serves the session.
 */
final class TakeoverErrors {
  private static final String CONNECT_AGAIN_ADVICE =
      " Connect again, and repeat the statements that set up the session.";

  /**
   * The part of a message that asks the user to check the statement's effect. The check is needed
   * because the refused call may be a retry of a call that the former coordinator has already run.
   */
  private static final String CHECK_EFFECT_ADVICE =
      " If a statement that changes data was running, check whether it took effect before you"
          + " repeat it.";

  private TakeoverErrors() {}

  /** Returns the error for a takeover that exceeds a session limit, with the cause's error code. */
  static NyalaException sessionLimitReached(NyalaException cause) {
    return new NyalaException(
        cause.code(),
        "This coordinator cannot take over the session. "
            + cause.getMessage()
            + CHECK_EFFECT_ADVICE,
        cause);
  }

  /** Returns the error for a call that has had no effect, and may succeed when it is repeated. */
  static NyalaException tryAgain(String reason) {
    return new NyalaException(
        ErrorCode.TRY_ANOTHER_COORDINATOR,
        "This coordinator cannot serve the session at the moment, because "
            + reason
            + "."
            + SessionTakeover.SEND_AGAIN_ADVICE);
  }

  static NyalaException storeUnavailable() {
    return tryAgain("it cannot reach ZooKeeper to find out which coordinator owns the session");
  }

  /** Returns the error for a session that another coordinator is taking over. */
  static NyalaException sessionMovingElsewhere() {
    return tryAgain("another coordinator is taking the session over");
  }

  /**
   * Returns the error for a session whose stored state may lack changes made during a ZooKeeper
   * outage.
   */
  static NyalaException stateOutOfDate() {
    return takeoverFailedError(
        "the session's coordinator continued to serve the session while it could not reach"
            + " ZooKeeper, so the stored state"
            + " may be out of date");
  }

  static NyalaException stateTooLarge() {
    return takeoverFailedError(
        "its settings, prepared statements and temporary tables were too large to be stored (see "
            + TakeoverConfig.BUDGET_BYTES.name()
            + ")");
  }

  static NyalaException unknownFormat() {
    return takeoverFailedError("a newer version of Nyala has stored the session");
  }

  static NyalaException stateNotRestored(NyalaException cause) {
    return new NyalaException(
        ErrorCode.TAKEOVER_FAILED,
        "This coordinator cannot take over the session, because it refuses a part of the session's"
            + " state: "
            + cause.getMessage(),
        cause);
  }

  private static NyalaException takeoverFailedError(String reason) {
    return new NyalaException(
        ErrorCode.TAKEOVER_FAILED,
        "This coordinator cannot take over the session, because "
            + reason
            + "."
            + CONNECT_AGAIN_ADVICE
            + CHECK_EFFECT_ADVICE);
  }

  static NyalaException changeNotStored() {
    return new NyalaException(
        ErrorCode.TAKEOVER_FAILED,
        "The statement has changed the session's settings or temporary objects, but the change may"
            + " be lost: another coordinator has taken over the session, or neither ZooKeeper nor"
            + " HDFS answers. Check the changed object before you run the statement again.");
  }
}
