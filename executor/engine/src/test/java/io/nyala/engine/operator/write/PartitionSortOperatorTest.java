package io.nyala.engine.operator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.testing.Contexts;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PartitionSortOperatorTest {
  @Test
  void withoutASpillDiskTheRowsOfAMonthNeedNoMemory() {
    WriteSpec any = TestPlans.anyTable();
    WriteSpec spec =
        new WriteSpec(
            any.table(),
            "/u",
            "/u/staging",
            any.storage(),
            List.of(),
            "",
            List.of(new Column("day", DataType.BIGINT, "")),
            any.buckets(),
            any.tableParameters(),
            100,
            false,
            any.statistics(),
            any.decision(),
            any.details(),
            Map.of());
    long[] days = LongStream.range(0, 1024).map(row -> row % 31).toArray();
    try (PartitionSortOperator sort =
        new PartitionSortOperator(
            Contexts.context(MemoryPool.root("test", 1 << 20, ""), new CancellationToken(), 1024),
            List.of(DataType.BIGINT),
            spec,
            () -> {})) {
      long passedRows = 0;
      for (int i = 0; i < 500; i++) {
        sort.addInput(new VectorBatch(days.length, new LongVector(days.length, null, days)));
        VectorBatch passed = sort.getOutput();
        passedRows += passed == null ? 0 : passed.size();
      }
      assertThat(passedRows).isEqualTo(500 * 1024);
    }
  }
}
