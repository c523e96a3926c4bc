package io.nyala.transfer.write;

import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.transfer.ScratchDirectory;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.columnar.ColumnarWriter;
import io.nyala.transfer.value.RowWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The file that an export writes. The file is written in a hidden directory beside the target and
 * renamed when it is complete, so that readers never see a partial file.
 *
 * @param separator the separator of CSV and TSV fields
 * @param guardsFormulas whether CSV and TSV text that looks like a spreadsheet formula gets a
 *     leading apostrophe; see {@link FormulaGuard}
 */
public record ExportFile(
    Path path, TransferFormat format, boolean overwrites, char separator, boolean guardsFormulas) {
  /** Supplies the rows. */
  public interface RowSupplier {
    /** Returns the next row of typed values; null at the end. */
    @Nullable Object @Nullable [] next() throws SQLException;
  }

  /** Checks the target path and the format, before the query runs. */
  public void requireWritable() {
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw new CommandException(path + " is not a regular file. Give the name of a file");
    }
    if (!overwrites && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      throw existsError();
    }
    if (!Files.isDirectory(path.toAbsolutePath().getParent())) {
      throw new CommandException("The directory of " + path + " does not exist. Create it first");
    }
    if (TransferFormat.hasGzipExtension(path) && !format.isText()) {
      throw new CommandException(
          "Only CSV, TSV and JSON can be written with gzip. Remove .gz from " + path);
    }
  }

  private CommandException existsError() {
    return new CommandException(path + " exists. Add --overwrite to replace it");
  }

  /** Writes all rows and returns their number. After an error, an existing file is unchanged. */
  public long write(List<Column> columns, RowSupplier rows, ConsolePrompter console)
      throws IOException, SQLException {
    long count = 0;
    try (ScratchDirectory scratch = ScratchDirectory.createBeside(path)) {
      Path partial = scratch.newPath();
      try (RowWriter writer = open(partial, withDistinctNames(columns, console), console)) {
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
          writer.write(row);
          console.progress().show("Exporting", ++count, 0);
        }
        writer.finish();
      }
      renameToTarget(partial);
    }
    return count;
  }

  /**
   * Appends a number to repeated column names. A join can return a name twice, and most readers
   * would then drop one of the columns.
   */
  private static List<Column> withDistinctNames(List<Column> columns, ConsolePrompter console) {
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    columns.forEach(column -> taken.add(column.name()));
    Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    List<Column> distinct = new ArrayList<>();
    for (Column column : columns) {
      String name = column.name();
      if (!seen.add(name)) {
        for (int number = 2; !taken.add(name); number++) {
          name = column.name() + "_" + number;
        }
        console.note(
            "Column "
                + (distinct.size() + 1)
                + " is named "
                + name
                + ", because an earlier column has the same name");
      }
      distinct.add(new Column(name, column.type(), ""));
    }
    return distinct;
  }

  private RowWriter open(Path file, List<Column> columns, ConsolePrompter console)
      throws IOException {
    return switch (format) {
      case CSV, TSV -> new CsvRowWriter(openStream(file), columns, separator, guardsFormulas);
      case JSON, JSONL ->
          new JsonRowWriter(openStream(file), columns, format == TransferFormat.JSON);
      case XLSX, XLS -> new SheetRowWriter(file, format, columns);
      case PARQUET, AVRO ->
          new ColumnarWriter(file, format, withZonedTimestampsAsUtc(columns, console));
      case ORC -> new ColumnarWriter(file, format, columns);
    };
  }

  private OutputStream openStream(Path file) throws IOException {
    OutputStream out = Files.newOutputStream(file);
    return new BufferedOutputStream(
        TransferFormat.hasGzipExtension(path) ? new GZIPOutputStream(out) : out);
  }

  private static List<Column> withZonedTimestampsAsUtc(
      List<Column> columns, ConsolePrompter console) {
    List<Column> stored = new ArrayList<>();
    for (Column column : columns) {
      boolean hasZone = column.type().kind() == TypeKind.TIMESTAMPLOCALTZ;
      if (hasZone) {
        console.note("Column " + column.name() + " is written as a TIMESTAMP in UTC");
      }
      stored.add(hasZone ? new Column(column.name(), DataType.TIMESTAMP, "") : column);
    }
    return stored;
  }

  private void renameToTarget(Path partial) throws IOException {
    try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    if (!overwrites) {
      try {
        Files.move(partial, path);
      } catch (FileAlreadyExistsException e) {
        throw existsError();
      }
      return;
    }
    // Keep the permissions of the replaced file, so that a private file does not become readable by
    // others.
    if (Files.exists(path)
        && path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(partial, Files.getPosixFilePermissions(path));
    }
    Files.move(partial, path, StandardCopyOption.ATOMIC_MOVE);
  }
}
