package io.nyala.storage.text;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.vector.Vector;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses lines of delimited text or of CSV with quoted fields. */
final class DelimitedLineFormat implements LineFormat {
  private final List<ScanColumn> columns;
  private final FieldRanges ranges;
  private final TextLayout layout;

  /** Splits CSV lines into fields; null unless the format is CSV. */
  private final @Nullable CsvLineSplitter csvSplitter;

  private final TextColumnParser parser;

  /** Number of fields that a complete line has, including those that the scan does not read. */
  private final int fieldCount;

  /**
   * Creates a format for one scan.
   *
   * @param columns the columns that the scan reads from the file, in order
   * @param zone time zone of the session
   */
  DelimitedLineFormat(
      ScanSpec scan, List<ScanColumn> columns, StorageFormat storage, int maxLines, ZoneId zone) {
    this.columns = columns;
    this.ranges =
        new FieldRanges(columns.stream().mapToInt(ScanColumn::ordinal).toArray(), maxLines);
    boolean csv = storage.kind() == StorageFormat.Kind.CSV;
    this.layout =
        csv
            ? new TextLayout(
                null,
                new byte[1],
                false,
                (byte) 0,
                null,
                false,
                false,
                true,
                new TimestampFormats(Map.of()))
            : TextLayout.of(storage);
    this.csvSplitter = csv ? new CsvLineSplitter(storage) : null;
    this.parser = new TextColumnParser(layout, zone);
    this.fieldCount = scan.fileColumns().size();
  }

  @Override
  public Vector[] parseLines(byte[] data, int[] starts, int[] ends, int lines) {
    byte[] fields = data;
    byte[] delimiter = layout.fieldDelimiter();
    if (csvSplitter != null) {
      csvSplitter.splitLines(data, starts, ends, lines, ranges);
      fields = csvSplitter.fieldBytes();
    } else if (delimiter != null) {
      ranges.splitLines(data, starts, ends, lines, delimiter);
    } else {
      ranges.splitLines(
          data, starts, ends, lines, layout, layout.lastColumnTakesRest(), fieldCount);
    }
    Vector[] vectors = new Vector[columns.size()];
    for (int slot = 0; slot < vectors.length; slot++) {
      vectors[slot] =
          parser.parse(
              columns.get(slot).type(), fields, ranges.starts(slot), ranges.lengths(slot), lines);
    }
    return vectors;
  }
}
