package io.nyala.server.schedule;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;

/** Checks a cron expression with the library that the metastore uses to evaluate it. */
final class CronCheck {
  /** The maximum length of a cron expression in the metastore's database. */
  private static final int MAX_LENGTH = 256;

  private CronCheck() {}

  /**
   * Requires a valid expression whose next run time the metastore can store. The metastore does not
   * validate expressions. If the metastore stores an invalid expression, it can no longer read that
   * scheduled query. If the next run time is later than January 2038, the metastore stores a
   * negative number and starts the query again and again without a pause.
   */
  static void requireStorableNextRunTime(String cron, Instant now) {
    if (cron.length() > MAX_LENGTH) {
      throw HiveErrors.semanticError(
          "The cron expression has more than " + MAX_LENGTH + " characters. Shorten it");
    }
    Optional<ZonedDateTime> next;
    try {
      CronParser parser =
          new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.QUARTZ));
      next =
          ExecutionTime.forCron(parser.parse(cron))
              .nextExecution(now.atZone(ZoneId.systemDefault()));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
      throw HiveErrors.semanticError(
          ErrorCode.SEMANTIC_ERROR,
          "The cron expression '"
              + cron
              + "' is not valid. Write second, minute, hour, day, month, weekday and year, with ?"
              + " for either the day or the weekday, as in '0 30 2 * * ? *'. "
              + e.getMessage(),
          e);
    }
    if (next.isEmpty() || next.get().toEpochSecond() > Integer.MAX_VALUE) {
      throw HiveErrors.semanticError(
          "The cron expression '"
              + cron
              + "' matches no time between now and January 2038, the latest time that the metastore"
              + " can store."
              + " Correct the expression, or use DISABLED for a query that must not run");
    }
  }
}
