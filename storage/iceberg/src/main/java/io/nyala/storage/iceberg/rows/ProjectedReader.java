package io.nyala.storage.iceberg.rows;

import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileReader;
import io.nyala.storage.format.ForwardingReader;
import io.nyala.storage.format.RowNumbers;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts the batches of an ORC, Parquet or Avro reader to batches of the Iceberg table's columns.
 */
final class ProjectedReader implements ForwardingReader {
  /** Computes one column of the result from a batch of the underlying file reader. */
  @FunctionalInterface
  interface OutputColumn {
    /**
     * Computes the column.
     *
     * @param positions supplies the position of each of the batch's rows in the file
     */
    Vector compute(VectorBatch batch, Supplier<LongVector> positions);
  }

  /** The column that holds the position of each row in its file. */
  static final OutputColumn ROW_POSITION_COLUMN = (batch, positions) -> positions.get();

  private final FileReader reader;
  private final int projectedColumnCount;
  private final List<OutputColumn> columns;
  private long rowsReturned;

  /**
   * Creates a reader.
   *
   * @param reader the file reader that produces the columns of the projection. If row positions are
   *     needed, the reader must either return the positions as an extra last column, or return
   *     every row of the file so that the positions can be counted
   */
  ProjectedReader(FileReader reader, FileProjection projection, List<OutputColumn> columns) {
    this.reader = reader;
    this.projectedColumnCount = projection.columnCount();
    this.columns = columns;
  }

  /**
   * Returns an {@link OutputColumn} for a column that is read from the file. {@code column} is the
   * position that {@link FileProjection#addColumn} returned.
   */
  static OutputColumn storedColumn(FileProjection projection, int column) {
    return (batch, positions) -> projection.convertToTableType(column, batch.column(column));
  }

  @Override
  public @Nullable VectorBatch next() throws IOException {
    VectorBatch batch = reader.next();
    if (batch == null) {
      return null;
    }
    Supplier<LongVector> positions =
        () ->
            batch.columnCount() > projectedColumnCount
                ? (LongVector) batch.column(projectedColumnCount)
                : RowNumbers.createVectorStartingAt(rowsReturned, batch.size());
    Vector[] vectors = new Vector[columns.size()];
    for (int i = 0; i < vectors.length; i++) {
      vectors[i] = columns.get(i).compute(batch, positions);
    }
    rowsReturned += batch.size();
    return new VectorBatch(batch.size(), vectors);
  }

  @Override
  public FileReader reader() {
    return reader;
  }
}
