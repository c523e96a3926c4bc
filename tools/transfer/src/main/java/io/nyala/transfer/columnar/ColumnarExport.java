package io.nyala.transfer.columnar;

import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.avro.AvroFileWriter;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.avro.schema.AvroWriteSchema;
import io.nyala.storage.format.FileWriter;
import io.nyala.storage.parquet.ParquetTableWriter;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.exported.RecordedTypes;
import io.nyala.transfer.value.RowWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.hadoop.fs.FileSystem;
import org.jspecify.annotations.Nullable;

/**
 * Writes the Parquet or Avro file of an export. Times with a zone are stored as timestamps in UTC,
 * and the file records which those are. Hive reads Avro's timestamps only in milliseconds, so the
 * file has that unit until a finer time arrives, and is then written again with a finer unit. A
 * Parquet file has Hive's INT96 until a distant time arrives, on which the readers of INT96
 * disagree.
 */
public final class ColumnarExport implements RowWriter {
  private enum TimeType {
    MILLIS,
    MICROS,
    NANOS,
    INT96
  }

  /** Arrow reads INT96 as 64-bit nanoseconds, which overflow beyond this distance from 1970. */
  private static final long MAX_SECONDS_OF_NANOS = Long.MAX_VALUE / 1_000_000_000 - 1;

  private final Path file;
  private final TransferFormat format;
  private final ConsolePrompter console;
  private final List<Column> storedColumns = new ArrayList<>();
  private final List<Column> zonedColumns = new ArrayList<>();
  private boolean hasMicros;
  private boolean hasNanos;
  private boolean hasDistantTime;
  private TimeType timeType;
  private ColumnarWriter writer;

  /** Creates an ORC, Parquet or Avro file, in a directory that is private to the export. */
  public static RowWriter create(
      Path file, TransferFormat format, List<Column> columns, ConsolePrompter console)
      throws IOException {
    return format == TransferFormat.ORC
        ? new ColumnarWriter(file, columns)
        : new ColumnarExport(file, format, columns, console);
  }

  private ColumnarExport(
      Path file, TransferFormat format, List<Column> columns, ConsolePrompter console)
      throws IOException {
    this.file = file;
    this.format = format;
    this.console = console;
    this.timeType = neededTimeType();
    for (Column column : columns) {
      Column stored = new Column(column.name(), RecordedTypes.withoutZones(column.type()), "");
      storedColumns.add(stored);
      if (!stored.type().equals(column.type())) {
        zonedColumns.add(column);
        console.note("Column " + column.name() + " is written as a TIMESTAMP in UTC");
      }
    }
    this.writer = new ColumnarWriter(file, format, storedColumns, this::createFile);
  }

  private FileWriter createFile(
      LocalStorage storage, WriteSpec write, org.apache.hadoop.fs.Path path) throws IOException {
    Map<String, String> metadata =
        zonedColumns.isEmpty()
            ? Map.of()
            : Map.of(RecordedTypes.KEY, RecordedTypes.encode(zonedColumns));
    if (format == TransferFormat.PARQUET) {
      FileSystem files = storage.fileSystem();
      ParquetTableWriter parquet =
          timeType == TimeType.MICROS
              ? ParquetTableWriter.createWithMicroseconds(files, storage.config(), write, path)
              : ParquetTableWriter.create(files, storage.config(), write, path);
      return parquet.addMetadata(metadata);
    }
    Schema schema =
        AvroTableSchema.parse(
            AvroWriteSchema.of(write.table(), write.columns(), Map.of())
                .toString()
                .replace("\"timestamp-millis\"", "\"timestamp-" + unitName() + "\""));
    metadata.forEach(schema::addProp);
    return AvroFileWriter.createForExport(
        storage.fileSystem(), write, path, schema, timeType != TimeType.MILLIS);
  }

  private String unitName() {
    return timeType.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void write(@Nullable Object[] row) throws IOException {
    for (Object value : row) {
      examineTimes(value);
    }
    if (neededTimeType() != timeType) {
      timeType = neededTimeType();
      rewrite();
      if (format == TransferFormat.AVRO) {
        console.note(
            "The file gets the type timestamp-"
                + unitName()
                + " to keep all digits of its times. Hive reads that type as BIGINT");
      }
    }
    writer.write(row);
  }

  private void examineTimes(@Nullable Object value) {
    if (value instanceof TimestampValue time) {
      hasMicros |= time.nanos() % 1_000_000 != 0;
      hasNanos |= time.nanos() % 1_000 != 0;
      hasDistantTime |= Math.abs(time.seconds()) > MAX_SECONDS_OF_NANOS;
    } else if (value instanceof List<?> elements) {
      elements.forEach(this::examineTimes);
    } else if (value instanceof Map<?, ?> entries) {
      entries.keySet().forEach(this::examineTimes);
      entries.values().forEach(this::examineTimes);
    }
  }

  private TimeType neededTimeType() {
    if (format == TransferFormat.AVRO) {
      return hasNanos ? TimeType.NANOS : hasMicros ? TimeType.MICROS : TimeType.MILLIS;
    }
    if (!hasDistantTime) {
      return TimeType.INT96;
    }
    if (hasNanos) {
      throw new CommandException(
          "The rows cannot be exported as parquet. They have nanoseconds, and times outside the"
              + " years 1678 to 2261, and other programs misread the only type that holds both."
              + " Export to another format, or change the column with --query");
    }
    return TimeType.MICROS;
  }

  private void rewrite() throws IOException {
    writer.finish();
    Path coarse = Files.move(file, file.resolveSibling(file.getFileName() + "-coarse"));
    writer = new ColumnarWriter(file, format, storedColumns, this::createFile);
    new ColumnarFile(coarse, format, console)
        .read(row -> {
          try {
            writer.write(row);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    Files.delete(coarse);
  }

  /**
   * Returns the error for a type or a value that a writer of tables has refused. The writer's
   * advice concerns tables, and is replaced.
   */
  public static CommandException refusalError(TransferFormat format, NyalaException refusal) {
    String cause =
        String.valueOf(refusal.getMessage())
            .replaceFirst("^Table nyala\\.export cannot be written: ", "")
            .replace("nyala.export.", "")
            .replace("an Iceberg column", "a file")
            .replaceFirst("(?s)\\. \\p{Lu}.*", "");
    return new CommandException(
        "The rows cannot be exported as "
            + format.name().toLowerCase(Locale.ROOT)
            + ". "
            + Character.toUpperCase(cause.charAt(0))
            + cause.substring(1)
            + ". Export to another format, or change the column with --query",
        refusal);
  }

  @Override
  public void finish() throws IOException {
    writer.finish();
  }

  @Override
  public void close() {
    writer.close();
  }
}
