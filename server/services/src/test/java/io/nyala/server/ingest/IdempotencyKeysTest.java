package io.nyala.server.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.storage.marks.WriteMarks;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IdempotencyKeysTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private static WriteMarks addToFullTable(String suffixOfValues, Instant now) {
    Map<String, String> marks = new HashMap<>();
    for (int i = 0; i < 4_400; i++) {
      marks.put("ingest/" + (i % 5) + "/" + i, i + " digest 1" + suffixOfValues);
    }
    return new IdempotencyKeys(marks, "ann").changesToAddKey("key", "digest", 1, 1_000, now);
  }

  @Test
  void keysOfOtherUsersAreEvictedOnlyAfterAnHour() {
    String stored = " " + NOW.getEpochSecond();
    assertThatThrownBy(() -> addToFullTable(stored, NOW.plusSeconds(3_600)))
        .hasMessageContaining("Send the batch again");
    assertThat(addToFullTable(stored, NOW.plusSeconds(3_601)).changes()).hasSize(402);
  }

  @Test
  void keysWithoutATimeCountAsOldAndKeepTheirStoredText() {
    assertThat(addToFullTable("", NOW).changes().toString()).contains("[0 digest 1]");
  }
}
