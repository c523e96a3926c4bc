package io.nyala.semantics.kernel;

import io.nyala.semantics.function.NullAware;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.NullFlag;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.math.BigDecimal;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.Formatter;
import java.util.IllegalFormatException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Implements the SQL functions format_number and printf, which format values by a pattern. */
public final class FormatKernels {
  /**
   * Limit for the second argument of format_number. That argument is either a number of decimal
   * places or a pattern; for a pattern, the limit applies to its length in bytes.
   */
  private static final int MAX_DIGITS_OR_PATTERN_LENGTH = 1_000;

  /** Maximum width and maximum precision in a printf format specifier. */
  private static final int MAX_PRINTF_WIDTH = 100_000;

  /**
   * Maximum length of one printf format specifier, such as {@code %-10.2f}, without its final
   * letter. This class checks the length itself, because the JDK needs quadratic time to reject a
   * very long specifier.
   */
  private static final int MAX_SPECIFIER_LENGTH = 100;

  private static final int MAX_LONG_SCALE = 18;
  private static final int MAX_FIXED_POINT_LENGTH = 32;

  private static final Pattern FORMAT_SPECIFIER =
      Pattern.compile("%(?:\\d+\\$|<)?[-#+ 0,(]*(\\d+)?(?:\\.(\\d+))?");

  private FormatKernels() {}

  /**
   * Caches a {@link DecimalFormat} and reuses it until a row passes a different number of decimal
   * places or a different pattern. Each occurrence of format_number in an expression has its own
   * instance.
   */
  public static final class NumberFormatCache {
    private final ByteRange lastPattern = new ByteRange();
    private long lastDecimalPlaces = -1;
    private @Nullable DecimalFormat format;

    private DecimalFormat formatWithDecimalPlaces(long digits) {
      DecimalFormat current = format;
      if (current == null || digits != lastDecimalPlaces) {
        if (digits < 0 || digits > MAX_DIGITS_OR_PATTERN_LENGTH) {
          throw new NyalaException(
              ErrorCode.ARGUMENT_TYPE,
              "Argument 2 of function FORMAT_NUMBER must be between 0 and "
                  + MAX_DIGITS_OR_PATTERN_LENGTH
                  + ", but \""
                  + digits
                  + "\" was found");
        }
        current = createFormat("#,##0");
        current.setMinimumFractionDigits((int) digits);
        current.setMaximumFractionDigits((int) digits);
        lastDecimalPlaces = digits;
        format = current;
      }
      return current;
    }

    private DecimalFormat formatWithPattern(ByteRange pattern) {
      DecimalFormat current = format;
      if (current == null || !ByteRange.equal(pattern, lastPattern)) {
        byte[] copy = pattern.toByteArray();
        lastPattern.set(copy, 0, copy.length);
        format = null;
        if (pattern.length == 0 || pattern.length > MAX_DIGITS_OR_PATTERN_LENGTH) {
          throw new NyalaException(
              ErrorCode.SEMANTIC_ERROR,
              "Invalid pattern in format_number: the pattern must have 1 to "
                  + MAX_DIGITS_OR_PATTERN_LENGTH
                  + " characters, but has "
                  + pattern.length);
        }
        try {
          current = createFormat(pattern.toString());
        } catch (IllegalArgumentException e) {
          throw new NyalaException(
              ErrorCode.SEMANTIC_ERROR,
              "Invalid number format '" + pattern + "'. Write a pattern such as '#,##0.00'",
              e);
        }
        format = current;
      }
      return current;
    }

    private static DecimalFormat createFormat(String pattern) {
      return new DecimalFormat(pattern, DecimalFormatSymbols.getInstance(Locale.US));
    }
  }

  public static void formatNumber(
      long value, long digits, NumberFormatCache state, BytesBuilder result) {
    if (tryFormatUnscaled(value, 0, digits, result)) {
      return;
    }
    result.append(state.formatWithDecimalPlaces(digits).format(value));
  }

  public static void formatNumber(
      double value, long digits, NumberFormatCache state, BytesBuilder result) {
    if (MathKernels.isShort(value, digits)) {
      double unit = (double) DecimalDigits.powerOfTen((int) digits);
      double below = Math.floor(Math.abs(value) * unit);
      double tie = (below + 0.5) / unit;
      // DecimalFormat decides a tie of the printed digits by the binary value.
      if (Math.abs(value) != tie) {
        long unscaled = (long) below + (Math.abs(value) > tie ? 1 : 0);
        appendFixedPoint(Math.copySign(1, value) < 0, unscaled, (int) digits, true, result);
        return;
      }
    }
    result.append(state.formatWithDecimalPlaces(digits).format(value));
  }

  public static void formatNumber(
      Int128 value, long digits, int scale, NumberFormatCache state, BytesBuilder result) {
    if (value.fitsLong() && tryFormatUnscaled(value.low, scale, digits, result)) {
      return;
    }
    result.append(
        state.formatWithDecimalPlaces(digits).format(new BigDecimal(value.toBigInteger(), scale)));
  }

  /** Formats a decimal, rounded half to even. Returns false if a long is too small for that. */
  private static boolean tryFormatUnscaled(
      long value, int scale, long digits, BytesBuilder result) {
    if (digits < 0
        || digits > MAX_LONG_SCALE
        || scale > MAX_LONG_SCALE
        || value == Long.MIN_VALUE) {
      return false;
    }
    long magnitude = Math.abs(value);
    long unit = DecimalDigits.powerOfTen(Math.abs(scale - (int) digits));
    if (digits >= scale && magnitude > Long.MAX_VALUE / unit) {
      return false;
    }
    long unscaled =
        digits >= scale
            ? magnitude * unit
            : MathKernels.broundInteger(magnitude, digits - scale, Long.SIZE) / unit;
    if (unscaled < 0) {
      return false;
    }
    appendFixedPoint(value < 0, unscaled, (int) digits, true, result);
    return true;
  }

  /**
   * Appends a magnitude with {@code scale} decimal places, and optionally commas between thousands.
   */
  static void appendFixedPoint(
      boolean isNegative, long unscaled, int scale, boolean groupsDigits, BytesBuilder result) {
    byte[] target = result.reserve(MAX_FIXED_POINT_LENGTH);
    int end = result.size() + MAX_FIXED_POINT_LENGTH;
    int first = end;
    long rest = unscaled;
    for (int place = -scale; place <= 0 || rest != 0; place++) {
      if (place == 0 && scale > 0) {
        target[--first] = '.';
      } else if (groupsDigits && place > 0 && place % 3 == 0) {
        target[--first] = ',';
      }
      target[--first] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    if (isNegative) {
      target[--first] = '-';
    }
    System.arraycopy(target, first, target, result.size(), end - first);
    result.advance(end - first);
  }

  public static void formatNumber(
      long value, ByteRange pattern, NumberFormatCache state, BytesBuilder result) {
    result.append(state.formatWithPattern(pattern).format(value));
  }

  public static void formatNumber(
      double value, ByteRange pattern, NumberFormatCache state, BytesBuilder result) {
    result.append(state.formatWithPattern(pattern).format(value));
  }

  public static void formatNumber(
      Int128 value, ByteRange pattern, int scale, NumberFormatCache state, BytesBuilder result) {
    result.append(
        state.formatWithPattern(pattern).format(new BigDecimal(value.toBigInteger(), scale)));
  }

  /**
   * Formats values as java.util.Formatter does. The planner has cast all values to strings, and has
   * added a first argument that records their original types. That argument has one letter per
   * value: {@code B} for BOOLEAN, {@code b} for TINYINT, {@code s} for SMALLINT, {@code i} for INT,
   * {@code l} for BIGINT, {@code f} for FLOAT and {@code d} for DOUBLE. Any other letter means
   * text.
   *
   * @param arguments the type letters, then the format string, then the values
   */
  @NullAware
  public static void printf(
      ByteRange[] arguments,
      boolean[] isNull,
      PrintfFormat format,
      BytesBuilder result,
      NullFlag nullFlag) {
    if (isNull[1]) {
      nullFlag.isNull = true;
    } else if (!format.tryFormat(arguments, isNull, result)) {
      printWithFormatter(arguments, isNull, result);
    }
  }

  private static void printWithFormatter(
      ByteRange[] arguments, boolean[] isNull, BytesBuilder result) {
    String pattern = arguments[1].toString();
    checkSpecifierLimits(pattern);
    @Nullable Object[] values = new Object[arguments.length - 2];
    for (int i = 0; i < values.length; i++) {
      values[i] = isNull[i + 2] ? null : parseValue(arguments[0].at(i), arguments[i + 2]);
    }
    try (Formatter formatter = new Formatter(new LengthLimitedBuffer(), Locale.US)) {
      result.append(formatter.format(pattern, values).toString());
    } catch (IllegalFormatException e) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          "Cannot evaluate printf: the format string is invalid or does not match the arguments: "
              + e.getMessage(),
          e);
    }
  }

  /**
   * Collects the result of printf and limits its length, because a format can repeat a long value
   * any number of times.
   */
  private static final class LengthLimitedBuffer implements Appendable {
    private final StringBuilder text = new StringBuilder();

    @Override
    public Appendable append(CharSequence more) {
      return append(more, 0, more.length());
    }

    @Override
    public Appendable append(CharSequence more, int start, int end) {
      checkLengthLimit(end - start);
      text.append(more, start, end);
      return this;
    }

    @Override
    public Appendable append(char more) {
      checkLengthLimit(1);
      text.append(more);
      return this;
    }

    private void checkLengthLimit(int more) {
      if (more > BytesBuilder.MAX_BYTES - text.length()) {
        throw new NyalaException(
            ErrorCode.BATCH_TOO_LARGE,
            "Cannot evaluate printf: the result has more than "
                + BytesBuilder.MAX_BYTES
                + " characters. Shorten the format or the values");
      }
    }

    @Override
    public String toString() {
      return text.toString();
    }
  }

  private static Object parseValue(byte letter, ByteRange text) {
    String value = text.toString();
    return switch (letter) {
      case 'B' -> Boolean.valueOf(value);
      case 'b' -> Byte.valueOf(value);
      case 's' -> Short.valueOf(value);
      case 'i' -> Integer.valueOf(value);
      case 'l' -> Long.valueOf(value);
      case 'f' -> Float.valueOf(value);
      case 'd' -> Double.valueOf(value);
      default -> value;
    };
  }

  /**
   * Rejects very large widths in a format string, because they would produce a huge result even for
   * short values.
   */
  private static void checkSpecifierLimits(String pattern) {
    Matcher matcher = FORMAT_SPECIFIER.matcher(pattern);
    while (matcher.find()) {
      if (matcher.end() - matcher.start() > MAX_SPECIFIER_LENGTH) {
        throw new NyalaException(
            ErrorCode.SEMANTIC_ERROR,
            "Cannot evaluate printf: the format specifier at position "
                + (matcher.start() + 1)
                + " of the format string has more than "
                + MAX_SPECIFIER_LENGTH
                + " characters. Remove repeated flags or digits from the specifier");
      }
      for (int group = 1; group <= 2; group++) {
        String width = matcher.group(group);
        if (width != null && (width.length() > 9 || Integer.parseInt(width) > MAX_PRINTF_WIDTH)) {
          throw new NyalaException(
              ErrorCode.SEMANTIC_ERROR,
              "Cannot evaluate printf: the width or precision "
                  + width
                  + " is larger than "
                  + MAX_PRINTF_WIDTH
                  + ". Use a smaller number in the format string");
        }
      }
    }
  }
}
