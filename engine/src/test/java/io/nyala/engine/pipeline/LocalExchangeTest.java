package io.nyala.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalExchangeTest {
  /** A source closes early if a LIMIT behind it has enough rows. */
  @Test
  void batchesForAClosedSourceDoNotBlockTheSinks() {
    MemoryPool memory = MemoryPool.root("query", 1 << 20);
    VectorBatch batch = RowLists.batches(List.of(DataType.BIGINT), List.of(List.of(7L)), 1).get(0);
    try (LocalExchange exchange =
        new LocalExchange(memory.createChild("exchange"), 1, 1, 2, true)) {
      exchange.onSourceClosed(0);

      exchange.add(0, batch);
      assertThat(exchange.whenNotFull()).isDone();

      exchange.add(1, batch);
      assertThat(exchange.whenNotFull()).isNotDone();
      assertThat(exchange.poll(1)).isSameAs(batch);
      assertThat(exchange.whenNotFull()).isDone();
    }
  }
}
