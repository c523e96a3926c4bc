package io.nyala.transfer.read;

/**
 * How a CSV file separates and quotes its fields. The separator, the quote and the escape character
 * may be {@link #NONE}.
 *
 * @param separatorText one character, or several with at most {@link #MAX_SEPARATOR_BYTES}
 * @param escape makes a following separator, quote, line break or escape character ordinary text,
 *     inside and outside quotes, and turns n, r and t into LF, CR and tab. Before any other
 *     character it is ordinary text itself. A quote inside quotes may always be doubled instead
 * @param allowsSpacesBeforeQuotes whether spaces may stand between a separator and an opening
 *     quote. Spaces and tabs after a closing quote are always ignored
 */
record CsvDialect(String separatorText, char quote, char escape, boolean allowsSpacesBeforeQuotes) {
  /** Stands for a character that the dialect lacks, such as the separator of a single column. */
  static final char NONE = '\ufffe';

  static final int MAX_SEPARATOR_BYTES = 8;

  CsvDialect(char separator, char quote, char escape, boolean allowsSpacesBeforeQuotes) {
    this(String.valueOf(separator), quote, escape, allowsSpacesBeforeQuotes);
  }

  /** Returns the first character of the separator. */
  char separator() {
    return separatorText.charAt(0);
  }

  CsvDialect withQuote(char otherQuote) {
    return new CsvDialect(separatorText, otherQuote, escape, allowsSpacesBeforeQuotes);
  }

  CsvDialect withEscape(char otherEscape) {
    return new CsvDialect(separatorText, quote, otherEscape, allowsSpacesBeforeQuotes);
  }

  /** Returns whether any run of spaces and tabs is one separator, except at the ends of a line. */
  boolean hasAlignedColumns() {
    return separatorText.equals(" ") && allowsSpacesBeforeQuotes;
  }
}
