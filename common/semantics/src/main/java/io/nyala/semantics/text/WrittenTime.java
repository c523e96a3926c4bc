package io.nyala.semantics.text;

import io.nyala.semantics.value.TimestampHolder;

/**
 * Reads the times of day that people and other databases write, and that Hive takes for midnight or
 * NULL: {@code 10:00}, {@code 10:00:00,5}, {@code 10 PM} and {@code 10:00:00 p.m.}.
 */
final class WrittenTime {
  private WrittenTime() {}

  /**
   * Reads the time after a date, and adds it to the midnight in {@code result}. Returns false if
   * there is no valid time. Otherwise the cursor stands at the end, or at the zone.
   */
  static boolean read(TextCursor cursor, TimestampHolder result) {
    int length = cursor.remainingByteCount();
    skipSeparator(cursor);
    long hour = cursor.remainingByteCount() < length ? cursor.readNumber(2) : -1;
    boolean hasMinute = cursor.accept(':');
    long minute = hasMinute ? cursor.readNumber(2) : 0;
    long second = 0;
    int nanos = 0;
    if (cursor.accept(':')) {
      second = cursor.readNumber(2);
      nanos = cursor.accept('.') || cursor.accept(',') ? cursor.readNanos() : 0;
    }
    if (hour < 0 || minute < 0 || minute > 59 || second < 0 || second > 59) {
      return false;
    }
    cursor.skipBlanks();
    int halfOfDay = readHalfOfDay(cursor);
    if (halfOfDay == 'a' && hour > 12) {
      return false;
    }
    if (halfOfDay != 0 && hour <= 12) {
      hour = hour % 12 + (halfOfDay == 'p' ? 12 : 0);
    }
    long seconds = hour * 3600 + minute * 60 + second;
    result.set(result.seconds + seconds, nanos);
    // After a bare hour, a text such as -30 can be the minute.
    return seconds + Integer.signum(nanos) <= CivilCalendar.SECONDS_PER_DAY
        && (cursor.isAtEnd() || ((hasMinute || halfOfDay != 0) && isAtZone(cursor)));
  }

  /** Returns whether the text after a date begins like a time, valid or not. Moves the cursor. */
  static boolean isAhead(TextCursor cursor) {
    if (cursor.peek() == '-') { // -22.30.00 is a time, and -05:00 a zone
      return TextCursor.isDigit(cursor.peek(1)) && (cursor.peek(3) == '.' || cursor.peek(3) == '-');
    }
    skipSeparator(cursor);
    return TextCursor.isDigit(cursor.peek());
  }

  private static void skipSeparator(TextCursor cursor) {
    boolean unused =
        cursor.accept('T') || cursor.accept('t') || cursor.accept('_') || cursor.accept(',');
    cursor.skipBlanks();
  }

  /** Reads AM, PM, a.m., p.m., A or P. Returns 'a' or 'p', or 0 if none of them follows. */
  private static int readHalfOfDay(TextCursor cursor) {
    int letter = cursor.peek() | 0x20;
    int length = cursor.peek(1) == '.' ? 2 : 1;
    if ((cursor.peek(length) | 0x20) == 'm') {
      length += cursor.peek(length + 1) == '.' ? 2 : 1;
    }
    if ((letter != 'a' && letter != 'p') || Character.isLetter(cursor.peek(length))) {
      return 0;
    }
    cursor.skip(length);
    cursor.skipBlanks();
    return letter;
  }

  private static boolean isAtZone(TextCursor cursor) {
    int first = cursor.peek();
    return first == '+' || first == '-'
        ? TextCursor.isDigit(cursor.peek(1))
        : (Character.isLetter(first) || first == '(' || first == '[')
            && !TextCursor.isDigit(cursor.peek(1));
  }
}
