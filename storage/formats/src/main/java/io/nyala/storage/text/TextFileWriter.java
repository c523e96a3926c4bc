package io.nyala.storage.text;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.ColumnView;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Writes delimited lines in the format that LazySimpleSerDe and MultiDelimitSerDe read. */
public final class TextFileWriter extends LineFileWriter {
  private final byte[] delimiter;
  private final TextValueWriter valueWriter;
  private final TextValueWriter lastValueWriter;
  private final List<DataType> columnTypes;

  /**
   * Creates a writer.
   *
   * @param checks returns the check of a column, given whether it takes the rest of its line
   */
  TextFileWriter(
      LineOutput lines,
      StorageFormat storage,
      List<Column> columns,
      Function<Boolean, TextStorabilityCheck> checks) {
    super(lines, storage);
    TextLayout layout = TextLayout.of(storage);
    this.delimiter =
        Objects.requireNonNullElse(layout.fieldDelimiter(), new byte[] {layout.separator()});
    this.valueWriter = new TextValueWriter(layout, out, checks.apply(false));
    this.lastValueWriter =
        new TextValueWriter(layout, out, checks.apply(layout.lastColumnTakesRest()));
    this.columnTypes = columns.stream().map(Column::type).toList();
  }

  /** Creates a writer for a text file, or for a sequence file if the table has that format. */
  public static TextFileWriter create(FileSystem fileSystem, WriteSpec write, Path path)
      throws IOException {
    StorageFormat storage = write.storage().withTableParameters(write.tableParameters());
    LineOutput lines = LineOutput.create(fileSystem, write, path, "");
    return new TextFileWriter(
        lines, storage, write.columns(), takesRest -> TextStorabilityCheck.of(write, takesRest));
  }

  @Override
  void writeRow(ColumnView[] columns, int row) throws IOException {
    for (int c = 0; c < columns.length; c++) {
      if (c > 0) {
        out.write(delimiter);
      }
      (c == columns.length - 1 ? lastValueWriter : valueWriter)
          .write(columnTypes.get(c), columns[c].values(), columns[c].position(row));
    }
  }
}
