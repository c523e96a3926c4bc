package io.nyala.server.statement;

import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates Hive 4.0.1 settings that a session may set although they have no effect in Nyala. The
 * settings that have an effect are in {@link SessionSetting}. The file {@code hive-settings.tsv}
 * assigns one of these kinds to a setting:
 *
 * <ul>
 *   <li>{@code fixed}: the setting affects query results, written files or which statements are
 *       refused, and Nyala implements only one value. Any other value is refused, with a message
 *       that explains what the setting controls.
 *   <li>a value type, such as {@code int}: the setting only tunes Hive's own engine. Values of that
 *       type are accepted and ignored. Other values are refused, as in Hive.
 * </ul>
 *
 * A setting that is listed neither in that file nor in {@link SessionSetting} accepts every value.
 * Such a setting is either unknown, or a string or boolean setting of Hive's engine. Clients send
 * many such settings when they connect.
 */
public final class HiveSettings {
  private static final String SETTINGS_RESOURCE = "hive-settings.tsv";
  private static final Pattern TIME_PATTERN = Pattern.compile("(-?[0-9]{1,15})\\s*([a-z]*)");
  private static final Map<String, HiveSetting> SETTINGS = readSettings();

  /** The kinds of values that a setting accepts. */
  enum Kind {
    FIXED,
    CHOICE,
    INT,
    LONG,
    FLOAT,
    TIME
  }

  /**
   * One line of {@code hive-settings.tsv}.
   *
   * @param values the accepted values of a CHOICE, or the only value of a FIXED setting, in lower
   *     case
   * @param meaning for a FIXED setting, what the setting controls; shown when a value is refused
   */
  public record HiveSetting(String key, Kind kind, List<String> values, String meaning) {
    public HiveSetting {
      values = List.copyOf(values);
    }

    /** Returns whether the setting accepts only one value. */
    public boolean isFixed() {
      return kind == Kind.FIXED;
    }

    /**
     * Returns the only value that the setting accepts. Call this method only if {@link #isFixed} is
     * true.
     */
    public String fixedValue() {
      return values.get(0);
    }

    private boolean accepts(String value) {
      return switch (kind) {
        case FIXED, CHOICE -> values.contains(value.strip().toLowerCase(Locale.ROOT));
        case INT -> isNumber(() -> Integer.parseInt(value.strip()));
        case LONG -> isNumber(() -> Long.parseLong(value.strip()));
        case FLOAT -> isNumber(() -> Float.parseFloat(value.strip()));
        case TIME -> parseDuration(value, ChronoUnit.SECONDS).isPresent();
      };
    }

    private static boolean isNumber(Runnable parse) {
      try {
        parse.run();
        return true;
      } catch (NumberFormatException e) {
        return false;
      }
    }

    /** Returns the part of the error message that follows the rejected value. */
    private String rejectionMessageSuffix() {
      return switch (kind) {
        case FIXED ->
            "' is not supported. The setting controls "
                + meaning
                + "; only "
                + (fixedValue().isEmpty() ? "an empty value" : "'" + fixedValue() + "'")
                + " is supported.";
        case CHOICE -> "' FAILED in validation : Invalid value.. expects one of " + values + ".";
        default -> "' FAILED because " + key + " expects " + kind + " type value.";
      };
    }
  }

  private HiveSettings() {}

  /** Returns all settings in the order of their keys. */
  public static Collection<HiveSetting> all() {
    return SETTINGS.values();
  }

  /**
   * Checks a value of a setting.
   *
   * @throws NyalaException INVALID_SETTING if the setting does not accept the value
   */
  static void check(String key, String value) {
    HiveSetting setting = SETTINGS.get(key);
    if (setting != null && !setting.accepts(value)) {
      throw HiveErrors.invalidSetting(
          "'SET " + key + "=" + value + setting.rejectionMessageSuffix());
    }
  }

  /** Returns whether {@link #check} accepts a value. */
  static boolean accepts(String key, String value) {
    HiveSetting setting = SETTINGS.get(key);
    return setting == null || setting.accepts(value);
  }

  /**
   * Parses a duration in the syntax of Hive's settings: a number with or without a unit. Returns
   * empty for any other text.
   *
   * @param defaultUnit the unit to assume if the text has none
   */
  static Optional<Duration> parseDuration(String text, TemporalUnit defaultUnit) {
    Matcher time = TIME_PATTERN.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!time.matches()) {
      return Optional.empty();
    }
    TemporalUnit unit =
        switch (time.group(2)) {
          case "" -> defaultUnit;
          case "d", "day", "days" -> ChronoUnit.DAYS;
          case "h", "hour", "hours" -> ChronoUnit.HOURS;
          case "m", "min", "minute", "minutes" -> ChronoUnit.MINUTES;
          case "s", "sec", "second", "seconds" -> ChronoUnit.SECONDS;
          case "ms", "msec", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
          case "us", "usec", "microsecond", "microseconds" -> ChronoUnit.MICROS;
          case "ns", "nsec", "nanosecond", "nanoseconds" -> ChronoUnit.NANOS;
          default -> null;
        };
    try {
      return unit == null
          ? Optional.empty()
          : Optional.of(Duration.of(Long.parseLong(time.group(1)), unit));
    } catch (ArithmeticException e) {
      return Optional.empty(); // too long for a Duration
    }
  }

  private static Map<String, HiveSetting> readSettings() {
    Map<String, HiveSetting> settings = new LinkedHashMap<>();
    try (InputStream table = HiveSettings.class.getResourceAsStream(SETTINGS_RESOURCE)) {
      if (table == null) {
        throw new IllegalStateException(
            "The resource " + SETTINGS_RESOURCE + " is missing from the jar. Build Nyala again");
      }
      new String(table.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(HiveSettings::parseSetting)
          .forEach(setting -> settings.put(setting.key(), setting));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return settings;
  }

  private static HiveSetting parseSetting(String line) {
    String[] cells = line.split("\t", -1);
    Kind kind = Kind.valueOf(cells[1].toUpperCase(Locale.ROOT));
    List<String> values =
        cells.length < 3
            ? List.of()
            : Arrays.stream(cells[2].split(",", -1))
                .map(value -> value.toLowerCase(Locale.ROOT))
                .toList();
    return new HiveSetting(cells[0], kind, values, cells.length < 4 ? "" : cells[3]);
  }
}
