package io.nyala.transfer.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;

/**
 * How a CSV file separates and quotes its fields. Each of the three characters may be {@link
 * #NONE}.
 *
 * @param escape makes a following separator, quote, line break or escape character ordinary text,
 *     inside and outside quotes, and turns n, r and t into LF, CR and tab. Before any other
 *     character it is ordinary text itself. A quote inside quotes may always be doubled instead
 * @param allowsSpacesBeforeQuotes whether spaces may stand between a separator and an opening
 *     quote. Spaces and tabs after a closing quote are always ignored
 */
record CsvDialect(char separator, char quote, char escape, boolean allowsSpacesBeforeQuotes) {
  /** Stands for a character that the dialect lacks, such as the separator of a single column. */
  static final char NONE = '\ufffe';

  CsvDialect withQuote(char otherQuote) {
    return new CsvDialect(separator, otherQuote, escape, allowsSpacesBeforeQuotes);
  }

  /** Returns whether any run of spaces and tabs is one separator, except at the ends of a line. */
  boolean hasAlignedColumns() {
    return separator == ' ' && allowsSpacesBeforeQuotes;
  }

  /** Returns a tokenizer for the beginning of a file, which may end inside quotes. */
  CsvTokenizer tokenize(String sample) {
    return new CsvTokenizer(this, new ByteArrayInputStream(sample.getBytes(UTF_8)), 1, true);
  }
}
