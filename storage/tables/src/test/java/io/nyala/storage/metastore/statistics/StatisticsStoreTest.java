package io.nyala.storage.metastore.statistics;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.type.DataType;
import io.nyala.storage.metastore.InMemoryMetastore;
import io.nyala.storage.metastore.MetastoreFixture;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.model.StorageFormats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatisticsStoreTest {
  private static final StorageFormat TEXT = StorageFormats.text(Map.of());

  /** What the parameters say of the rows; no column is asked for. */
  private static TableStatistics read(Map<String, String> parameters) {
    return new StatisticsStore(null)
        .read(table(List.of()), List.of(partition("", parameters)), List.of());
  }

  private static TableSnapshot table(List<Column> keys) {
    return new TableSnapshot(
        new TableName("default", "t"),
        TableKind.EXTERNAL_TABLE,
        "",
        "/t",
        TEXT,
        columns("a", DataType.BIGINT),
        keys,
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        1);
  }

  private static PartitionSnapshot partition(String name, Map<String, String> parameters) {
    return new PartitionSnapshot(name, List.of(), "/t", TEXT, parameters);
  }

  @Test
  void filesThatNobodyCountedHaveNoRowCount() {
    assertThat(read(Map.of("numRows", "0", "totalSize", "56")).rows()).isEmpty();
    assertThat(read(Map.of("totalSize", "56")).rows()).isEmpty();
  }

  @Test
  void aCountIsBelieved() {
    String accurate = "{\"BASIC_STATS\":\"true\"}";
    assertThat(read(Map.of("numRows", "7", "totalSize", "56")).rows())
        .isEqualTo(OptionalLong.of(7));
    assertThat(read(Map.of("numRows", "0", "totalSize", "0")).rows()).isEqualTo(OptionalLong.of(0));
    assertThat(
            read(Map.of("numRows", "0", "totalSize", "49", "COLUMN_STATS_ACCURATE", accurate))
                .rows())
        .isEqualTo(OptionalLong.of(0));
  }

  /** Otherwise a moment's silence would be taken for a table that nobody has analyzed. */
  @Test
  void aMetastoreThatDoesNotAnswerIsAnError() throws Exception {
    InMemoryMetastore metastore = new InMemoryMetastore("/warehouse");
    MetastoreClient client = metastore.connect("nyala.metastore.retry.duration", "0");
    metastore.close();
    List<PartitionSnapshot> many =
        IntStream.range(0, 3_000).mapToObj(i -> partition("k=" + i, Map.of())).toList();
    assertThatThrownBy(
            () ->
                new StatisticsStore(MetastoreFixture.router(client))
                    .read(table(columns("k", DataType.INT)), many, List.of("a")))
        .hasMessageContaining("did not answer (read column statistics of default.t)");
  }
}
