package io.nyala.server.operation;

import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;

/**
 * Consecutive rows of a result.
 *
 * @param offset index of this page's first row within the whole result, starting at 0
 */
public record ResultPage(ResultSchema schema, long offset, List<Slice> slices) {
  public ResultPage {
    slices = List.copyOf(slices);
  }

  /** The rows {@code from} (inclusive) to {@code to} (exclusive) of a batch. */
  public record Slice(VectorBatch batch, int from, int to) {}

  public int rowCount() {
    int rows = 0;
    for (Slice slice : slices) {
      rows += slice.to() - slice.from();
    }
    return rows;
  }
}
