package io.nyala.storage.spark;

import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileReader;
import io.nyala.storage.format.ForwardingReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Applies {@link ColumnAdaptations} to the batches of a Parquet, ORC or Avro reader. */
record SparkColumnsReader(FileReader reader, ColumnAdaptations adaptations)
    implements ForwardingReader {
  @Override
  public @Nullable VectorBatch next() throws IOException {
    VectorBatch batch = reader.next();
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
  public boolean isDivisible() {
    return reader.isDivisible();
  }

  @Override
  public FileReader divide() {
    return new SparkColumnsReader(reader.divide(), adaptations);
  }
}
