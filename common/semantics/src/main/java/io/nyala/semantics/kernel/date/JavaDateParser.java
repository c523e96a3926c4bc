package io.nyala.semantics.kernel.date;

import static io.nyala.semantics.kernel.date.DatePart.DAY;
import static io.nyala.semantics.kernel.date.DatePart.HALF_DAY;
import static io.nyala.semantics.kernel.date.DatePart.HOUR;
import static io.nyala.semantics.kernel.date.DatePart.HOUR_12;
import static io.nyala.semantics.kernel.date.DatePart.ISO_DAY;
import static io.nyala.semantics.kernel.date.DatePart.MINUTE;
import static io.nyala.semantics.kernel.date.DatePart.MONTH;
import static io.nyala.semantics.kernel.date.DatePart.NANOS;
import static io.nyala.semantics.kernel.date.DatePart.OFFSET;
import static io.nyala.semantics.kernel.date.DatePart.SECOND;
import static io.nyala.semantics.kernel.date.DatePart.YEAR;

import io.nyala.semantics.kernel.date.DateElement.Form;
import io.nyala.semantics.text.CivilCalendar;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.value.DecimalDigits;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses bytes by a {@link JavaDatePattern}, without allocating memory. The parser decides only the
 * usual cases, and leaves all others to the JDK. Not thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // An EnumMap would box the values.
final class JavaDateParser {
  /** The result for a text that {@code DateTimeFormatter} refuses in its smart resolver style. */
  static final int MISMATCH = Integer.MIN_VALUE;

  /** The result for a text that the JDK must parse. */
  static final int UNDECIDED = Integer.MIN_VALUE + 1;

  private final DateElement[] elements;
  private final FixedDateFields fixedFields;
  private final boolean isSimple;
  private final boolean hasTwoDigitYear;
  private final boolean hasHour12;
  private final boolean hasWeekday;

  /** DateTimeFormatter drops the time of day if the pattern has the hour h without AM or PM. */
  private final boolean dropsTime;

  private final boolean hasOffset;

  /** The parsed values, by the ordinal of their {@link DatePart}; 0 for parts that are absent. */
  private final int[] values = new int[DatePart.values().length];

  private JavaDateParser(List<DateElement> elements, Set<DatePart> parts, boolean isSimple) {
    this.elements = elements.toArray(new DateElement[0]);
    fixedFields = FixedDateFields.findIn(elements);
    this.isSimple = isSimple;
    hasTwoDigitYear = elements.stream().anyMatch(e -> e.part == YEAR && e.maxDigits == 2);
    hasHour12 = parts.contains(HOUR_12);
    dropsTime = hasHour12 && !parts.contains(HALF_DAY) && !isSimple;
    hasWeekday = parts.contains(ISO_DAY);
    hasOffset = parts.contains(OFFSET);
  }

  /** Returns a parser, or empty if all texts are left to the JDK. */
  static Optional<JavaDateParser> create(List<DateElement> elements, boolean isSimple) {
    Set<DatePart> parts = EnumSet.noneOf(DatePart.class);
    for (int i = 0; i < elements.size(); i++) {
      DateElement element = elements.get(i);
      if (element.form != Form.LITERAL && !parts.add(element.part)
          || element.hasDigits() && !hasClearDigits(elements, i, isSimple)) {
        return Optional.empty();
      }
    }
    return isComplete(parts)
        ? Optional.of(new JavaDateParser(elements, parts, isSimple))
        : Optional.empty();
  }

  /** Returns whether the pattern alone tells where a number begins and ends. */
  private static boolean hasClearDigits(List<DateElement> elements, int index, boolean isSimple) {
    DateElement element = elements.get(index);
    boolean touchesNumber =
        index > 0
                && elements.get(index - 1).hasDigits()
                && elements.get(index - 1).suffix.length == 0
            || index + 1 < elements.size()
                && elements.get(index + 1).hasDigits()
                && element.suffix.length == 0;
    // SimpleDateFormat reads an E after a number as the start of an exponent, and 'yy' by the
    // clock.
    int next = element.suffix.length == 0 ? ' ' : element.suffix[0];
    return !isDigit(next)
        && next != 'E'
        && element.part != ISO_DAY
        && (element.part == YEAR
            ? element.minDigits == 4 || element.minDigits == 2 && !isSimple
            : element.minDigits == element.maxDigits || !touchesNumber);
  }

  /** Returns whether the parts are a date, and the leading parts of a time or no time. */
  private static boolean isComplete(Set<DatePart> parts) {
    Set<DatePart> rest = EnumSet.noneOf(DatePart.class);
    rest.addAll(parts);
    rest.remove(ISO_DAY);
    if (rest.remove(HOUR) || rest.remove(HOUR_12)) {
      if (parts.contains(HOUR) || rest.remove(HALF_DAY)) {
        rest.remove(OFFSET);
      }
      var unused = rest.remove(MINUTE) && rest.remove(SECOND) && rest.remove(NANOS);
    }
    return rest.equals(EnumSet.of(YEAR, MONTH, DAY));
  }

  boolean hasOffset() {
    return hasOffset;
  }

  /** Returns the offset from UTC in the text that was parsed last. */
  int offsetSeconds() {
    return values[OFFSET.ordinal()];
  }

  /**
   * Returns the local time in seconds since 1970, {@link #MISMATCH} or {@link #UNDECIDED}. A local
   * time that equals one of these two numbers is returned as {@code UNDECIDED}.
   */
  long parse(ByteRange text) {
    byte[] data = text.data;
    int at = text.start;
    int end = at + text.length;
    int index = 0;
    while (index < elements.length && at >= 0) {
      if (index == fixedFields.firstElement && fixedFields.read(data, at, end, values)) {
        at += fixedFields.length;
        index += fixedFields.elementCount;
      } else {
        DateElement element = elements[index++];
        at = read(element, data, at, end);
        at = at < 0 ? at : readSuffix(element.suffix, data, at, end);
      }
    }
    if (at < 0) {
      return at;
    }
    return at == end || isSimple && isIgnoredRest(data, at) ? resolve() : MISMATCH;
  }

  /** SimpleDateFormat ignores the rest of a text, unless the rest continues the last element. */
  private static boolean isIgnoredRest(byte[] data, int at) {
    return data[at] == ' ' || data[at] == '.' || data[at] == 'T' && isDigit(data[at - 1]);
  }

  /** Reads the value of an element. Returns the position after the value, or a negative result. */
  private int read(DateElement element, byte[] data, int at, int end) {
    return switch (element.form) {
      case LITERAL -> at;
      case NUMBER, FRACTION -> readNumber(element, data, at, end);
      case NAME -> readName(element, data, at, end);
      case OFFSET, OFFSET_WITH_COLON, SHORT_OFFSET -> readOffset(element, data, at, end);
      case ZONE_NAME -> readNameOfUtc(element, data, at, end);
    };
  }

  private int readSuffix(byte[] suffix, byte[] data, int at, int end) {
    if (suffix.length == 1 && at < end && data[at] == suffix[0]
        || DateElement.matches(suffix, data, at, end, !isSimple)) {
      return at + suffix.length;
    }
    return isAscii(suffix, 0, suffix.length) ? mismatchIfAscii(data, at, end) : UNDECIDED;
  }

  private int readNumber(DateElement element, byte[] data, int at, int end) {
    int limit = Math.min(end, at + element.maxDigits);
    int position = at;
    int value = 0;
    while (position < limit && isDigit(data[position])) {
      value = value * 10 + data[position++] - '0';
    }
    if (position - at < element.minDigits) {
      return at < end && (data[at] == '+' || data[at] == '-') ? UNDECIDED : MISMATCH;
    }
    if (element.minDigits < element.maxDigits && position < end && isDigit(data[position])) {
      return UNDECIDED;
    }
    values[element.part.ordinal()] = value;
    return position;
  }

  private int readName(DateElement element, byte[] data, int at, int end) {
    // The first three letters tell the names apart. The loop has no exit that is hard to predict.
    int initials = DateElement.initials(data, at, Math.min(end - at, element.names[0].length));
    int found = 0;
    for (int i = 0; i < element.nameInitials.length; i++) {
      found |= (element.nameInitials[i] ^ initials) - 1 >> 31 & i;
    }
    byte[] name = element.names[found];
    values[element.part.ordinal()] = found + 1;
    return DateElement.matches(name, data, at, end, true)
        ? at + name.length
        : mismatchIfAscii(data, at, end);
  }

  private static int readNameOfUtc(DateElement element, byte[] data, int at, int end) {
    for (byte[] name : element.names) {
      int after = at + name.length;
      if (DateElement.matches(name, data, at, end, false) && (after == end || data[after] == ' ')) {
        return after;
      }
    }
    return UNDECIDED;
  }

  private int readOffset(DateElement element, byte[] data, int at, int end) {
    if (element.names.length > 0 && at < end && data[at] == 'Z') {
      values[OFFSET.ordinal()] = 0;
      return at + 1;
    }
    int minutesAt = at + (element.form == Form.OFFSET_WITH_COLON ? 4 : 3);
    boolean hasMinutes = element.form != Form.SHORT_OFFSET || minutesAt != end;
    int after = hasMinutes ? minutesAt + 2 : minutesAt;
    if (after > end
        || data[at] != '+' && data[at] != '-'
        || element.form == Form.OFFSET_WITH_COLON && data[at + 3] != ':') {
      return UNDECIDED;
    }
    int hours = DecimalDigits.readTwo(data, at + 1);
    int minutes = hasMinutes ? DecimalDigits.readTwo(data, minutesAt) : 0;
    values[OFFSET.ordinal()] = (data[at] == '-' ? -60 : 60) * (hours * 60 + minutes);
    return (hours | minutes | 17 - hours | 59 - minutes) < 0 ? UNDECIDED : after;
  }

  private long resolve() {
    int year = values[YEAR.ordinal()] + (hasTwoDigitYear ? 2000 : 0);
    int month = values[MONTH.ordinal()];
    int day = values[DAY.ordinal()];
    int hour = values[HOUR.ordinal()];
    int minute = values[MINUTE.ordinal()];
    int second = values[SECOND.ordinal()];
    if (hasHour12) {
      int hour12 = values[HOUR_12.ordinal()];
      if (hour12 > 12) {
        return MISMATCH;
      }
      hour = hour12 % 12 + (values[HALF_DAY.ordinal()] == 2 ? 12 : 0);
    }
    if ((month - 1 | 12 - month | day - 1 | 31 - day | 24 - hour | 59 - minute | 59 - second) < 0) {
      return MISMATCH;
    }
    long epochDay = CivilCalendar.checkedEpochDay(year, month, day);
    if (epochDay == CivilCalendar.INVALID_DATE
        || year == 0
        || hour == 24
        || hasWeekday && values[ISO_DAY.ordinal()] != CivilCalendar.dayOfWeek(epochDay)) {
      return UNDECIDED;
    }
    long local =
        epochDay * CivilCalendar.SECONDS_PER_DAY
            + (dropsTime ? 0 : hour * 3600L + minute * 60L + second);
    return local == MISMATCH ? UNDECIDED : local;
  }

  /** The JDK also ignores the case of letters that are not ASCII. */
  private static int mismatchIfAscii(byte[] data, int at, int end) {
    return isAscii(data, at, end) ? MISMATCH : UNDECIDED;
  }

  private static boolean isAscii(byte[] data, int from, int end) {
    return ByteSearch.indexOfNonAscii(data, from, end) == end;
  }

  private static boolean isDigit(int character) {
    return character >= '0' && character <= '9';
  }
}
