package io.nyala.transfer.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The fields of one row of a CSV file, as ranges of UTF-8 bytes without quotes and escapes. The
 * rows of a block of the file share their arrays. A row never changes, so it may be kept.
 *
 * @param bounds two entries for each field: its start, and its end together with its flags
 * @param size the number of fields. An empty line has one empty field
 * @param line the line on which the row begins
 * @param lineCount the number of lines of the row, which is 1 unless a field has line breaks
 */
@SuppressWarnings("ArrayRecordComponent") // rows are never compared
record CsvRow(byte[] data, int[] bounds, int firstBound, int size, long line, int lineCount) {
  /** The field was written in quotes. */
  static final int QUOTED = 1 << 30;

  /** The quoted field contains a separator, a quote or a line break. */
  static final int NEEDS_QUOTES = 1 << 29;

  /** The field was written with escape characters or doubled quotes. */
  static final int ESCAPED = 1 << 28;

  /** The bits that the flags leave for an offset. */
  static final int OFFSET_MASK = (1 << 28) - 1;

  int start(int field) {
    return bounds[firstBound + 2 * field];
  }

  int end(int field) {
    return bounds[firstBound + 2 * field + 1] & OFFSET_MASK;
  }

  boolean isQuoted(int field) {
    return (bounds[firstBound + 2 * field + 1] & QUOTED) != 0;
  }

  /** Returns whether a quoted field contains a separator, a quote or a line break. */
  boolean needsQuotes(int field) {
    return (bounds[firstBound + 2 * field + 1] & NEEDS_QUOTES) != 0;
  }

  boolean isEscaped(int field) {
    return (bounds[firstBound + 2 * field + 1] & ESCAPED) != 0;
  }

  String text(int field) {
    return new String(data, start(field), end(field) - start(field), UTF_8);
  }

  List<String> texts() {
    return IntStream.range(0, size).mapToObj(this::text).toList();
  }
}
