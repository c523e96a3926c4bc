package io.nyala.transfer.read;

import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.exported.CsvHeadings;
import io.nyala.transfer.exported.ExportedColumn;
import io.nyala.transfer.value.FormulaGuard;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A CSV file that has the form of an export in every line: one header, all text in quotes, and
 * other values without quotes in the plain notation. The search for that form ends at the first
 * field that differs, which is in the first rows of nearly all other files.
 */
public final class ExportedCsv {
  private static final List<Character> SEPARATORS = List.of(',', '\t', ';', '|', '\001');
  private static final Set<String> WORDS_OF_VALUES = Set.of("true", "false", "NaN", "Infinity");

  private static final Set<String> WORDS_FOR_NULL = Set.of("NULL", "NA");

  private final InputFile file;
  private final Charset encoding;
  private final char separator;
  private final List<String> headings = new ArrayList<>();
  private final List<ExportedColumn> columns = new ArrayList<>();
  private boolean hasRows;
  private boolean hasBareWordsAsHeading;
  private boolean hasBareHeading;
  private boolean hasBareValue;
  private boolean hasNeedlessQuotes;
  private boolean hasNull;
  private boolean hasEmptyText;
  private boolean hasRowOfNulls;

  private ExportedCsv(InputFile file, Charset encoding, char separator) {
    this.file = file;
    this.encoding = encoding;
    this.separator = separator;
  }

  /**
   * Returns the file if it has the form of an export.
   *
   * @param options must give the encoding
   */
  public static Optional<ExportedCsv> find(
      InputFile file, TransferFormat format, ReadOptions options) throws IOException {
    Set<Character> separators = new LinkedHashSet<>();
    if (options.separator != null) {
      separators.add(options.separator.charAt(0));
    } else {
      separators.add(format == TransferFormat.TSV ? '\t' : ',');
      separators.addAll(SEPARATORS);
    }
    for (char separator : separators) {
      ExportedCsv candidate = new ExportedCsv(file, options.encoding, separator);
      if (candidate.hasForm()) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  private boolean hasForm() throws IOException {
    try (InputStream in = Utf8Stream.open(file, encoding)) {
      CsvTokenizer rows =
          new CsvTokenizer(new CsvDialect(separator, '"', CsvDialect.NONE, false), in, 1, false);
      CsvRow header = rows.next();
      if (header == null || !addHeader(header)) {
        return false;
      }
      for (CsvRow row = rows.next(); row != null; row = rows.next()) {
        if (!addRow(row) || (hasBareWordsAsHeading && hasBareValue)) {
          return false;
        }
        hasRows = true;
      }
      return true;
    } catch (CsvTokenizer.SyntaxException e) {
      return false;
    }
  }

  private boolean addHeader(CsvRow header) {
    for (int i = 0; i < header.size(); i++) {
      String heading = header.text(i);
      boolean isIdentifier = CsvHeadings.isIdentifier(heading);
      if (header.isQuoted(i) ? isIdentifier : !CsvHeadings.isReadableWithoutQuotes(heading)) {
        return false;
      }
      hasBareWordsAsHeading |= !header.isQuoted(i) && !isIdentifier;
      hasBareHeading |= !header.isQuoted(i);
      hasNeedlessQuotes |= header.isQuoted(i) && !header.needsQuotes(i);
      headings.add(FormulaGuard.removeApostrophe(heading));
      columns.add(new ExportedColumn());
    }
    return true;
  }

  private boolean addRow(CsvRow row) {
    if (row.size() != columns.size()) {
      return false;
    }
    byte[] data = row.data();
    boolean isRowOfNulls =
        !row.isQuoted(0)
            && row.end(0) - row.start(0) == 2
            && data[row.start(0)] == '\\'
            && data[row.start(0) + 1] == 'N';
    boolean hasValue = false;
    for (int i = isRowOfNulls ? 1 : 0; i < row.size(); i++) {
      boolean isQuoted = row.isQuoted(i);
      boolean isEmpty = row.start(i) == row.end(i);
      if (isEmpty && !isQuoted) {
        hasNull = true;
      } else if (columns.get(i).add(data, row.start(i), row.end(i), isQuoted)) {
        hasValue = true;
        hasEmptyText |= isEmpty;
        hasBareValue |= !isQuoted;
        hasNeedlessQuotes |= isQuoted && !row.needsQuotes(i);
      } else {
        return false;
      }
    }
    hasRowOfNulls |= isRowOfNulls;
    return hasValue != isRowOfNulls;
  }

  public char separator() {
    return separator;
  }

  public List<String> headings() {
    return headings;
  }

  public List<ExportedColumn> columns() {
    return columns;
  }

  /**
   * Returns whether the file shows that its quotes mean text. Otherwise other programs write the
   * same form: a file of numbers, one that quotes only where it must, or one that quotes all.
   */
  public boolean isDistinctive() {
    return hasRowOfNulls
        || (hasNull && hasEmptyText)
        || (hasNeedlessQuotes
            && (hasBareHeading || hasBareValue || !hasRows)
            && IntStream.range(0, headings.size()).noneMatch(this::mayBeValue));
  }

  private boolean mayBeValue(int heading) {
    return WORDS_FOR_NULL.contains(headings.get(heading))
        || (WORDS_OF_VALUES.contains(headings.get(heading)) && columns.get(heading).hasWords());
  }

  /** Returns whether the points in numbers may separate thousands, as they do in German files. */
  public boolean mayHaveThousands() {
    return separator == ';'
        && columns.stream().anyMatch(ExportedColumn::hasPoints)
        && columns.stream().noneMatch(ExportedColumn::hasClearDecimalPoint);
  }
}
