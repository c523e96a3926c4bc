package io.nyala.transfer.read;

import java.util.List;

/**
 * Recognizes a quote that is only text, such as one before a title, and that a later inch sign
 * seems to close. The rows between the two would silently become a part of one value.
 */
final class SwallowedRows {
  private SwallowedRows() {}

  /** Returns whether each line of a row with several lines is a whole row if quotes are text. */
  static boolean isSuspect(CsvRow row, char separator) {
    for (int field = 0; field < row.size() && row.size() > 1; field++) {
      // Doubled quotes show that the writer did quote the field.
      if (row.isQuoted(field)
          && row.needsQuotes(field)
          && !row.isEscaped(field)
          && holdsWholeRows(row, field, separator)) {
        return true;
      }
    }
    return false;
  }

  private static boolean holdsWholeRows(CsvRow row, int field, char separator) {
    List<String> lines = (row.text(field) + '"').lines().filter(line -> !line.isEmpty()).toList();
    int last = lines.size() - 1;
    for (int i = 0; i <= last; i++) {
      long outside = i == 0 ? field : i == last ? row.size() - 1 - field : 0;
      if (outside + lines.get(i).chars().filter(c -> c == separator).count() != row.size() - 1) {
        return false;
      }
    }
    if (last == 0 || ",; ".indexOf(separator) < 0) {
      return last > 0;
    }
    // Addresses and sentences have these separators too, so the lines must also begin like rows.
    return (last > 1 && row.size() > 3)
        || (CsvSample.isNumeric(row.text(0))
            && lines.stream()
                .skip(1)
                .allMatch(
                    line -> CsvSample.isNumeric(line.split(String.valueOf(separator), -1)[0])));
  }

  static String describe(CsvRow row) {
    long line = row.line();
    return "Quotes join the lines "
        + line
        + " to "
        + (line + row.lineCount() - 1)
        + " into one row, but each of these lines could be a row";
  }
}
