package io.nyala.assess.input;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The variables of one script, as Hive, Beeline and impala-shell replace them. */
final class Variables {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}$\\s]{1,200}+)}");
  private static final Pattern BEFORE_PATH =
      Pattern.compile("(?i)\\b(location|inpath|directory|jars?|files?)\\s++['\"]?\\z");
  private static final Pattern BEFORE_NAME =
      Pattern.compile(
          "(?i)(\\b(table|view|from|join|into|exists|database|schema|like|as)\\s++|[\\w.`])\\z");
  private static final Pattern BEFORE_DATABASE = Pattern.compile("(?i)\\Ause\\s++`?\\z");
  private static final Pattern BEFORE_FORMAT =
      Pattern.compile("(?i)\\b(stored\\s++as|fileformat)[\\s=]++\\z");
  private static final int CONTEXT_LENGTH = 40;
  private static final int MAX_ROUNDS = 40;
  private static final int MAX_LENGTH = 16 << 20;

  private final Map<String, String> values;
  private final String database;

  /**
   * Creates the variables.
   *
   * @param values by the name with its prefix, such as {@code hivevar:day}
   * @param database stands in for a variable without a value that names a database
   */
  Variables(Map<String, String> values, String database) {
    this.values = new HashMap<>(values);
    this.database = database;
  }

  /** Follows a SET statement. */
  void set(String key, String value) {
    values.put(
        key.matches("(?i)(hivevar|hiveconf|system|env|var):.*") ? qualify(key) : "hiveconf:" + key,
        value);
  }

  /** Gives a value to a variable that has none. */
  void setDefault(String name, String value) {
    values.putIfAbsent("hivevar:" + name, value);
  }

  /** A value that refers to its own variable does not count: it was set from a missing one. */
  boolean hasValue(String name) {
    return valueOf(name).filter(value -> !value.contains("${" + name + "}")).isPresent();
  }

  /** Explains why {@link #replaceKnown} has left a variable that has a value. */
  String whyNotReplaced(String name) {
    return "would make the statement too long"
        + (valueOf(name).orElseThrow().contains("${") ? ", or is nested too deep" : "");
  }

  private static String qualify(String name) {
    return name.regionMatches(true, 0, "var:", 0, 4) ? "hivevar:" + name.substring(4) : name;
  }

  private Optional<String> valueOf(String name) {
    String key = qualify(name);
    Optional<String> value =
        Optional.ofNullable(values.getOrDefault("hivevar:" + key, values.get(key)));
    // impala-shell ignores the case of names.
    return value.isPresent() || key.equals(name)
        ? value
        : values.entrySet().stream()
            .filter(entry -> entry.getKey().equalsIgnoreCase(key))
            .map(Map.Entry::getValue)
            .findFirst();
  }

  /** Replaces the variables that have a value, except those that refer to themselves. */
  String replaceKnown(String text) {
    if ("false".equalsIgnoreCase(values.get("hiveconf:hive.variable.substitute"))) {
      return text;
    }
    String current = text;
    for (int round = 0; round < MAX_ROUNDS && current.contains("${"); round++) {
      StringBuilder next = new StringBuilder();
      Matcher reference = REFERENCE.matcher(current);
      while (next.length() <= MAX_LENGTH && reference.find()) {
        String found = reference.group();
        String value = valueOf(reference.group(1)).filter(it -> !it.contains(found)).orElse(found);
        reference.appendReplacement(next, Matcher.quoteReplacement(value));
      }
      if (next.length() > MAX_LENGTH) {
        return text;
      }
      if (current.contentEquals(reference.appendTail(next))) {
        break;
      }
      current = next.toString();
    }
    return current;
  }

  /** Returns the names of the variables that remain in a text, outside of comments. */
  List<String> missingIn(String text) {
    return !text.contains("${")
            || "false".equalsIgnoreCase(values.get("hiveconf:hive.variable.substitute"))
        ? List.of()
        : REFERENCE
            .matcher(SqlText.withoutComments(text))
            .results()
            .map(match -> match.group(1))
            .distinct()
            .toList();
  }

  /**
   * Replaces the remaining variables by plausible values, so that a definition still takes effect.
   */
  String guessMissing(String text) {
    return REFERENCE
        .matcher(text)
        .replaceAll(
            match -> {
              String before =
                  text.substring(Math.max(0, match.start() - CONTEXT_LENGTH), match.start());
              String name =
                  match
                      .group(1)
                      .replaceFirst(".*:", "")
                      .replaceAll("\\W", "_")
                      .toLowerCase(Locale.ROOT);
              if (BEFORE_PATH.matcher(before).find()) {
                return "/tmp/" + name;
              }
              if (BEFORE_FORMAT.matcher(before).find()) {
                return "textfile";
              }
              boolean isWhole =
                  before.isEmpty()
                      || !Character.isJavaIdentifierPart(before.charAt(before.length() - 1));
              if (BEFORE_DATABASE.matcher(before).find()
                  || (isWhole && text.startsWith(".", match.end()))) {
                return Matcher.quoteReplacement(database);
              }
              return BEFORE_NAME.matcher(before).find() ? "var_" + name : "1";
            });
  }
}
