package io.nyala.storage.kafka;

import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.RecordEncoder;
import io.nyala.storage.remote.RemoteWriter;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the rows of an INSERT to records. The last four columns of a row hold Kafka's metadata:
 * key, partition, offset and timestamp.
 */
final class RecordWriter implements RemoteWriter {
  private final TableName table;
  private final RecordEncoder encoder;
  private final RecordTarget target;
  private final MemoryContext memory;

  /** Takes ownership of the target and of the memory that was reserved for it. */
  RecordWriter(TableName table, RecordEncoder encoder, RecordTarget target, MemoryContext memory) {
    this.table = table;
    this.encoder = encoder;
    this.target = target;
    this.memory = memory;
  }

  @Override
  public void write(VectorBatch batch) throws IOException {
    int first = batch.columnCount() - RemoteTableKind.KAFKA.metadataColumns().size();
    ColumnView[] values = ColumnView.of(batch, 0, first);
    ColumnView keys = ColumnView.of(batch.column(first));
    ColumnView partitions = ColumnView.of(batch.column(first + 1));
    ColumnView offsets = ColumnView.of(batch.column(first + 2));
    ColumnView timestamps = ColumnView.of(batch.column(first + 3));
    for (int row = 0; row < batch.size(); row++) {
      if (numberAt(offsets, row) != RecordTarget.UNSPECIFIED) {
        throw invalidRowError("__offset must be -1 or NULL, because Kafka assigns the offsets");
      }
      long partition = numberAt(partitions, row);
      long timestamp = numberAt(timestamps, row);
      if (partition < RecordTarget.UNSPECIFIED || timestamp < RecordTarget.UNSPECIFIED) {
        throw invalidRowError(
            "__partition and __timestamp must not be negative. Use -1 or NULL to let Kafka choose"
                + " the value");
      }
      target.send((int) partition, timestamp, bytesAt(keys, row), encoder.encode(values, row));
    }
  }

  private static long numberAt(ColumnView column, int row) {
    return column.isNull(row)
        ? RecordTarget.UNSPECIFIED
        : ((LongVector) column.values()).values()[column.position(row)];
  }

  private static byte @Nullable [] bytesAt(ColumnView column, int row) {
    if (column.isNull(row)) {
      return null;
    }
    BytesVector vector = (BytesVector) column.values();
    int start = vector.starts()[column.position(row)];
    return Arrays.copyOfRange(vector.data(), start, start + vector.lengths()[column.position(row)]);
  }

  private NyalaException invalidRowError(String problem) {
    return new NyalaException(
        ErrorCode.CONSTRAINT_VIOLATED, "Cannot write to table " + table + ": " + problem);
  }

  @Override
  public Map<String, String> finish() throws IOException {
    return target.finish();
  }

  @Override
  public void close() {
    target.close();
    memory.close();
  }
}
