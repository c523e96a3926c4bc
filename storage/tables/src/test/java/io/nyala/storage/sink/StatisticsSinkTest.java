package io.nyala.storage.sink;

import static io.nyala.storage.format.testing.StorageFixture.context;
import static java.util.Arrays.asList;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.source.GatheredStatistics;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.statistics.ColumnSummary;
import io.nyala.storage.statistics.HiveColumnStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Statistics that ANALYZE gathers by partition, and their merge over tasks. */
class StatisticsSinkTest {
  private static final List<Column> COLUMNS =
      List.of(
          new Column("id", DataType.BIGINT, ""),
          new Column("name", DataType.STRING, ""),
          new Column("done", DataType.BOOLEAN, ""));
  private static final Column KEY = new Column("k", DataType.INT, "");
  private static final List<DataType> TYPES =
      List.of(DataType.BIGINT, DataType.STRING, DataType.BOOLEAN, DataType.INT);

  private static SinkReport gather(TestMemory memory, List<List<Object>> rows) {
    WriteSpec spec =
        new WriteSpec(
            new TableName("db", "t"),
            "",
            "",
            StorageFormats.orc(Map.of()),
            COLUMNS,
            "",
            List.of(KEY),
            Optional.empty(),
            Map.of(),
            Integer.MAX_VALUE,
            false,
            new StatisticsSpec(true, 200, true),
            Optional.empty(),
            KindDetails.PLAIN,
            Map.of());
    StatisticsSink sink = new StatisticsSink(spec, context(64, memory));
    sink.append(Rows.batch(TYPES, rows)).join();
    return sink.finish().join();
  }

  private static Map<String, ColumnSummary> columns(GatheredStatistics part) {
    return HiveColumnStatistics.decode(part.columnStatistics(), part.rows());
  }

  @Test
  void partitionsAreToldApartAndTasksMerged() {
    TestMemory memory = new TestMemory(1 << 30);
    SinkReport first =
        gather(
            memory,
            List.of(
                asList(3L, "bär", true, 1L),
                asList(null, null, null, 2L),
                asList(-4L, "a", false, 1L)));
    SinkReport second = gather(memory, List.of(asList(3L, "longer", true, 1L)));
    assertThat(first.files()).isEmpty();
    assertThat(first.statistics())
        .extracting(GatheredStatistics::partitionName)
        .containsExactly("k=1", "k=2");
    assertThat(memory.reservedBytes()).isZero();

    ColumnSummary nothing = columns(first.statistics().get(1)).get("id");
    assertThat(nothing.nullCount()).isEqualTo(1);
    assertThat(nothing.low()).isNull();
    Map<String, ColumnSummary> one = columns(first.statistics().get(0));
    Map<String, ColumnSummary> other = columns(second.statistics().get(0));
    ColumnSummary ids = one.get("id").merge(other.get("id")).merge(nothing);
    assertThat(ids.rowCount()).isEqualTo(4);
    assertThat(ids.distinctCount()).isEqualTo(2);
    assertThat(ids.low()).isEqualTo(-4L);
    assertThat(ids.high()).isEqualTo(3L);
    assertThat(ids.histogram().getMinItem()).isEqualTo(-4f);
    assertThat(ids.histogram().getMaxItem()).isEqualTo(3f);
    ColumnSummary names = one.get("name").merge(other.get("name"));
    assertThat(names.distinctCount()).isEqualTo(3);
    assertThat(names.maxLength()).isEqualTo(6);
    assertThat(names.averageLength()).isEqualTo(10 / 3.0);
    ColumnSummary flags = one.get("done").merge(other.get("done"));
    assertThat(flags.trueCount()).isEqualTo(2);
    assertThat(flags.rowCount()).isEqualTo(3);
  }
}
