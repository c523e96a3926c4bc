package io.nyala.server.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CronCheckTest {
  @ParameterizedTest
  @CsvSource({
    "0 30 2 * * ? *, Europe/Berlin, 2026-03-28T01:31:00Z, 2026-03-29T01:00:00Z",
    "0 30 2 * * ? *, America/New_York, 2026-03-07T20:00:00Z, 2026-03-08T07:00:00Z",
    "0 0 2 ? * SUN *, Europe/Berlin, 2026-03-23T00:00:00Z, 2026-03-29T01:00:00Z",
    "0 30 0/2 * * ? *, Europe/Berlin, 2026-03-28T23:31:00Z, 2026-03-29T01:00:00Z",
    "0 30 2 * * ? *, UTC, 2026-03-28T02:31:00Z,",
    "0 30 2 * * ? *, Europe/London, 2026-03-28T02:31:00Z,",
    "0 30 2 * * ? *, Europe/Berlin, 2026-03-29T01:00:01Z,",
    "0 30 2 * * ? *, Europe/Berlin, 2026-10-24T00:31:00Z,",
    "0 30 * * * ? *, Europe/Berlin, 2026-03-29T00:31:00Z,"
  })
  void findsTheRunThatSummerTimeSkips(
      String cron, ZoneId metastore, Instant now, @Nullable Instant expected) {
    CronParser parser =
        new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.QUARTZ));
    Instant next =
        ExecutionTime.forCron(parser.parse(cron))
            .nextExecution(now.atZone(metastore))
            .orElseThrow()
            .toInstant();
    assertThat(CronCheck.findSkippedRun(cron, now, next).orElse(null)).isEqualTo(expected);
  }
}
