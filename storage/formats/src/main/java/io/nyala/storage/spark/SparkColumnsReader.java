package io.nyala.storage.spark;

import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Applies {@link ColumnAdaptations} to the batches of a Parquet, ORC or Avro reader. */
record SparkColumnsReader(FileReader file, ColumnAdaptations adaptations) implements FileReader {
  @Override
  public @Nullable VectorBatch next() throws IOException {
    VectorBatch batch = file.next();
    if (batch == null) {
      return null;
    }
    Vector[] columns = new Vector[batch.columnCount()];
    for (int i = 0; i < columns.length; i++) {
      columns[i] = adaptations.apply(i, batch.column(i), batch.size());
    }
    return new VectorBatch(batch.size(), columns);
  }

  @Override
  public long physicalBytes() {
    return file.physicalBytes();
  }

  @Override
  public long rowGroups() {
    return file.rowGroups();
  }

  @Override
  public long rowGroupsSkipped() {
    return file.rowGroupsSkipped();
  }

  @Override
  public long bufferBytes() {
    return file.bufferBytes();
  }

  @Override
  public boolean isNextBatchBuffered() {
    return file.isNextBatchBuffered();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
