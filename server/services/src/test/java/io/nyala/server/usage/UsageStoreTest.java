package io.nyala.server.usage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.InMemoryRecords;
import io.nyala.server.testing.TestServices;
import io.nyala.server.usage.UsageHistory.Point;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.write.FileTotals;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class UsageStoreTest {
  private static final long MINUTE = 60_000;
  private static final long DAY = 24 * 60 * MINUTE;

  private final InMemoryRecords.Connection records = new InMemoryRecords().connect();
  private final UsageStore store = new UsageStore(records);

  private void put(String name, String json) {
    assertThat(records.create("tenants/sales/" + name, json.getBytes(UTF_8))).isTrue();
  }

  @Test
  void readsTheStoredFormat() {
    put(
        "counter",
        """
        {"tenantCreatedAt":0,"usage":{"bytes":70,"files":3},"measurements":4,"laterField":1,
         "reservations":{"r":{"size":{"bytes":5,"files":1},"at":9}}}""");
    put("history", "{\"points\":[{\"at\":1,\"bytes\":2,\"files\":3}]}");
    put("extra/x", "{\"database\":\"sales\",\"table\":\"t\",\"directory\":\"\",\"at\":8}");

    assertThat(store.read(TestServices.tenant("sales")).usedAndReserved())
        .isEqualTo(new FileTotals(75, 4));
    assertThat(store.history("sales").points()).containsExactly(new Point(1, 2, 3));
    assertThat(store.extras("sales").get(0).extra())
        .isEqualTo(new UsageStore.Extra("sales", "t", "", 8));

    OptionalLong none = OptionalLong.empty();
    Tenant successor =
        new Tenant(
            "sales",
            List.of(),
            none,
            none,
            Optional.empty(),
            List.of(),
            List.of(),
            Instant.ofEpochMilli(5),
            SqlDialect.HIVE);
    assertThat(store.read(successor).measurements).isZero();
    store.removeAll("sales");
    assertThat(store.tenantNames()).isEmpty();
  }

  @Test
  void historyKeepsThePeakOfEachDayAndStaysSmall() {
    UsageHistory history = UsageHistory.EMPTY;
    long now = 0;
    while (now < 500 * DAY) {
      now += now < 490 * DAY ? 360 * MINUTE : now < 499 * DAY ? 30 * MINUTE : MINUTE;
      history = history.with(now, new FileTotals(now % DAY == DAY / 2 ? Long.MAX_VALUE : now, 1));
    }
    assertThat(history.points()).hasSizeLessThanOrEqualTo(750);
    assertThat(history.points().stream().filter(point -> point.bytes() == Long.MAX_VALUE))
        .hasSize(400);
  }
}
