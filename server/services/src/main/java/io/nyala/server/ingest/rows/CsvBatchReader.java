package io.nyala.server.ingest.rows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads CSV as RFC 4180 defines it, and also accepts other delimiters and lines that end with only
 * a line feed. Only an unquoted field can stand for NULL. Empty lines are skipped, except in
 * single-column input, where an empty line is a row.
 */
final class CsvBatchReader {
  private static final int END_OF_INPUT = -1;
  private static final int MAX_FIELDS = 100_000;

  private final BatchBody body;
  private final BatchFormat format;
  private final PostedRowValidator rows;
  private final char[] buffer = new char[8 << 10];
  private final StringBuilder field = new StringBuilder();
  private final List<@Nullable String> fields = new ArrayList<>();
  private int position;
  private int limit;
  private long line = 1;
  private long recordStartLine = 1;
  private boolean isEmptyLine;

  CsvBatchReader(BatchBody body, BatchFormat format, PostedRowValidator rows) {
    this.body = body;
    this.format = format;
    this.rows = rows;
  }

  void readAll() throws IOException {
    try {
      int[] columns = IntStream.range(0, rows.columnCount()).toArray();
      if (format.hasHeader() && readRecord()) {
        columns =
            fields.stream()
                .mapToInt(name -> rows.indexOf(name == null ? format.nullText() : name.strip()))
                .toArray();
      }
      while (readRecord()) {
        if (!isEmptyLine || columns.length == 1) {
          addRow(columns);
        }
      }
    } catch (BatchRefusal e) {
      throw e.atLine(recordStartLine);
    }
  }

  private void addRow(int[] columns) throws IOException {
    if (fields.size() != columns.length) {
      throw BatchRefusal.invalid(
          "the record has %s fields, but the %s has %s columns. Check the delimiter and the quotes"
              .formatted(fields.size(), format.hasHeader() ? "header" : "table", columns.length));
    }
    rows.beginRow();
    for (int i = 0; i < columns.length; i++) {
      if (columns[i] >= 0) {
        rows.addText(columns[i], fields.get(i));
      }
    }
    rows.endRow();
  }

  /** Reads the next record into {@link #fields}. Returns false at the end of the body. */
  private boolean readRecord() {
    body.beginRow();
    recordStartLine = line;
    fields.clear();
    int next = read();
    if (next == END_OF_INPUT) {
      return false;
    }
    isEmptyLine = next == '\n' || next == '\r';
    while (true) {
      field.setLength(0);
      boolean isQuoted = next == '"';
      next = isQuoted ? readQuoted() : readUnquoted(next);
      fields.add(!isQuoted && format.nullText().contentEquals(field) ? null : field.toString());
      if (next != format.delimiter()) {
        break;
      }
      if (fields.size() == MAX_FIELDS) {
        throw BatchRefusal.invalid("the record has more than " + MAX_FIELDS + " fields");
      }
      next = read();
    }
    if (next == '\r' ? read() != '\n' : next != '\n' && next != END_OF_INPUT) {
      throw BatchRefusal.invalid(
          "a field must end with the delimiter or the line. Quote the field, and double its"
              + " quotes");
    }
    return true;
  }

  /** Reads a field, and returns the character after it. */
  private int readUnquoted(int first) {
    int next = first;
    while (next != format.delimiter() && next != '\n' && next != '\r' && next != END_OF_INPUT) {
      field.append((char) next);
      next = read();
    }
    return next;
  }

  /** Reads a field after its opening quote, and returns the character after the closing quote. */
  private int readQuoted() {
    while (true) {
      int next = read();
      if (next == END_OF_INPUT) {
        throw BatchRefusal.invalid("a quote is not closed");
      }
      if (next == '"') {
        next = read();
        if (next != '"') {
          return next;
        }
      }
      field.append((char) next);
    }
  }

  private int read() {
    if (position == limit) {
      position = 0;
      limit = Math.max(0, body.read(buffer, 0, buffer.length));
      if (limit == 0) {
        return END_OF_INPUT;
      }
    }
    char next = buffer[position++];
    line += next == '\n' ? 1 : 0;
    return next;
  }
}
