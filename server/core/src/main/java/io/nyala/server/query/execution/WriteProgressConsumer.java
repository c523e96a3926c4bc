package io.nyala.server.query.execution;

import io.nyala.server.statement.ResultConsumer;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.write.FileTotals;
import java.util.function.Consumer;

/**
 * Receives the result of a plan that writes, and follows its files while it runs.
 *
 * @param onProgress gets the files of all tasks so far, about twice a second; throws to end the run
 */
public record WriteProgressConsumer(ResultConsumer reports, Consumer<FileTotals> onProgress)
    implements ResultConsumer {
  @Override
  public void accept(VectorBatch batch) {
    reports.accept(batch);
  }
}
