package io.nyala.storage.iceberg.rows;

import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileReader;
import io.nyala.storage.format.RowNumbers;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the batches of a format's reader into those of the table's columns. */
final class ProjectedReader implements FileReader {
  /** Computes one column of the result from a batch of the format's reader. */
  @FunctionalInterface
  interface Output {
    /**
     * @param positions returns the numbers of the batch's rows in their file
     */
    Vector of(VectorBatch batch, Supplier<LongVector> positions);
  }

  /** The column with the number of each row in its file. */
  static final Output POSITIONS = (batch, positions) -> positions.get();

  private final FileReader reader;
  private final int projectedColumns;
  private final List<Output> columns;
  private long rows;

  /**
   * @param reader returns the columns of the projection. If positions are needed, it either returns
   *     them as one more column, or reads every row of the file
   */
  ProjectedReader(FileReader reader, FileProjection projection, List<Output> columns) {
    this.reader = reader;
    this.projectedColumns = projection.size();
    this.columns = columns;
  }

  /** Returns the output for a column that {@link FileProjection#add} has added. */
  static Output stored(FileProjection projection, int column) {
    return (batch, positions) -> projection.values(column, batch.column(column));
  }

  @Override
  public @Nullable VectorBatch next() throws IOException {
    VectorBatch batch = reader.next();
    if (batch == null) {
      return null;
    }
    Supplier<LongVector> positions =
        () ->
            batch.columnCount() > projectedColumns
                ? (LongVector) batch.column(projectedColumns)
                : RowNumbers.from(rows, batch.size());
    Vector[] vectors = new Vector[columns.size()];
    for (int i = 0; i < vectors.length; i++) {
      vectors[i] = columns.get(i).of(batch, positions);
    }
    rows += batch.size();
    return new VectorBatch(batch.size(), vectors);
  }

  @Override
  public long physicalBytes() {
    return reader.physicalBytes();
  }

  @Override
  public long rowGroups() {
    return reader.rowGroups();
  }

  @Override
  public long rowGroupsSkipped() {
    return reader.rowGroupsSkipped();
  }

  @Override
  public long bufferBytes() {
    return reader.bufferBytes();
  }

  @Override
  public boolean isBuffered() {
    return reader.isBuffered();
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
