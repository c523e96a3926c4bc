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
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
      next = parse(cron).nextExecution(now.atZone(ZoneId.systemDefault()));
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

  /**
   * Returns the start of summer time if the metastore has omitted a run in the skipped hour. The
   * metastore does not tell its time zone. A run counts as omitted if its next time fits a zone
   * that skips a run, and fits no other zone.
   */
  static Optional<Instant> findSkippedRun(String cron, Instant now, Instant next) {
    ExecutionTime times = parse(cron);
    Map<ZoneOffsetTransition, Boolean> skipsRun = new HashMap<>();
    Map<ZoneId, Optional<Instant>> skippedByZone = new HashMap<>();
    for (String name : ZoneId.getAvailableZoneIds()) {
      ZoneId zone = ZoneId.of(name);
      ZoneOffsetTransition gap = zone.getRules().nextTransition(now);
      while (gap != null && !gap.isGap() && gap.getInstant().isBefore(next)) {
        gap = zone.getRules().nextTransition(gap.getInstant());
      }
      boolean skips =
          gap != null
              && gap.getInstant().isBefore(next)
              && skipsRun.computeIfAbsent(gap, found -> hasRunIn(times, found));
      skippedByZone.put(
          zone, Optional.ofNullable(skips ? gap : null).map(ZoneOffsetTransition::getInstant));
    }
    if (!skipsRun.containsValue(true)) {
      return Optional.empty();
    }
    List<Instant> skipped = new ArrayList<>();
    for (var zone : skippedByZone.entrySet()) {
      if (times
          .nextExecution(now.atZone(zone.getKey()))
          .map(ZonedDateTime::toInstant)
          .equals(Optional.of(next))) {
        if (zone.getValue().isEmpty()) {
          return Optional.empty();
        }
        skipped.add(zone.getValue().get());
      }
    }
    return skipped.stream().max(Comparator.naturalOrder());
  }

  private static boolean hasRunIn(ExecutionTime times, ZoneOffsetTransition gap) {
    return times
        .nextExecution(gap.getDateTimeBefore().minusSeconds(1).atZone(ZoneOffset.UTC))
        .filter(run -> run.toLocalDateTime().isBefore(gap.getDateTimeAfter()))
        .isPresent();
  }

  private static ExecutionTime parse(String cron) {
    return ExecutionTime.forCron(
        new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.QUARTZ)).parse(cron));
  }
}
