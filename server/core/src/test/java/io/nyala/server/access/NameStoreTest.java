package io.nyala.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.testing.InMemoryRecords;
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
            new NameRecord.Trail(List.of(), "", "", Set.of()),
            NamesById.NONE);
    for (int id = 1; id <= 100; id++) {
      assertThat(store.put(key("full", id), Optional.empty(), wide)).isTrue();
    }
    assertThatThrownBy(() -> store.put(key("full", 101), Optional.empty(), wide))
        .hasMessageContaining("database full");
    assertThat(store.put(key("other", 102), Optional.empty(), wide)).isTrue();
    store.delete(key("full", 1));
    assertThat(store.put(key("full", 101), Optional.empty(), wide)).isTrue();
  }

  @Test
  void aRecordWithoutIdsStaysReadable() {
    InMemoryRecords.Connection records = new InMemoryRecords().connect();
    String stored =
        """
        {"sequence":1,"baseline":{"columns":"a,b","checked":true,"grants":{}},"lookupColumns":[],
        "spentConfirmation":"","trail":{"places":[],"types":"","successor":"","clearedNames":[]}}
        """;
    assertThat(records.create("tables/49/1:7:sales:t7", stored.getBytes(UTF_8))).isTrue();
    NameStore store = new NameStore();
    store.share(records);
    store.refresh(key("sales", 7));
    NameRecord read = store.copiesOf(key("sales", 7)).get(0).content();
    assertThat(read.baseline().columns()).isEqualTo("a,b");
    assertThat(read.ids()).isEqualTo(NamesById.NONE);
  }

  private static RecordKey key(String database, int id) {
    return new RecordKey("1", id, new TableName(database, "t" + id));
  }
}
