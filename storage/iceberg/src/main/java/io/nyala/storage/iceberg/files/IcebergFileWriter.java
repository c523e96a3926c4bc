package io.nyala.storage.iceberg.files;

import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileWriter;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Metrics;

/**
 * Writes one file of an Iceberg table. Checks each row against the schema, and collects the metrics
 * that the manifest stores.
 */
public final class IcebergFileWriter implements FileWriter {
  private final FileWriter writer;
  private final SchemaConstraintChecker constraintChecks;
  private final List<ColumnMetrics> columnMetrics;
  private final DataFiles.Builder manifestEntryBuilder;

  IcebergFileWriter(
      FileWriter writer,
      SchemaConstraintChecker constraintChecks,
      List<ColumnMetrics> columnMetrics,
      DataFiles.Builder manifestEntryBuilder) {
    this.writer = writer;
    this.constraintChecks = constraintChecks;
    this.columnMetrics = columnMetrics;
    this.manifestEntryBuilder = manifestEntryBuilder;
  }

  @Override
  public void write(ColumnView[] columns, int[] rows, int count) throws IOException {
    constraintChecks.check(columns, rows, count);
    writer.write(columns, rows, count);
    for (int i = 0; i < columnMetrics.size(); i++) {
      columnMetrics.get(i).add(columns[i], rows, count);
    }
  }

  @Override
  public long bufferBytes() {
    return writer.bufferBytes();
  }

  @Override
  public void flush() throws IOException {
    writer.flush();
  }

  @Override
  public long rows() {
    return writer.rows();
  }

  @Override
  public long writtenBytes() {
    return writer.writtenBytes();
  }

  @Override
  public long finish() throws IOException {
    long length = writer.finish();
    Metrics metrics =
        new Metrics(
            rows(),
            null,
            new HashMap<>(),
            new HashMap<>(),
            new HashMap<>(),
            new HashMap<>(),
            new HashMap<>());
    columnMetrics.forEach(column -> column.addToFileMetrics(metrics));
    manifestEntryBuilder.withFileSizeInBytes(length).withMetrics(metrics);
    return length;
  }

  /** Returns the file's manifest entry. Call this method only after {@link #finish}. */
  public DataFile manifestEntry() {
    return manifestEntryBuilder.build();
  }

  @Override
  public void abandon() {
    writer.abandon();
  }
}
