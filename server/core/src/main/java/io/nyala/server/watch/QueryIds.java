package io.nyala.server.watch;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates and reads query ids. An id has the form {@code nyala_<time in UTC>_<random UUID>}. */
public final class QueryIds {
  private static final Pattern ID_PATTERN = Pattern.compile("nyala_(\\d{14})_.*");
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("yyyyMMddHHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private QueryIds() {}

  public static String create(Instant now) {
    return "nyala_" + TIME_FORMAT.format(now) + "_" + UUID.randomUUID();
  }

  /**
   * Returns the creation time that is encoded in an id, in milliseconds since the epoch and rounded
   * down to a second. Returns empty if the id has another form.
   */
  public static OptionalLong creationTimeMillis(String queryId) {
    Matcher id = ID_PATTERN.matcher(queryId);
    try {
      return id.matches()
          ? OptionalLong.of(TIME_FORMAT.parse(id.group(1), Instant::from).toEpochMilli())
          : OptionalLong.empty();
    } catch (DateTimeParseException e) {
      return OptionalLong.empty();
    }
  }
}
