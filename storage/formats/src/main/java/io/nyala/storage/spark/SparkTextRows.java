package io.nyala.storage.spark;

import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the rows of a CSV or JSON file for the next batch, and applies the mode for malformed
 * records. A <i>field</i> is a stored column other than the column for corrupt records.
 *
 * <p>Spark judges a record only by the columns that a query reads. Here all fields count, so that
 * every query sees the rows of Spark's {@code SELECT *}.
 */
final class SparkTextRows {
  private static final long MAX_BATCH_BYTES = 4 << 20;

  final List<SparkColumn> fields = new ArrayList<>();

  /** The value of each field in records that lack it. */
  final @Nullable Object[] defaults;

  private final ScanSpec scan;
  private final SparkOptions.Mode mode;
  private final int batchSize;
  private final List<DataType> outputTypes;

  /** The position of each field in the batch; -1 if the scan does not read the field. */
  private final int[] outputs;

  private final int corruptRecordOutput;
  private FlatVectorBuilder[] builders;
  private int size;

  SparkTextRows(ScanSpec scan, SparkTextOptions dialect, int batchSize) {
    this.scan = scan;
    this.mode = dialect.mode();
    this.batchSize = batchSize;
    List<ScanColumn> read = scan.outputColumns().stream().filter(ScanColumn::isStored).toList();
    List<String> readNames = read.stream().map(ScanColumn::name).toList();
    Set<String> stored =
        scan.fileColumns().stream().map(column -> column.name()).collect(Collectors.toSet());
    int corruptRecord = -1;
    for (SparkColumn column : SparkColumn.of(scan.tableParameters())) {
      if (column.name().equals(dialect.corruptRecordColumn())) {
        corruptRecord = readNames.indexOf(column.lowerCaseName());
      } else if (stored.contains(column.lowerCaseName())) {
        fields.add(column);
      }
    }
    corruptRecordOutput = corruptRecord;
    outputs = fields.stream().mapToInt(field -> readNames.indexOf(field.lowerCaseName())).toArray();
    defaults = fields.stream().map(SparkValues::existenceDefault).toArray();
    outputTypes = read.stream().map(ScanColumn::type).toList();
    builders = FlatVectorBuilder.createWithSharedSizeLimit(outputTypes, 0);
  }

  /** Returns whether the scan's result depends on which records are malformed. */
  boolean needsAllFields() {
    return mode != SparkOptions.Mode.PERMISSIVE || corruptRecordOutput >= 0;
  }

  /** Returns the builder of a field; null if the scan does not read the field. */
  @Nullable FlatVectorBuilder builder(int field) {
    return outputs[field] < 0 ? null : builders[outputs[field]];
  }

  /** Adds a row whose values the caller sets, and returns its position. */
  int addRow() {
    for (FlatVectorBuilder builder : builders) {
      builder.add();
    }
    return size++;
  }

  /**
   * Adds a record with a value for each field, unless the mode drops it.
   *
   * @param malformedText the record's text if it is malformed
   */
  void add(@Nullable Object[] values, @Nullable String malformedText) {
    if (malformedText != null && mode == SparkOptions.Mode.FAILFAST) {
      // The message shows no value, because a policy may hide the record.
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE,
          "A file has a malformed record, and the table has Spark's option mode = 'FAILFAST'. Correct the file, or create the table with another mode");
    }
    if (malformedText != null && mode == SparkOptions.Mode.DROPMALFORMED) {
      return;
    }
    int row = addRow();
    for (int field = 0; field < outputs.length; field++) {
      if (outputs[field] >= 0) {
        set(outputs[field], row, requireUncut(field, values[field]));
      }
    }
    set(corruptRecordOutput, row, malformedText);
  }

  /** Checks the length of a value that the scan reads, and returns the value. */
  @Nullable Object requireUncut(int field, @Nullable Object value) {
    SparkColumn column = fields.get(field);
    DataType type = column.type().type();
    return scan.allowsLongTexts() ? value : SparkValues.requireUncut(column.name(), type, value);
  }

  private void set(int output, int row, @Nullable Object value) {
    if (output >= 0) {
      Literals.writeValue(builders[output], row, outputTypes.get(output), value);
    }
  }

  boolean isFull() {
    return size >= batchSize || (builders.length > 0 && builders[0].addedBytes() > MAX_BATCH_BYTES);
  }

  /** Removes the collected rows and returns them; null if there are none. */
  @Nullable VectorBatch takeBatch() {
    if (size == 0) {
      return null;
    }
    VectorBatch batch =
        new VectorBatch(
            size, Arrays.stream(builders).map(FlatVectorBuilder::build).toArray(Vector[]::new));
    builders = FlatVectorBuilder.createWithSharedSizeLimit(outputTypes, 0);
    size = 0;
    return batch;
  }
}
