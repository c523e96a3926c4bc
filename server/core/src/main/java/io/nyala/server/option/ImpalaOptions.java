package io.nyala.server.option;

import io.nyala.server.option.ImpalaOption.Effect;
import io.nyala.spi.process.BundledFiles;
import io.nyala.spi.session.SqlDialect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Impala's query options in one session. Their names are case-insensitive, and their values may be
 * in quotes. An empty value means the default. The session stores a value as it was written,
 * because a script of Hive may use the name of an option for a variable.
 *
 * @param values returns the stored value of a key in lower case; null if it is not set
 */
public record ImpalaOptions(Function<String, @Nullable String> values) {
  public static final String REQUEST_POOL = "request_pool";

  public static final String TIMEZONE = "timezone";

  /** While a session has this key, TIMEZONE is only a variable in Hive's dialect. */
  public static final String TIMEZONE_IS_VARIABLE = "timezone.is.variable";

  private static final Set<String> NAMES = readNames();

  private static final Map<String, List<ImpalaOption>> BY_TARGET =
      Arrays.stream(ImpalaOption.values()).collect(Collectors.groupingBy(option -> option.target));

  /** The values with which an option without an effect asks for what Nyala does anyway. */
  private static final Map<String, String> FIXED_VALUES =
      Map.of(
          "client_identifier", // a label, which impala-shell sends with each statement
          "(?s).*",
          "appx_count_distinct",
          "false|0",
          "default_transactional_type",
          "none",
          "query_timeout_s",
          "0");

  private static final Map<String, String> REMEDIES =
      Map.of(
          "query_timeout_s", "To limit the time of a query, set EXEC_TIME_LIMIT_S.",
          "scan_bytes_limit", "A pool can have the limit bytesScanned.",
          "scratch_limit", "A pool can have the limit spill.",
          "default_transactional_type", "Set hive.create.as.insert.only instead.",
          "broadcast_bytes_limit", "Set hive.auto.convert.join.noconditionaltask.size instead.",
          "appx_count_distinct", "Counts are exact; use ndv() for an estimate.");

  /** Returns the key under which a session stores a name: lower case for an option. */
  public static String canonicalKey(String name) {
    String key = name.toLowerCase(Locale.ROOT);
    return NAMES.contains(key) ? key : name;
  }

  /** Returns the names of all options, in lower case. */
  public static Set<String> names() {
    return NAMES;
  }

  public static boolean isOption(String key) {
    return NAMES.contains(key);
  }

  /** Returns whether an option translates into a setting or a table property. */
  public static boolean isTranslated(String key) {
    return find(key).isPresent() || key.equals(TIMEZONE_IS_VARIABLE);
  }

  private static Optional<ImpalaOption> find(String key) {
    return Arrays.stream(ImpalaOption.values())
        .filter(option -> option.key.equals(key))
        .findFirst();
  }

  /** Removes enclosing quotes, which SET keeps as part of the value. */
  public static String unquote(String value) {
    String text = value.strip();
    boolean isQuoted =
        text.length() >= 2
            && (text.startsWith("'") || text.startsWith("\""))
            && text.endsWith(text.substring(0, 1));
    return isQuoted ? text.substring(1, text.length() - 1).strip() : text;
  }

  /** Returns the explanation if an option that has an effect gets an invalid value. */
  public static Optional<String> findInvalid(String key, String value) {
    return find(key)
        .filter(option -> !unquote(value).isEmpty() && option.translate(unquote(value)).isEmpty())
        .map(option -> "The query option " + option.name() + " needs " + option.expected + ".");
  }

  /** Returns the warning for an option that does not have Impala's effect. */
  public static Optional<String> warningFor(String key, String value, SqlDialect dialect) {
    String text = unquote(value).toLowerCase(Locale.ROOT);
    if (!isOption(key)
        || key.equals(REQUEST_POOL)
        || text.isEmpty()
        || text.matches(FIXED_VALUES.getOrDefault(key, ""))) {
      return Optional.empty();
    }
    String noEffect = "Impala's query option " + key.toUpperCase(Locale.ROOT) + " has no effect";
    for (UnfollowedOption unfollowed : UnfollowedOption.values()) {
      if (unfollowed.key().equals(key)) {
        boolean dependsOnTable = unfollowed == UnfollowedOption.ORC_SCHEMA_RESOLUTION;
        return unfollowed.isFollowed(text) || (dependsOnTable && text.matches("position|0"))
            ? Optional.empty()
            : Optional.of(
                dialect == SqlDialect.IMPALA
                    ? unfollowed.explanation() + "."
                    : noEffect + " in Hive's dialect.");
      }
    }
    if (key.equals("parquet_fallback_schema_resolution") && dialect == SqlDialect.IMPALA) {
      return Optional.empty(); // The analyzer applies the option.
    }
    ImpalaOption option = find(key).orElse(null);
    if (option == null) {
      return Optional.of(noEffect + ". " + REMEDIES.getOrDefault(key, "Remove the SET statement."));
    }
    if (findInvalid(key, value).isPresent()) {
      return Optional.of(noEffect + " with this value. It needs " + option.expected + ".");
    }
    if (option.effect == Effect.REPLACES_IN_IMPALA && dialect != SqlDialect.IMPALA) {
      return Optional.of(
          noEffect
              + " in Hive's dialect. Run SET "
              + SqlDialect.SETTING
              + "=impala, or set "
              + option.target
              + ".");
    }
    if (option == ImpalaOption.TIMEZONE && dialect != SqlDialect.IMPALA) {
      return Optional.of(
          "Impala's query option TIMEZONE sets the time zone of the session, unlike in Hive. For a variable, use SET hivevar:timezone.");
    }
    return option == ImpalaOption.PARQUET_FILE_SIZE && !text.equals("0")
        ? Optional.of(
            "Impala's query option PARQUET_FILE_SIZE limits only row groups. For smaller files, lower hive.exec.reducers.bytes.per.reducer.")
        : Optional.empty();
  }

  /** Returns whether an option can change a setting. */
  public static boolean affects(String settingKey) {
    return BY_TARGET.containsKey(settingKey);
  }

  /** Returns the value with which an option replaces a setting. */
  public Optional<String> replacementOf(String settingKey, SqlDialect dialect) {
    boolean isImpala = dialect == SqlDialect.IMPALA;
    List<String> found = new ArrayList<>();
    if (isImpala || values.apply(TIMEZONE_IS_VARIABLE) == null) {
      found.addAll(translatedValues(settingKey, Effect.REPLACES));
    }
    if (isImpala) {
      found.addAll(translatedValues(settingKey, Effect.REPLACES_IN_IMPALA));
    }
    return found.stream().findFirst();
  }

  /** Returns the lowest of a setting's limit and the limits of the options; 0 means no limit. */
  public int lowestLimit(String settingKey, int limit) {
    int lowest = limit;
    for (String value : translatedValues(settingKey, Effect.LOWERS)) {
      int other = Integer.parseInt(value);
      lowest = lowest == 0 || other == 0 ? Math.max(lowest, other) : Math.min(lowest, other);
    }
    return lowest;
  }

  /** Returns the table properties that options replace for written Parquet files. */
  public Map<String, String> parquetProperties() {
    Map<String, String> properties = new HashMap<>();
    for (String target : BY_TARGET.keySet()) {
      for (String value : translatedValues(target, Effect.WRITES)) {
        String[] valueAndLevel = value.split(":", 2);
        properties.put(target, valueAndLevel[0]);
        if (valueAndLevel.length > 1) {
          properties.put("parquet.compression.codec.zstd.level", valueAndLevel[1]);
        }
      }
    }
    return properties;
  }

  private List<String> translatedValues(String target, Effect effect) {
    return BY_TARGET.getOrDefault(target, List.of()).stream()
        .filter(option -> option.effect == effect)
        .flatMap(option ->
            Optional.ofNullable(values.apply(option.key))
                .map(ImpalaOptions::unquote)
                .flatMap(option::translate)
                .stream())
        .filter(value -> !value.isEmpty())
        .toList();
  }

  private static Set<String> readNames() {
    return BundledFiles.readText(ImpalaOptions.class, "impala-options.txt")
        .lines()
        .filter(line -> !line.startsWith("#"))
        .flatMap(line -> Arrays.stream(line.split(" ", -1)))
        .collect(Collectors.toUnmodifiableSet());
  }
}
