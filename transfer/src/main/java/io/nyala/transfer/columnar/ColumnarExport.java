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
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Writes the Parquet or Avro file of an export. Times with a zone are stored as timestamps in UTC,
 * and the file records which those are. Hive reads Avro's timestamps only in milliseconds, so the
 * file has that unit until a finer time arrives, and is then written again with a finer unit.
 */
public final class ColumnarExport implements RowWriter {
  private enum AvroUnit {
    MILLIS,
    MICROS,
    NANOS
  }

  private final Path file;
  private final TransferFormat format;
  private final ConsolePrompter console;
  private final List<Column> storedColumns = new ArrayList<>();
  private final List<Column> zonedColumns = new ArrayList<>();
  private AvroUnit unit = AvroUnit.MILLIS;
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
      return ParquetTableWriter.createForExport(storage.fileSystem(), storage.config(), write, path)
          .addMetadata(metadata);
    }
    Schema schema =
        AvroTableSchema.parse(
            AvroWriteSchema.of(write.table(), write.columns(), Map.of())
                .toString()
                .replace("\"timestamp-millis\"", "\"timestamp-" + unitName() + "\""));
    metadata.forEach(schema::addProp);
    return AvroFileWriter.createForExport(
        storage.fileSystem(), write, path, schema, unit != AvroUnit.MILLIS);
  }

  private String unitName() {
    return unit.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void write(@Nullable Object[] row) throws IOException {
    AvroUnit needed = format == TransferFormat.AVRO ? finestUnit(Arrays.asList(row)) : unit;
    if (needed.compareTo(unit) > 0) {
      unit = needed;
      rewrite();
      console.note(
          "The file gets the type timestamp-"
              + unitName()
              + " to keep all digits of its times. Hive reads that type as BIGINT");
    }
    writer.write(row);
  }

  private static AvroUnit finestUnit(Collection<?> values) {
    AvroUnit finest = AvroUnit.MILLIS;
    for (Object value : values) {
      AvroUnit needed = AvroUnit.MILLIS;
      if (value instanceof TimestampValue time && time.nanos() % 1_000_000 != 0) {
        needed = time.nanos() % 1_000 == 0 ? AvroUnit.MICROS : AvroUnit.NANOS;
      } else if (value instanceof List<?> elements) {
        needed = finestUnit(elements);
      } else if (value instanceof Map<?, ?> entries) {
        needed = finestUnit(entries.values());
      }
      finest = needed.compareTo(finest) > 0 ? needed : finest;
    }
    return finest;
  }

  private void rewrite() throws IOException {
    writer.finish();
    Path coarse = Files.move(file, file.resolveSibling(file.getFileName() + "-coarse"));
    writer = new ColumnarWriter(file, format, storedColumns, this::createFile);
    new ColumnarFile(coarse, format, console)
        .read(
            row -> {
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
