package io.nyala.transfer.read;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;

/**
 * How a CSV file separates and quotes its fields.
 *
 * @param allowsSpacesAroundQuotes whether spaces may stand between a separator and a quote
 */
record CsvDialect(char separator, boolean hasQuotes, boolean allowsSpacesAroundQuotes) {
  /**
   * The separator for a file with a single column. The parser always needs a separator, so it gets
   * a Unicode noncharacter, which does not occur in text and thus never splits a line. {@link
   * #NO_QUOTE} disables quoting in the same way.
   */
  static final char NO_SEPARATOR = '\ufffe';

  private static final char NO_QUOTE = '\uffff';
  private static final int MAX_FIELDS = 100_000;

  /**
   * The fields of one row: the line on which the row begins, the text of each field, and whether
   * the field was quoted.
   */
  record Fields(long line, List<String> texts, List<Boolean> areQuoted) {}

  /**
   * Creates a parser that reads the rows of the text.
   *
   * @param isStrict whether a quote that is never closed is an error
   */
  CsvReader<Fields> newParser(Reader text, boolean isStrict) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .quoteCharacter(hasQuotes ? '"' : NO_QUOTE)
        .skipEmptyLines(false)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .allowUnclosedQuote(!isStrict)
        .trimWhitespacesAroundQuotes(allowsSpacesAroundQuotes)
        .build(new FieldCollector(), text);
  }

  /** Returns whether a field with this text cannot be written without quotes. */
  boolean needsQuotes(String text) {
    return text.indexOf(separator) >= 0
        || text.indexOf('"') >= 0
        || text.indexOf('\n') >= 0
        || text.indexOf('\r') >= 0;
  }

  private static final class FieldCollector extends AbstractBaseCsvCallbackHandler<Fields> {
    private Fields fields = new Fields(0, List.of(), List.of());

    @Override
    protected void handleBegin(long line) {
      fields = new Fields(line, new ArrayList<>(), new ArrayList<>());
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
      if (index >= MAX_FIELDS) {
        throw new IllegalArgumentException("The row has more than " + MAX_FIELDS + " fields");
      }
      fields.texts().add(new String(buffer, offset, length));
      fields.areQuoted().add(isQuoted);
    }

    @Override
    protected Fields buildRecord() {
      return fields;
    }
  }
}
