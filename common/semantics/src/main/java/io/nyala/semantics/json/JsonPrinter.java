package io.nyala.semantics.json;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import java.util.Arrays;

/**
 * Prints values of a {@link JsonIndex} as JSON without white space. A repeated name is printed at
 * its first position, with its last value. Not thread-safe.
 */
final class JsonPrinter {
  private static final String HEX_DIGITS = "0123456789ABCDEF";

  private final JsonIndex index;
  private final BytesBuilder out = new BytesBuilder();
  private final JsonNames names = new JsonNames();
  private final ByteRange text = new ByteRange();

  /** A stack with the members of the objects that are being printed. */
  private int[] members = new int[16];

  JsonPrinter(JsonIndex index) {
    this.index = index;
  }

  /** Points {@code result} at the text of a value. It is valid until the next call. */
  void print(int value, ByteRange result) {
    out.reset();
    append(value, 0);
    result.set(out.array(), 0, out.size());
  }

  /** Points {@code result} at the text of an array that holds at least one value. */
  void printArray(int[] values, int count, ByteRange result) {
    out.reset();
    for (int i = 0; i < count; i++) {
      out.append((byte) (i == 0 ? '[' : ','));
      append(values[i], 0);
    }
    out.append((byte) ']');
    result.set(out.array(), 0, out.size());
  }

  private void append(int value, int stackSize) {
    byte kind = index.kind(value);
    if (kind == '{') {
      int end = pushMembers(value, stackSize);
      out.append(kind);
      for (int i = stackSize; i < end; i++) {
        if (i > stackSize) {
          out.append((byte) ',');
        }
        index.readName(members[i], text, false);
        appendQuotedText();
        out.append((byte) ':');
        append(members[i], end);
      }
      out.append((byte) '}');
    } else if (kind == '[') {
      out.append(kind);
      for (int i = index.first(value); i < index.next(value); i = index.next(i)) {
        if (i > index.first(value)) {
          out.append((byte) ',');
        }
        append(i, stackSize);
      }
      out.append((byte) ']');
    } else {
      index.readScalar(value, text);
      // A number beyond the range of a double is printed as the string "Infinity".
      if (kind == '"' || text.at(text.length - 1) == 'y') {
        appendQuotedText();
      } else {
        out.append(text);
      }
    }
  }

  /** Pushes one member for each distinct name, and returns the new size of the stack. */
  private int pushMembers(int object, int stackSize) {
    names.clear();
    for (int i = index.first(object); i < index.next(object); i = index.next(i)) {
      index.readName(i, text, true);
      int position = stackSize + names.add(text.data, text.start, text.length);
      if (position == members.length) {
        members = Arrays.copyOf(members, 2 * position);
      }
      members[position] = i;
    }
    return stackSize + names.size();
  }

  private void appendQuotedText() {
    byte[] data = text.data;
    int from = text.start;
    int end = from + text.length;
    out.append((byte) '"');
    for (int at = from; at < end; at++) {
      int b = data[at] & 0xff;
      if (b < ' ' || b == '"' || b == '\\') {
        out.append(data, from, at - from);
        appendEscape(b);
        from = at + 1;
      }
    }
    out.append(data, from, end - from);
    out.append((byte) '"');
  }

  private void appendEscape(int character) {
    out.append((byte) '\\');
    int known = "\"\\\b\f\n\r\t".indexOf(character);
    if (known >= 0) {
      out.append((byte) "\"\\bfnrt".charAt(known));
    } else {
      out.append((byte) 'u');
      for (int shift = 12; shift >= 0; shift -= 4) {
        out.append((byte) HEX_DIGITS.charAt(character >> shift & 15));
      }
    }
  }
}
