package io.nyala.server.thrift;

import io.nyala.planner.parser.reader.StatementOutline;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.session.takeover.SessionTakeover;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.Optional;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.thrift.protocol.TMessage;

/**
 * Repeats an HTTP call that was refused with TRY_ANOTHER_COORDINATOR, because only Nyala's driver
 * repeats such a call by itself. The call holds no thread between its runs. Serves one HTTP
 * request; successive runs may use different threads.
 *
 * <p>A cancel that Nyala's driver sends over a second connection is repeated too, because such a
 * call has no ordinal.
 */
final class CallRepetition {
  private static final long FIRST_PAUSE_MILLIS = 250;
  private static final long MAX_PAUSE_MILLIS = 2_000;

  private final CallSuspension suspension;
  private final Optional<SessionTakeover> takeover;
  private TMessage header = new TMessage();
  private String statement = "";
  private boolean clientRepeats;
  private long firstRefusalNanos;

  /** The latest pause; 0 if no call has been repeated. */
  private long pauseMillis;

  /**
   * @param takeover empty if calls are never repeated
   */
  CallRepetition(CallSuspension suspension, Optional<SessionTakeover> takeover) {
    this.suspension = suspension;
    this.takeover = takeover;
  }

  void beginCall(TMessage callHeader) {
    header = callHeader;
  }

  /** Passes refusals on to the client, which can choose another coordinator. */
  void leaveToClient() {
    clientRepeats = true;
  }

  /** Records the request of the current ExecuteStatement call. */
  void setStatement(TExecuteStatementReq request) {
    if (takeover.isPresent()) {
      statement = request.isSetStatement() ? request.getStatement() : "";
      clientRepeats |= hasOperationId(request);
    }
  }

  /** Only Nyala's driver sends an operation id, and only if it can move to another coordinator. */
  static boolean hasOperationId(TExecuteStatementReq request) {
    return request.isSetConfOverlay()
        && request.getConfOverlay().containsKey(StatementRequest.OPERATION_ID_KEY);
  }

  /** Suspends a failed call if it is to run again. Otherwise returns the error for the client. */
  RuntimeException repeatOrGiveUp(RuntimeException failure) {
    if (takeover.isEmpty() || clientRepeats || !(failure instanceof NyalaException refusal)) {
      return failure;
    }
    if (refusal.code() != ErrorCode.TRY_ANOTHER_COORDINATOR) {
      boolean hasWaitedInVain = pauseMillis > 0 && refusal.code() == ErrorCode.TAKEOVER_FAILED;
      return hasWaitedInVain ? finalError(refusal) : refusal;
    }
    if (pauseMillis == 0) {
      firstRefusalNanos = System.nanoTime();
    }
    // If the session has left during a call without a number, nothing shows whether the client
    // still waits for that call. The call must therefore not take the session back.
    boolean mayBeAbandoned = header.seqid == 0 && suspension.hasStartedAwaitedWork();
    if (!mayBeAbandoned
        && takeover
            .get()
            .shouldRepeatCall(Duration.ofNanos(System.nanoTime() - firstRefusalNanos))) {
      pauseMillis = Math.min(MAX_PAUSE_MILLIS, Math.max(FIRST_PAUSE_MILLIS, 2 * pauseMillis));
      throw suspension.restartAfter(Duration.ofMillis(pauseMillis));
    }
    return finalError(refusal);
  }

  private NyalaException finalError(NyalaException refusal) {
    if (!mayConcernChange()) {
      return refusal;
    }
    // A call without a number may come from an older version of Nyala's driver, which needs the
    // original code to continue on another coordinator.
    return new NyalaException(
        header.seqid == 0 ? refusal.code() : ErrorCode.OUTCOME_UNKNOWN,
        "It is not known whether the statement took effect. If the statement changes anything,"
            + " check the changed objects before you run it again. "
            + String.valueOf(refusal.getMessage()).replace(SessionTakeover.SEND_AGAIN_ADVICE, ""),
        refusal);
  }

  /** A refused ExecuteStatement may be the copy of a call that another coordinator has run. */
  private boolean mayConcernChange() {
    return switch (header.name) {
      case "GetOperationStatus", "CancelOperation" -> true;
      case "ExecuteStatement" -> mayHaveSideEffects();
      default -> false;
    };
  }

  private boolean mayHaveSideEffects() {
    try {
      return statement.contains("${")
          || StatementOutline.executedStatementName(statement).isPresent()
          || StatementOutline.mayHaveSideEffects(statement);
    } catch (NyalaException unreadable) {
      return true;
    }
  }
}
