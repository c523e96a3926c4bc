package io.nyala.storage.kafka;

import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.RecordDecoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Converts Kafka's records to batches with the output columns of a scan. The record values are
 * decoded only if the scan reads a column that is stored in them. Records without a value
 * (tombstones) have NULL in these columns, and form a batch of their own. Used by one thread at a
 * time.
 */
final class RecordBatchConverter {
  /**
   * After a malformed value, the following values are decoded in smaller groups. This is the
   * minimum size of such a group.
   */
  private static final int MIN_VALUES_PER_DECODE = 32;

  private final KafkaTable table;
  private final List<ScanColumn> columns;
  private final boolean readsMalformedAsNull;

  /** Decodes the record values; null if the scan reads only metadata columns. */
  private final @Nullable RecordDecoder decoder;

  RecordBatchConverter(KafkaTable table, ValueFormat format, ScanSpec scan, SourceContext context) {
    this.table = table;
    this.columns = scan.outputColumns();
    this.readsMalformedAsNull = table.readsMalformedAsNull();
    List<Column> stored = table.valueColumns();
    List<ScanColumn> read =
        columns.stream().filter(column -> column.ordinal() < stored.size()).toList();
    this.decoder =
        read.isEmpty()
            ? null
            : format.decoder(
                new ScanSpec(stored, read, List.of(), Map.of(), Optional.empty()), context);
  }

  /** Converts records of one partition, and adds the resulting batches to {@code batches}. */
  void convert(List<ConsumerRecord<byte[], byte[]>> records, Collection<VectorBatch> batches) {
    List<ConsumerRecord<byte[], byte[]>> withValue = new ArrayList<>(records.size());
    List<ConsumerRecord<byte[], byte[]>> withoutValue = new ArrayList<>();
    List<byte[]> values = new ArrayList<>(records.size());
    for (ConsumerRecord<byte[], byte[]> record : records) {
      if (decoder == null || record.value() == null) {
        withoutValue.add(record);
      } else {
        withValue.add(record);
        values.add(record.value());
      }
    }
    // After a malformed value, the values before it and those after it are decoded separately. A
    // decoder call copies all values that it receives, even if it fails. Each call therefore gets
    // fewer values while errors are frequent.
    int start = 0;
    int window = values.size();
    while (decoder != null && start < values.size()) {
      int end = Math.min(values.size(), start + window);
      try {
        batches.add(
            toBatch(withValue.subList(start, end), decoder.decode(values.subList(start, end))));
        start = end;
        window *= 2;
      } catch (RecordDecoder.MalformedRecordException e) {
        int malformed = start + e.index();
        if (!readsMalformedAsNull) {
          throw malformedError(withValue.get(malformed), e);
        }
        if (malformed > start) {
          batches.add(
              toBatch(
                  withValue.subList(start, malformed),
                  decoder.decode(values.subList(start, malformed))));
        }
        withoutValue.add(withValue.get(malformed));
        start = malformed + 1;
        window = Math.max(MIN_VALUES_PER_DECODE, 2 * e.index());
      }
    }
    if (!withoutValue.isEmpty()) {
      batches.add(toBatch(withoutValue, null));
    }
  }

  private NyalaException malformedError(ConsumerRecord<?, ?> record, RuntimeException problem) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "Cannot read the record at offset "
            + record.offset()
            + " of partition "
            + record.partition()
            + " of the Kafka topic "
            + table.topic()
            + ": "
            + problem.getMessage()
            + ". Correct the table's columns or format, or set '"
            + KafkaTable.MALFORMED_RECORDS_KEY
            + "'='NULL' to read such values as NULL");
  }

  private VectorBatch toBatch(
      List<ConsumerRecord<byte[], byte[]>> records, Vector @Nullable [] decoded) {
    int size = records.size();
    Vector[] vectors = new Vector[columns.size()];
    int nextDecoded = 0;
    for (int i = 0; i < vectors.length; i++) {
      DataType type = columns.get(i).type();
      vectors[i] =
          switch (columns.get(i).name()) {
            case "__key" -> keyVector(records);
            case "__partition" ->
                Literals.toVector(
                    new Expression.Literal(type, (long) records.get(0).partition()), size);
            case "__offset" ->
                new LongVector(
                    size, null, records.stream().mapToLong(ConsumerRecord::offset).toArray());
            case "__timestamp" ->
                new LongVector(
                    size, null, records.stream().mapToLong(ConsumerRecord::timestamp).toArray());
            default ->
                decoded == null
                    ? Literals.toVector(new Expression.Literal(type, null), size)
                    : decoded[nextDecoded++];
          };
    }
    return new VectorBatch(size, vectors);
  }

  private static Vector keyVector(List<ConsumerRecord<byte[], byte[]>> records) {
    FlatVectorBuilder keys = new FlatVectorBuilder(DataType.BINARY, records.size());
    for (int i = 0; i < records.size(); i++) {
      byte[] key = records.get(i).key();
      if (key == null) {
        keys.setNull(i);
      } else {
        keys.setBytes(i, key, 0, key.length);
      }
    }
    return keys.build();
  }
}
