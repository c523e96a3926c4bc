package io.nyala.transfer.plain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.transfer.value.Cell;
import org.jspecify.annotations.Nullable;

/**
 * A reusable view of a cell whose text is a range of UTF-8 bytes. It lets an import handle the
 * ordinary cells of a large CSV file without creating a {@link Cell} for each.
 */
public final class PlainCell {
  /** Null if the cell is empty. */
  public Cell.@Nullable Kind kind;

  public byte[] data = {};
  public int start;
  public int end;

  public void set(Cell.@Nullable Kind newKind, byte[] newData, int newStart, int newEnd) {
    kind = newKind;
    data = newData;
    start = newStart;
    end = newEnd;
  }

  public int length() {
    return end - start;
  }

  /** Returns whether the text equals a word in lower case, ignoring the case of ASCII letters. */
  boolean isWord(String word) {
    if (length() != word.length()) {
      return false;
    }
    for (int i = 0; i < word.length(); i++) {
      byte b = data[start + i];
      if ((b >= 'A' && b <= 'Z' ? b | 0x20 : b) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the cell; null if it is empty. */
  public @Nullable Cell toCell() {
    return kind == null ? null : new Cell(kind, new String(data, start, length(), UTF_8));
  }
}
