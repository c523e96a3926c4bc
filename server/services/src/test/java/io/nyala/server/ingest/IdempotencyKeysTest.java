package io.nyala.server.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.marks.WriteMarks;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IdempotencyKeysTest {
  /** Returns the marks of a full table after a batch of ann. User 0 has only 400 keys. */
  private static Map<String, String> addToFullTable() {
    Map<String, String> marks = new HashMap<>();
    for (int i = 0; i < 4_400; i++) {
      marks.put("ingest/" + (i < 400 ? 0 : 1 + i % 4) + "/" + i, i + " digest 1");
    }
    WriteMarks added = new IdempotencyKeys(marks, "ann").changesToAddKey("key", "digest", 1, 1_000);
    return added.applyTo(new TableName("default", "t"), marks);
  }

  @Test
  void aFullTableForgetsTheOldestKeysOfTheUsersWhoHaveTheMost() {
    Map<String, String> marks = addToFullTable();
    assertThat(marks).hasSize(4_000).doesNotContainKey("ingest/1/400").containsKey("ingest/1/804");
    assertThat(marks.keySet()).filteredOn(name -> name.startsWith("ingest/0/")).hasSize(400);
    assertThat(new IdempotencyKeys(marks, "ann").find("key")).isPresent();
  }

  /** Release 0.3.0 can evict only a key whose value it would write in the same way. */
  @Test
  void aValueHasThreeFields() {
    assertThat(addToFullTable()).containsValue("4400 digest 1");
  }
}
