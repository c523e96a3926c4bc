package io.nyala.server.web.sql;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.statement.ResultSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes a result as CSV (RFC 4180) for spreadsheets. Everything but numbers is quoted, so NULL,
 * which is an empty field, differs from the empty string. Text that a spreadsheet could read as a
 * formula gets an apostrophe in front. Not thread-safe.
 */
public final class CsvText {
  /** Tells Excel that the file is in UTF-8. */
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private final BytesBuilder out = new BytesBuilder();
  private final BytesBuilder value = new BytesBuilder();

  /** Returns one text as a field. */
  public static String fieldOf(String text) {
    CsvText csv = new CsvText();
    csv.value.append(text);
    csv.appendValueAsText();
    return new String(csv.out.array(), 0, csv.out.size(), StandardCharsets.UTF_8);
  }

  /** Returns the lines of a page, valid until the next call. The first page includes the header. */
  ByteBuffer linesOf(ResultPage page) {
    ResultSchema schema = page.schema();
    out.reset();
    if (page.offset() == 0) {
      appendHeader(schema);
    }
    for (ResultPage.Slice slice : page.slices()) {
      ColumnText[] columns = ColumnText.of(schema, slice.batch());
      boolean[] isNumeric = new boolean[columns.length];
      for (int i = 0; i < columns.length; i++) {
        isNumeric[i] = schema.columns().get(i).type().isNumeric();
      }
      for (int row = slice.from(); row < slice.to(); row++) {
        appendRow(columns, isNumeric, row);
      }
    }
    return ByteBuffer.wrap(out.array(), 0, out.size());
  }

  private void appendHeader(ResultSchema schema) {
    out.appendCodePoint(BYTE_ORDER_MARK);
    for (int i = 0; i < schema.columns().size(); i++) {
      if (i > 0) {
        out.append((byte) ',');
      }
      value.reset();
      value.append(schema.columns().get(i).label());
      appendValueAsText();
    }
    endLine();
  }

  private void appendRow(ColumnText[] columns, boolean[] isNumeric, int row) {
    if (hasOnlyNulls(columns, row)) {
      out.append("\\N"); // Readers skip a line that has only commas.
    }
    for (int i = 0; i < columns.length; i++) {
      if (i > 0) {
        out.append((byte) ',');
      }
      if (!columns[i].isNull(row)) {
        columns[i].write(row, value);
        if (isNumeric[i] && !isNegativeInfinity()) {
          out.append(value.array(), 0, value.size());
        } else {
          appendValueAsText();
        }
      }
    }
    endLine();
  }

  private static boolean hasOnlyNulls(ColumnText[] columns, int row) {
    for (ColumnText column : columns) {
      if (!column.isNull(row)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the number is the one that a spreadsheet would read as a formula. */
  private boolean isNegativeInfinity() {
    return value.size() > 1 && value.array()[0] == '-' && value.array()[1] == 'I';
  }

  private void endLine() {
    out.append((byte) '\r');
    out.append((byte) '\n');
  }

  private void appendValueAsText() {
    out.append((byte) '"');
    if (looksLikeFormula()) {
      out.append((byte) '\'');
    }
    byte[] bytes = value.array();
    for (int i = 0; i < value.size(); i++) {
      if (bytes[i] == '"') {
        out.append((byte) '"');
      }
      out.append(bytes[i]);
    }
    out.append((byte) '"');
  }

  /**
   * Skips spaces and control characters, because spreadsheets may trim them. Skips apostrophes too:
   * {@code nyala import} removes one from such text, and must find the one that is added here.
   */
  private boolean looksLikeFormula() {
    byte[] bytes = value.array();
    int i = 0;
    while (i < value.size() && skippedLength(bytes, i) > 0) {
      if (bytes[0] == '\'' && (bytes[i] == '\t' || bytes[i] == '\r' || bytes[i] == '\n')) {
        return true;
      }
      i += skippedLength(bytes, i);
    }
    if (i == value.size()) {
      return false;
    }
    int first = bytes[i];
    if (i + 2 < value.size() && first == (byte) 0xEF && bytes[i + 1] == (byte) 0xBC) {
      first = (bytes[i + 2] & 0x3F) + ' '; // the ASCII character of a full-width form
    }
    return first == '=' || first == '+' || first == '-' || first == '@';
  }

  /**
   * Returns the bytes of the apostrophe, control character or Unicode space at a position, or 0.
   */
  private int skippedLength(byte[] bytes, int i) {
    if (bytes[i] >= 0) {
      return bytes[i] <= ' ' || bytes[i] == '\'' ? 1 : 0;
    }
    int length = (bytes[i] & 0xE0) == 0xC0 ? 2 : (bytes[i] & 0xF0) == 0xE0 ? 3 : 0;
    if (length == 0 || i + length > value.size()) {
      return 0;
    }
    int character = bytes[i] & 0x1F;
    for (int next = 1; next < length; next++) {
      character = (character << 6) | (bytes[i + next] & 0x3F);
    }
    return Character.isSpaceChar(character) ? length : 0;
  }
}
