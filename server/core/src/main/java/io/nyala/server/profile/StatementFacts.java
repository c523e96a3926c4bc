package io.nyala.server.profile;

import io.nyala.spi.error.ErrorCode;
import java.util.Optional;

/**
 * The data for a statement's query profile that the executors do not measure: elapsed time, waiting
 * times and the error.
 *
 * @param elapsedMillis the time from the statement's arrival to its end, or to now
 * @param preparationMillis the time before the statement first ran on executors, without the time
 *     in queues; 0 if it has not run on executors
 * @param queuedMillis the time for which the statement has waited in queues
 * @param waitReason a sentence that says what the statement waited for; empty if unknown
 * @param nameNodeWaitMillis the time for which the statement has waited because its resource pool
 *     had used up its budget of NameNode calls
 * @param failure empty while the statement runs, and after it has succeeded
 */
public record StatementFacts(
    long elapsedMillis,
    long preparationMillis,
    long queuedMillis,
    String waitReason,
    long nameNodeWaitMillis,
    Optional<ErrorCode> failure) {
  /** The facts of a statement that has neither waited nor failed. */
  public static final StatementFacts NONE = new StatementFacts(0, 0, 0, "", 0, Optional.empty());
}
