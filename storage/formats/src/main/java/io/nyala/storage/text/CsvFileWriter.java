package io.nyala.storage.text;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.vector.BytesVector;
import io.nyala.storage.format.ColumnView;
import java.io.IOException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Writes lines for OpenCSVSerde, whose columns are all STRING. Every value is quoted. NULL is read
 * back as an empty string, so it is written only if the table accepts that. Quote and escape
 * characters in a value are doubled, so that all readers return the original value. Hive's own
 * writer does not double these characters, so readers lose them in files that Hive wrote. If the
 * table has no quote character, values are written unchanged.
 */
public final class CsvFileWriter extends LineFileWriter {

  private final byte separator;
  private final byte quote;
  private final byte escape;
  private final TextStorabilityCheck check;

  /**
   * Creates a writer.
   *
   * @param storage storage format, merged with the table properties
   */
  CsvFileWriter(LineOutput lines, StorageFormat storage, TextStorabilityCheck check) {
    super(lines, storage);
    this.check = check;
    this.separator = CsvLineSplitter.separator(storage);
    this.quote = CsvLineSplitter.quote(storage);
    this.escape = CsvLineSplitter.escape(storage);
  }

  public static CsvFileWriter create(FileSystem fileSystem, WriteSpec write, Path path)
      throws IOException {
    return new CsvFileWriter(
        LineOutput.create(fileSystem, write, path, ""),
        write.storage().withTableParameters(write.tableParameters()),
        TextStorabilityCheck.of(write, false));
  }

  @Override
  void writeRow(ColumnView[] columns, int row) throws IOException {
    for (int c = 0; c < columns.length; c++) {
      if (c > 0) {
        out.write(separator);
      }
      writeValue((BytesVector) columns[c].values(), columns[c].position(row));
    }
  }

  private void writeValue(BytesVector values, int position) throws IOException {
    if (values.isNull(position)) {
      check.requireNullStorable();
      return;
    }
    int start = values.starts()[position];
    check.require(values.data(), start, start + values.lengths()[position], 0);
    if (quote == 0) {
      out.write(values.data(), start, values.lengths()[position]);
      return;
    }
    out.write(quote);
    byte[] data = values.data();
    int end = start + values.lengths()[position];
    for (int i = start; i < end; i++) {
      if (data[i] == quote || data[i] == escape) {
        // The next run begins with this byte again, which doubles it.
        out.write(data, start, i + 1 - start);
        start = i;
      }
    }
    out.write(data, start, end - start);
    out.write(quote);
  }
}
