package io.nyala.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.server.access.NameStore.RecordKey;
import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The records of names take a limited amount of ZooKeeper's memory. */
final class NameStoreTest {
  @Test
  void aDatabaseFillsOnlyItsOwnShare() {
    NameStore store = new NameStore();
    NameRecord wide =
        new NameRecord(
            0,
            new NameRecord.Baseline("c".repeat(499_000), true, Map.of()),
            List.of(),
            "",
            new NameRecord.Trail(List.of(), "", "", Set.of()));
    for (int id = 1; id <= 100; id++) {
      assertThat(store.put(key("full", id), Optional.empty(), wide)).isTrue();
    }
    assertThatThrownBy(() -> store.put(key("full", 101), Optional.empty(), wide))
        .hasMessageContaining("database full");
    assertThat(store.put(key("other", 102), Optional.empty(), wide)).isTrue();
    store.delete(key("full", 1));
    assertThat(store.put(key("full", 101), Optional.empty(), wide)).isTrue();
  }

  private static RecordKey key(String database, int id) {
    return new RecordKey("1", id, new TableName(database, "t" + id));
  }
}
