package io.nyala.storage.jsonserde;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.semantics.cast.DoubleText;
import io.nyala.semantics.json.JsonTokens;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.ByteOutputBuffer;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes values of a document as the plain JSON of a column's primitive type. The conversions are
 * those of OpenX's SerDe, unless another SerDe is known to differ. Not thread-safe.
 */
final class JsonScalars {
  private static final int MAX_SAFE_DIGITS = 18;

  /** A number with fewer characters counts seconds since 1970, a longer one milliseconds. */
  private static final int MILLISECOND_DIGITS = 13;

  /** The largest digits of a time that needs no carry, apart from months, days and hours. */
  private static final String TIME_SHAPE = "9999-19-39 29:59:59.999999999";

  private static final int DATE_LENGTH = 10;
  private static final int TIMESTAMP_LENGTH = 19;

  private static final Pattern DATE = Pattern.compile("(\\d{1,4})-(\\d{1,2})-(\\d{1,2})");
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          DATE.pattern()
              + "[ T](\\d{1,2}):(\\d{1,2}):(\\d{1,2})(?:\\.(\\d{1,9}))?(Z|[+-]\\d\\d:?\\d\\d)?");

  private final ParsedJsonLine document;
  private final ByteOutputBuffer out;
  private final JsonSerde serde;
  private final boolean hasTimestampFormats;
  private final ByteOutputBuffer nestedText = new ByteOutputBuffer();

  JsonScalars(ParsedJsonLine document, ByteOutputBuffer out, JsonColumnMapping members) {
    this.document = document;
    this.out = out;
    this.serde = members.serde();
    this.hasTimestampFormats = members.properties().containsKey("timestamp.formats");
  }

  /** Writes a value that is not null. Writes nothing and returns false if the type excludes it. */
  boolean write(int node, TypeKind type) {
    byte kind = document.kind(node);
    boolean isText = type == TypeKind.STRING || type == TypeKind.VARCHAR || type == TypeKind.CHAR;
    if (kind >= ParsedJsonLine.ARRAY) {
      if (!isText || serde == JsonSerde.PROOFPOINT) {
        return false;
      }
      nestedText.reset();
      writeNested(node);
      writeString(out, nestedText.array(), 0, nestedText.size());
    } else if (serde == JsonSerde.PROOFPOINT) {
      writeWithoutConversion(node, type);
    } else if (kind == ParsedJsonLine.TRUE || kind == ParsedJsonLine.FALSE) {
      if (!isText && type != TypeKind.BOOLEAN) {
        return false;
      }
      writeAscii(out, kind == ParsedJsonLine.TRUE ? "true" : "false");
    } else if (isText && serde == JsonSerde.CLOUDERA) {
      writeWithVisibleLineFeeds(node);
    } else {
      return convert(node, type);
    }
    return true;
  }

  private boolean convert(int node, TypeKind type) {
    try {
      switch (type) {
        case TINYINT -> writeInteger(node, Byte.MAX_VALUE);
        case SMALLINT -> writeInteger(node, Short.MAX_VALUE);
        case INT -> writeInteger(node, Integer.MAX_VALUE);
        case BIGINT -> writeInteger(node, Long.MAX_VALUE);
        case FLOAT, DOUBLE -> {
          if (isNumber(document.text(), document.start(node), document.length(node))) {
            copy(node, out);
          } else {
            writeQuoted(DoubleText.format(Double.parseDouble(document.string(node)), false));
          }
        }
        case BOOLEAN ->
            writeAscii(out, String.valueOf("true".equalsIgnoreCase(document.string(node))));
        case DATE -> {
          if (document.length(node) == DATE_LENGTH && startsWithSafeTime(node, DATE_LENGTH)) {
            writeText(node, out);
          } else {
            writeDate(node);
          }
        }
        case TIMESTAMP -> {
          if (hasTimestampFormats) {
            writeText(node, out);
          } else if (!tryCopyTimestamp(node)) {
            writeQuoted(format(parseTimestamp(document.string(node).strip())));
          }
        }
        default -> writeText(node, out);
      }
      return true;
    } catch (NumberFormatException | DateTimeException e) {
      return false;
    }
  }

  /** Proofpoint's SerDe reads a value of another JSON type as 0, false or NULL. */
  private void writeWithoutConversion(int node, TypeKind type) {
    byte kind = document.kind(node);
    switch (type) {
      case BOOLEAN -> writeAscii(out, kind == ParsedJsonLine.TRUE ? "true" : "false");
      case TINYINT, SMALLINT, INT, BIGINT, FLOAT, DOUBLE, DECIMAL -> {
        if (kind == ParsedJsonLine.WORD) {
          copy(node, out);
        } else {
          out.write('0');
        }
      }
      default -> {
        if (kind == ParsedJsonLine.STRING) {
          writeText(node, out);
        } else {
          writeAscii(out, "null");
        }
      }
    }
  }

  /** Cloudera's SerDe replaces each line feed by a backslash and the letter n. */
  private void writeWithVisibleLineFeeds(int node) {
    byte[] text = document.text();
    nestedText.reset();
    for (int i = document.start(node), end = i + document.length(node); i < end; i++) {
      if (text[i] == '\n') {
        writeAscii(nestedText, "\\n");
      } else {
        nestedText.write(text[i]);
      }
    }
    writeString(out, nestedText.array(), 0, nestedText.size());
  }

  private void writeInteger(int node, long max) {
    byte[] text = document.text();
    int start = document.start(node);
    int end = start + document.length(node);
    int firstDigit = start < end && text[start] == '-' ? start + 1 : start;
    boolean isPlain =
        firstDigit < end
            && end - firstDigit <= MAX_SAFE_DIGITS
            && JsonTokens.digitsEnd(text, firstDigit, end) == end
            && (text[firstDigit] != '0' || end - start == 1);
    long value = 0;
    if (isPlain) {
      for (int i = firstDigit; i < end; i++) {
        value = 10 * value + (firstDigit > start ? '0' - text[i] : text[i] - '0');
      }
    } else {
      String number = document.string(node);
      boolean isHex = number.regionMatches(true, 0, "0x", 0, 2);
      value = isHex ? Long.parseLong(number.substring(2), 16) : Long.parseLong(number);
    }
    if (value > max || value < -max - 1) {
      throw new NumberFormatException();
    }
    if (isPlain) {
      copy(node, out);
    } else {
      writeAscii(out, Long.toString(value));
    }
  }

  /** Copies the usual forms of timestamps without allocation. Returns false for other forms. */
  private boolean tryCopyTimestamp(int node) {
    byte[] text = document.text();
    int start = document.start(node);
    int length = document.length(node);
    length -= length > 0 && text[start + length - 1] == 'Z' ? 1 : 0;
    if ((length != TIMESTAMP_LENGTH && length < TIMESTAMP_LENGTH + 2)
        || length > TIME_SHAPE.length()
        || !startsWithSafeTime(node, length)
        || twoDigits(text, start + DATE_LENGTH + 1) > 23) {
      return false;
    }
    out.write('"');
    out.write(text, start, DATE_LENGTH);
    out.write(' ');
    out.write(text, start + DATE_LENGTH + 1, length - DATE_LENGTH - 1);
    out.write('"');
    return true;
  }

  /** Returns whether a value begins like {@link #TIME_SHAPE}, with a day that every year has. */
  private boolean startsWithSafeTime(int node, int length) {
    byte[] text = document.text();
    int start = document.start(node);
    for (int i = 0; i < length; i++) {
      char limit = TIME_SHAPE.charAt(i);
      byte b = text[start + i];
      if (Character.isDigit(limit)
          ? b < '0' || b > limit
          : b != limit && (limit != ' ' || b != 'T')) {
        return false;
      }
    }
    int month = twoDigits(text, start + 5);
    int day = twoDigits(text, start + 8);
    return month >= 1 && month <= 12 && day >= 1 && day <= Month.of(month).minLength();
  }

  private static int twoDigits(byte[] text, int at) {
    return 10 * (text[at] - '0') + text[at + 1] - '0';
  }

  /** Like a lenient SimpleDateFormat, ignores text after the date and carries over large parts. */
  private void writeDate(int node) {
    Matcher date = DATE.matcher(document.string(node).strip());
    if (date.lookingAt()) {
      writeQuoted(dateOf(date).toString());
    } else {
      writeAscii(out, "null");
    }
  }

  private static LocalDate dateOf(Matcher parts) {
    return LocalDate.of(Integer.parseInt(parts.group(1)), 1, 1)
        .plusMonths(Long.parseLong(parts.group(2)) - 1)
        .plusDays(Long.parseLong(parts.group(3)) - 1);
  }

  /** Converts times with an offset, and numbers since 1970, to UTC. */
  private static LocalDateTime parseTimestamp(String text) {
    if (text.indexOf(':') <= 0) {
      long millis;
      if (text.indexOf('.') >= 0) {
        millis = (long) (Double.parseDouble(text) * 1000);
      } else {
        millis = Long.parseLong(text) * (text.length() < MILLISECOND_DIGITS ? 1000 : 1);
      }
      return LocalDateTime.ofEpochSecond(
          Math.floorDiv(millis, 1000), Math.floorMod(millis, 1000) * 1_000_000, ZoneOffset.UTC);
    }
    Matcher parts = TIMESTAMP.matcher(text);
    if (!parts.matches()) {
      throw new NumberFormatException();
    }
    String fraction = parts.group(7) == null ? "" : parts.group(7);
    return dateOf(parts)
        .atStartOfDay()
        .plusHours(Long.parseLong(parts.group(4)))
        .plusMinutes(Long.parseLong(parts.group(5)))
        .plusSeconds(Long.parseLong(parts.group(6)))
        .plusNanos(Long.parseLong((fraction + "000000000").substring(0, 9)))
        .minusSeconds(parts.group(8) == null ? 0 : ZoneOffset.of(parts.group(8)).getTotalSeconds());
  }

  private static String format(LocalDateTime time) {
    String clock = time.toLocalTime().toString();
    return time.toLocalDate() + " " + (clock.length() == "hh:mm".length() ? clock + ":00" : clock);
  }

  /**
   * Appends the JSON text of a value to {@link #nestedText}. OpenX's SerDe prints numbers in
   * quotes, and members in the order of a HashMap.
   */
  private void writeNested(int node) {
    byte kind = document.kind(node);
    switch (kind) {
      case ParsedJsonLine.NULL -> writeAscii(nestedText, "null");
      case ParsedJsonLine.TRUE -> writeAscii(nestedText, "true");
      case ParsedJsonLine.FALSE -> writeAscii(nestedText, "false");
      case ParsedJsonLine.ARRAY -> {
        nestedText.write('[');
        for (int child = node + 1; child < document.after(node); child = document.after(child)) {
          writeAscii(nestedText, child > node + 1 ? "," : "");
          writeNested(child);
        }
        nestedText.write(']');
      }
      case ParsedJsonLine.OBJECT -> writeNestedObject(node);
      default -> {
        if (kind == ParsedJsonLine.WORD
            && serde != JsonSerde.OPENX
            && isNumber(document.text(), document.start(node), document.length(node))) {
          copy(node, nestedText);
        } else {
          writeText(node, nestedText);
        }
      }
    }
  }

  private void writeNestedObject(int node) {
    Map<String, Integer> names = serde == JsonSerde.OPENX ? new HashMap<>() : new LinkedHashMap<>();
    for (int name = node + 1; name < document.after(node); name = document.after(name + 1)) {
      names.put(document.string(name), name);
    }
    nestedText.write('{');
    String separator = "";
    for (int name : names.values()) {
      writeAscii(nestedText, separator);
      separator = ",";
      writeText(name, nestedText);
      nestedText.write(':');
      writeNested(name + 1);
    }
    nestedText.write('}');
  }

  private void copy(int node, ByteOutputBuffer target) {
    target.write(document.text(), document.start(node), document.length(node));
  }

  void writeText(int node, ByteOutputBuffer target) {
    writeString(target, document.text(), document.start(node), document.length(node));
  }

  private void writeQuoted(String text) {
    out.write('"');
    writeAscii(out, text);
    out.write('"');
  }

  static void writeAscii(ByteOutputBuffer target, String text) {
    for (int i = 0; i < text.length(); i++) {
      target.write(text.charAt(i));
    }
  }

  /** Returns a name as the start of a member: in quotes, and with a colon. */
  static byte[] memberPrefix(String name) {
    ByteOutputBuffer prefix = new ByteOutputBuffer();
    byte[] bytes = name.getBytes(UTF_8);
    writeString(prefix, bytes, 0, bytes.length);
    prefix.write(':');
    return Arrays.copyOf(prefix.array(), prefix.size());
  }

  private static void writeString(ByteOutputBuffer target, byte[] text, int start, int length) {
    target.write('"');
    int copied = start;
    for (int i = start; i < start + length; i++) {
      byte b = text[i];
      if (b == '"' || b == '\\' || (b >= 0 && b < ' ')) {
        target.write(text, copied, i - copied);
        copied = i + 1;
        int known = "\b\t\n\f\r\"\\".indexOf(b);
        target.write('\\');
        if (known >= 0) {
          target.write("btnfr\"\\".charAt(known));
        } else {
          writeAscii(target, b < 16 ? "u000" : "u001");
          target.write(Character.forDigit(b & 15, 16));
        }
      }
    }
    target.write(text, copied, start + length - copied);
    target.write('"');
  }

  /** Returns whether a text is a number in the grammar of JSON. */
  static boolean isNumber(byte[] text, int start, int length) {
    return length > 0 && JsonTokens.numberEnd(text, start, start + length) == start + length;
  }
}
