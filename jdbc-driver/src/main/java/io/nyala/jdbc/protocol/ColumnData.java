package io.nyala.jdbc.protocol;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;

/**
 * Holds the values of one column for the rows of one fetch, in a primitive array where possible.
 * {@link #text} formats a value as the server would. Conversions to other Java types are left to
 * the result set.
 */
public abstract class ColumnData {
  private final byte[] nullBitmap;

  /**
   * @param nullBitmap one bit per row, least significant first; a set bit means NULL. The bitmap
   *     can be shorter than the column; a row without a bit is not NULL.
   */
  ColumnData(byte[] nullBitmap) {
    this.nullBitmap = nullBitmap;
  }

  public final boolean isNull(int row) {
    int index = row >> 3;
    return index < nullBitmap.length && (nullBitmap[index] & (1 << (row & 7))) != 0;
  }

  /** Returns the value as text. The value must not be NULL. */
  public abstract String text(int row);

  /** Values of the types TINYINT to BIGINT. */
  public static final class Longs extends ColumnData {
    private final long[] values;

    Longs(byte[] nulls, long[] values) {
      super(nulls);
      this.values = values;
    }

    public long value(int row) {
      return values[row];
    }

    @Override
    public String text(int row) {
      return Long.toString(values[row]);
    }
  }

  /** Decimals of up to 18 digits from a packed column. */
  public static final class Decimals extends ColumnData {
    static final int MAX_SCALE = 18;

    private final long[] unscaledValues;
    private final int scale;
    private final double tenToTheScale;

    Decimals(byte[] nulls, long[] unscaledValues, int scale) {
      super(nulls);
      this.unscaledValues = unscaledValues;
      this.scale = scale;
      this.tenToTheScale = Math.pow(10, scale);
    }

    public BigDecimal value(int row) {
      return BigDecimal.valueOf(unscaledValues[row], scale);
    }

    /** Returns the nearest double. A division finds it if both operands are exact doubles. */
    public double doubleValue(int row) {
      long unscaled = unscaledValues[row];
      return Math.abs(unscaled) < 1L << 53
          ? (double) unscaled / tenToTheScale
          : Double.parseDouble(text(row));
    }

    @Override
    public String text(int row) {
      return value(row).toPlainString();
    }
  }

  /** Dates from a packed column. */
  public static final class Dates extends ColumnData {
    private static final long FIRST_DAY = LocalDate.of(0, 1, 1).toEpochDay();
    private static final long LAST_DAY = LocalDate.of(9999, 12, 31).toEpochDay();

    private final int[] epochDays;

    Dates(byte[] nulls, int[] epochDays) {
      super(nulls);
      this.epochDays = epochDays;
    }

    public int epochDay(int row) {
      return epochDays[row];
    }

    /**
     * Returns whether the year has four digits and no sign. Other dates can be read only as text.
     */
    public boolean hasFourDigitYear(int row) {
      return epochDays[row] >= FIRST_DAY && epochDays[row] <= LAST_DAY;
    }

    @Override
    public String text(int row) {
      return LocalDate.ofEpochDay(epochDays[row]).toString();
    }
  }

  /** Values of the types FLOAT and DOUBLE. */
  public static final class Doubles extends ColumnData {
    private final long[] doubleBits;

    Doubles(byte[] nulls, long[] doubleBits) {
      super(nulls);
      this.doubleBits = doubleBits;
    }

    public double value(int row) {
      return Double.longBitsToDouble(doubleBits[row]);
    }

    @Override
    public String text(int row) {
      return Double.toString(value(row));
    }
  }

  /** Values of the type BOOLEAN. */
  public static final class Booleans extends ColumnData {
    private final long[] values;

    Booleans(byte[] nulls, long[] values) {
      super(nulls);
      this.values = values;
    }

    public boolean value(int row) {
      return values[row] != 0;
    }

    @Override
    public String text(int row) {
      return Boolean.toString(value(row));
    }
  }

  /** Values of all types that are sent as text. A String is created only when a value is read. */
  public static class Texts extends ColumnData {
    private final byte[] bytes;
    private final int[] endOffsets;

    /** The index in {@link #endOffsets} of each row's value; null if each row has its own. */
    private final int[] entryOfRow;

    /** The entries that have been read as a String; null if rows do not share entries. */
    private final String[] strings;

    /**
     * @param bytes all values in UTF-8, one after the other
     * @param endOffsets end position of each value in {@code bytes}
     */
    public Texts(byte[] nulls, byte[] bytes, int[] endOffsets) {
      this(nulls, bytes, endOffsets, null);
    }

    Texts(byte[] nulls, byte[] bytes, int[] endOffsets, int[] entryOfRow) {
      super(nulls);
      this.entryOfRow = entryOfRow;
      this.strings = entryOfRow == null ? null : new String[endOffsets.length];
      this.bytes = bytes;
      this.endOffsets = endOffsets;
    }

    private int startOffset(int row) {
      int entry = entryOfRow == null ? row : entryOfRow[row];
      return entry == 0 ? 0 : endOffsets[entry - 1];
    }

    private int endOffset(int row) {
      return endOffsets[entryOfRow == null ? row : entryOfRow[row]];
    }

    @Override
    public final String text(int row) {
      if (strings == null) {
        return decode(row);
      }
      String text = strings[entryOfRow[row]];
      if (text == null) {
        text = decode(row);
        strings[entryOfRow[row]] = text;
      }
      return text;
    }

    private String decode(int row) {
      int start = startOffset(row);
      return new String(bytes, start, endOffset(row) - start, StandardCharsets.UTF_8);
    }

    public final byte[] copyBytes(int row) {
      return Arrays.copyOfRange(bytes, startOffset(row), endOffset(row));
    }

    /**
     * Returns the value as a number if it has at most 18 digits and no exponent, which is true of
     * most decimals. Returns null otherwise.
     */
    public final BigDecimal parseDecimalUpTo18Digits(int row) {
      int position = startOffset(row);
      int end = endOffset(row);
      boolean negative = position < end && bytes[position] == '-';
      position += negative ? 1 : 0;
      int digits = 0;
      int scale = -1;
      long unscaled = 0;
      for (; position < end; position++) {
        int digit = bytes[position] - '0';
        if (digit >= 0 && digit <= 9) {
          unscaled = 10 * unscaled + digit;
          digits++;
          scale += scale >= 0 ? 1 : 0;
        } else if (bytes[position] == '.' && scale < 0) {
          scale = 0;
        } else {
          return null;
        }
      }
      return digits == 0 || digits > 18
          ? null
          : BigDecimal.valueOf(negative ? -unscaled : unscaled, Math.max(0, scale));
    }

    /**
     * Parses the date at the start of the value. Expects the form that the server sends: {@code
     * 2024-02-29}. Returns null if the value has another form.
     *
     * @throws java.time.DateTimeException if there is no such date
     */
    public final LocalDate parseDate(int row) {
      int start = startOffset(row);
      if (endOffset(row) - start < 10 || bytes[start + 4] != '-' || bytes[start + 7] != '-') {
        return null;
      }
      int year = parseDigits(start, start + 4);
      int month = parseDigits(start + 5, start + 7);
      int day = parseDigits(start + 8, start + 10);
      return year < 0 || month < 0 || day < 0 ? null : LocalDate.of(year, month, day);
    }

    /**
     * Parses the value as a date and time, with up to nine digits of fractional seconds: {@code
     * 2024-02-29 23:59:59.5}. Returns null if the value has another form.
     *
     * @throws java.time.DateTimeException if there is no such date or time
     */
    public final LocalDateTime parseDateTime(int row) {
      int start = startOffset(row);
      int end = endOffset(row);
      int fractionDigits = end - start - 20;
      if (fractionDigits < -1
          || fractionDigits == 0
          || fractionDigits > 9
          || bytes[start + 10] != ' '
          || bytes[start + 13] != ':'
          || bytes[start + 16] != ':'
          || (fractionDigits > 0 && bytes[start + 19] != '.')) {
        return null;
      }
      int hour = parseDigits(start + 11, start + 13);
      int minute = parseDigits(start + 14, start + 16);
      int second = parseDigits(start + 17, start + 19);
      int nanos = fractionDigits > 0 ? parseDigits(start + 20, end) : 0;
      LocalDate date = parseDate(row);
      if (date == null || hour < 0 || minute < 0 || second < 0 || nanos < 0) {
        return null;
      }
      for (int i = Math.max(0, fractionDigits); nanos > 0 && i < 9; i++) {
        nanos *= 10;
      }
      return LocalDateTime.of(date, LocalTime.of(hour, minute, second, nanos));
    }

    /** Parses up to nine digits. Returns a negative number if there is any other character. */
    private int parseDigits(int from, int to) {
      int number = 0;
      for (int i = from; i < to; i++) {
        int digit = bytes[i] - '0';
        if (digit < 0 || digit > 9) {
          return -1;
        }
        number = 10 * number + digit;
      }
      return number;
    }
  }

  /** Values of the type BINARY. */
  public static final class Bytes extends Texts {
    Bytes(byte[] nulls, byte[] bytes, int[] ends) {
      super(nulls, bytes, ends);
    }

    public byte[] value(int row) {
      return copyBytes(row);
    }
  }
}
