package io.nyala.server.takeover.change;

import io.nyala.server.operation.StatementRequest;
import io.nyala.server.session.Session;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.UUID;

/**
 * Recognizes possible copies of a request that has no retry key. PyHive and impyla send such
 * requests, because each of their calls has the sequence number 0.
 *
 * <p>Such a client or its load balancer may send a request to a second coordinator after the first
 * has failed. Nothing distinguishes that copy from a deliberate second run of the same statement.
 * If the first request has taken effect, the second coordinator therefore neither runs the copy nor
 * reports it as done, but returns an error.
 *
 * <p>After a broken connection, the copy can reach the same coordinator. A client that has received
 * the handle of an asynchronous request uses it, so an unused handle reveals that copy.
 */
final class UnnumberedRequests {
  /**
   * Selects the bits of an operation number that hold a digest of the request and its current
   * database. The remaining bits are random, so that equal requests get different numbers.
   */
  private static final long DIGEST_MASK = 0xFFFFL << 48;

  private UnnumberedRequests() {}

  /** Returns the low half of a new operation id for the request. */
  static long newOperationNumber(
      Session session, StatementRequest request, SecureRandom randomness) {
    return digestBits(session, request) | (randomness.nextLong() & ~DIGEST_MASK);
  }

  /** Returns whether an operation was probably started by a request that equals the given one. */
  static boolean matches(UUID operationId, Session session, StatementRequest request) {
    return (operationId.getLeastSignificantBits() & DIGEST_MASK) == digestBits(session, request);
  }

  private static long digestBits(Session session, StatementRequest request) {
    long digest = HexFormat.fromHexDigitsToLong(request.digest(), 0, 2 * Long.BYTES);
    return (digest ^ ((long) session.currentDatabase().hashCode() << 48)) & DIGEST_MASK;
  }

  /** Returns the error for a statement that was stopped because its client sent it again. */
  static NyalaException replacedError() {
    return new NyalaException(
        ErrorCode.TRANSACTION_ABORTED,
        "The statement did not take effect, because its session has moved to another coordinator"
            + " and has sent the same statement there. Check the outcome of that statement");
  }

  /**
   * Checks that a request may run although an equal request has ended with the given record. It may
   * run if the earlier statement has certainly failed, or has made only repeatable changes.
   *
   * @throws NyalaException OUTCOME_UNKNOWN otherwise
   */
  static void requireRepeatIsHarmless(ChangeRecord earlier) {
    if (!isRepeatHarmless(earlier)) {
      throw possibleRepeatError("the session's former coordinator has received the same statement");
    }
  }

  /** Checks that a request may run directly after an equal request to this coordinator. */
  static void requireAcknowledged(TrackedChange earlier) {
    if (earlier.isUnacknowledged()
        && earlier.latestRun().filter(run -> isRepeatHarmless(run.record())).isEmpty()) {
      throw possibleRepeatError("the client has not asked for the outcome of the same statement");
    }
  }

  private static boolean isRepeatHarmless(ChangeRecord earlier) {
    return earlier
        .outcome()
        .map(outcome ->
            outcome
                .failure()
                .map(failure -> failure.code() != ErrorCode.OUTCOME_UNKNOWN)
                .orElse(earlier.progress().steps().isEmpty()))
        .orElse(false);
  }

  private static NyalaException possibleRepeatError(String cause) {
    return new NyalaException(
        ErrorCode.OUTCOME_UNKNOWN,
        "This request was not run, because it may be a repeat: "
            + cause
            + ", which may have taken effect. Check the changed objects before you send the statement again");
  }
}
