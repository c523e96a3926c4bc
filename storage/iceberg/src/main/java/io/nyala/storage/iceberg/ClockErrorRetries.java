package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.Backoff;
import io.nyala.spi.session.CancellationToken;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Repeats a commit that fails because a clock is wrong, for about a minute. */
public final class ClockErrorRetries {
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** The pauses together must exceed {@link CommitTimeGuard#MINIMUM_JUMP_DURATION}. */
  private static final int MAX_PAUSES = 30;

  /** The messages with which Iceberg's class TableMetadata refuses times that run backwards. */
  private static final Pattern TIME_RUNS_BACKWARDS =
      Pattern.compile("\\[BUG] Expected sorted .* log entries|Invalid update timestamp");

  private ClockErrorRetries() {}

  /** Runs an attempt to commit until it does not fail because of a clock, or the time is over. */
  public static void run(TableName table, CancellationToken cancellation, Runnable attempt) {
    for (int pauses = 0; ; pauses++) {
      try {
        attempt.run();
        return;
      } catch (RuntimeException e) {
        NyalaException clockError = explain(table, e).orElseThrow(() -> e);
        if (pauses == MAX_PAUSES
            || !cancellation.runInterruptibly(() -> Backoff.tryPause(PAUSE.toMillis()))) {
          throw cancellation.reason().orElse(clockError);
        }
      }
    }
  }

  /** Returns the error for the client if a commit has failed because of a clock. */
  static Optional<NyalaException> explain(TableName table, RuntimeException failure) {
    String reason;
    if (failure instanceof CommitTimeGuard.ClockAheadException) {
      reason = "the coordinator's clock has jumped ahead";
    } else if (failure instanceof IllegalArgumentException
        && TIME_RUNS_BACKWARDS.matcher(String.valueOf(failure.getMessage())).lookingAt()) {
      reason = "the time of its last commit is more than a minute ahead of the coordinator's clock";
    } else {
      return Optional.empty();
    }
    return Optional.of(
        new NyalaException(
            ErrorCode.STORAGE_ERROR,
            "Cannot change the Iceberg table "
                + table
                + ", because "
                + reason
                + ". Synchronize the clocks of all hosts with NTP, and run the statement again"));
  }
}
