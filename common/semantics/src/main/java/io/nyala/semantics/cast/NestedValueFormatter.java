package io.nyala.semantics.cast;

import io.nyala.semantics.text.DateText;
import io.nyala.semantics.text.InstantText;
import io.nyala.semantics.text.TimeZoneConverter;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.StructType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Base64;

/**
 * Formats nested values (ARRAY, MAP, STRUCT and UNIONTYPE) in the text format that HiveServer2
 * sends to clients, for example {@code [1,2]}, {@code {"a":1}}, {@code {"f":1,"g":null}}. The
 * format resembles JSON, but map keys are quoted only if they are strings or dates, and a BINARY
 * value is written as its raw bytes. Not thread-safe; use one instance per thread.
 */
public final class NestedValueFormatter {
  private static final byte[] NULL_TEXT = {'n', 'u', 'l', 'l'};
  private static final byte[] HEX_DIGITS = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);

  private final ByteRange bytesScratch = new ByteRange();
  private final Int128 decimalScratch = new Int128();
  private final TimestampHolder timestampScratch = new TimestampHolder();
  private final TimeZoneConverter zoneConverter;
  private final boolean encodesBinary;

  /**
   * @param zone the time zone in which TIMESTAMP WITH LOCAL TIME ZONE values are printed
   * @param encodesBinary whether BINARY is written as quoted Base64, which can be parsed
   */
  public NestedValueFormatter(ZoneId zone, boolean encodesBinary) {
    this.encodesBinary = encodesBinary;
    this.zoneConverter = new TimeZoneConverter(zone);
  }

  /**
   * Appends the text of the value at {@code position} to {@code out}. A NULL value is printed as
   * the word {@code null}.
   */
  public void append(DataType type, VectorView view, int position, BytesBuilder out) {
    if (view.isNull(position)) {
      out.append(NULL_TEXT, 0, NULL_TEXT.length);
      return;
    }
    switch (type.kind()) {
      case BOOLEAN -> out.append(view.getLong(position) != 0 ? "true" : "false");
      case TINYINT, SMALLINT, INT, BIGINT, VOID -> out.appendLong(view.getLong(position));
      case FLOAT -> DoubleText.appendFloat((float) view.getDouble(position), out);
      case DOUBLE -> DoubleText.appendDouble(view.getDouble(position), out);
      case DECIMAL -> appendDecimal((DecimalType) type, view, position, out);
      case INTERVAL_YEAR_MONTH -> DateText.appendYearMonthInterval(view.getLong(position), out);
      case INTERVAL_DAY_TIME -> {
        view.read(position, timestampScratch);
        DateText.appendDayTimeInterval(timestampScratch.seconds, timestampScratch.nanos, out);
      }
      case DATE -> {
        out.append((byte) '"');
        DateText.appendDate(view.getLong(position), out);
        out.append((byte) '"');
      }
      case TIMESTAMP -> {
        view.read(position, timestampScratch);
        out.append((byte) '"');
        DateText.appendTimestamp(timestampScratch.seconds, timestampScratch.nanos, out);
        out.append((byte) '"');
      }
      case TIMESTAMPLOCALTZ -> {
        view.read(position, timestampScratch);
        out.append((byte) '"');
        InstantText.append(timestampScratch.seconds, timestampScratch.nanos, zoneConverter, out);
        out.append((byte) '"');
      }
      case BINARY -> {
        view.read(position, bytesScratch);
        appendBinary(out);
      }
      case STRING, VARCHAR, CHAR -> appendQuotedString(type, view, position, out);
      case ARRAY, MAP -> appendArrayOrMap(type, view, position, out);
      case STRUCT -> appendStruct((StructType) type, view, position, out);
      case UNION -> appendUnion(type, view, position, out);
      case UNSUPPORTED ->
          throw new IllegalStateException("Cannot format a value of type " + type.hiveName());
    }
  }

  private void appendBinary(BytesBuilder out) {
    if (!encodesBinary) {
      out.append(bytesScratch);
      return;
    }
    ByteBuffer encoded =
        Base64.getEncoder()
            .encode(ByteBuffer.wrap(bytesScratch.data, bytesScratch.start, bytesScratch.length));
    out.append((byte) '"');
    out.append(encoded.array(), 0, encoded.limit());
    out.append((byte) '"');
  }

  /** Appends a decimal. Hive prints decimals inside nested values without trailing zeros. */
  private void appendDecimal(DecimalType type, VectorView view, int position, BytesBuilder out) {
    view.read(position, decimalScratch);
    BigDecimal value =
        new BigDecimal(decimalScratch.toBigInteger(), type.scale()).stripTrailingZeros();
    out.append(value.scale() < 0 ? value.setScale(0).toPlainString() : value.toPlainString());
  }

  private void appendArrayOrMap(DataType type, VectorView view, int position, BytesBuilder out) {
    boolean isMap = type.children().size() == 2;
    int start = view.start(position);
    int end = start + view.length(position);
    out.append((byte) (isMap ? '{' : '['));
    for (int i = start; i < end; i++) {
      if (i > start) {
        out.append((byte) ',');
      }
      append(type.children().get(0), view.child(0), i, out);
      if (isMap) {
        out.append((byte) ':');
        append(type.children().get(1), view.child(1), i, out);
      }
    }
    out.append((byte) (isMap ? '}' : ']'));
  }

  private void appendStruct(StructType type, VectorView view, int position, BytesBuilder out) {
    int index = view.index(position);
    byte separator = '{';
    for (int i = 0; i < type.fields().size(); i++) {
      out.append(separator);
      out.append((byte) '"');
      out.append(type.fields().get(i).name());
      out.append((byte) '"');
      out.append((byte) ':');
      append(type.fields().get(i).type(), view.child(i), index, out);
      separator = ',';
    }
    out.append((byte) '}');
  }

  /** Appends a union as {@code {tag:value}}. */
  private void appendUnion(DataType type, VectorView view, int position, BytesBuilder out) {
    int index = view.index(position);
    int memberChildIndex = 1 + (int) view.child(0).getLong(index);
    out.append((byte) '{');
    out.appendLong(memberChildIndex - 1L);
    out.append((byte) ':');
    append(type.children().get(memberChildIndex), view.child(memberChildIndex), index, out);
    out.append((byte) '}');
  }

  private void appendQuotedString(DataType type, VectorView view, int position, BytesBuilder out) {
    view.read(position, bytesScratch);
    out.append((byte) '"');
    int characters = 0;
    for (int i = 0; i < bytesScratch.length; i++) {
      byte b = bytesScratch.at(i);
      // Count characters, not bytes: a UTF-8 continuation byte does not start a character.
      characters += (b & 0xC0) == 0x80 ? 0 : 1;
      appendEscaped(b, out);
    }
    if (type instanceof CharType charType) {
      for (; characters < charType.length(); characters++) {
        out.append((byte) ' ');
      }
    }
    out.append((byte) '"');
  }

  private static void appendEscaped(byte b, BytesBuilder out) {
    char letter =
        switch (b) {
          case '"' -> '"';
          case '\\' -> '\\';
          case '\b' -> 'b';
          case '\f' -> 'f';
          case '\n' -> 'n';
          case '\r' -> 'r';
          case '\t' -> 't';
          default -> 0;
        };
    if (letter != 0) {
      out.append((byte) '\\');
      out.append((byte) letter);
    } else if (b >= 0 && b < ' ') {
      out.append("\\u00");
      out.append(HEX_DIGITS[b >> 4]);
      out.append(HEX_DIGITS[b & 15]);
    } else {
      out.append(b);
    }
  }
}
