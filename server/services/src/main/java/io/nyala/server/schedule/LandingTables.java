package io.nyala.server.schedule;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The Kafka table and the target that identify a landing, each as {@code database.table}. */
public record LandingTables(String source, String target) {
  private static final String GAP = "(?:\\s++|--[^\\n]*+|/\\*(?s:.*?)\\*/)";
  private static final String NAME = "(?:`?(\\w++)`?\\s*+\\.\\s*+)?`?(\\w++)`?";
  private static final Pattern SOURCE =
      Pattern.compile(
          GAP + "*+land" + GAP + "++from" + GAP + "*+" + NAME, Pattern.CASE_INSENSITIVE);
  private static final Pattern TARGET =
      Pattern.compile("\\binsert\\s++into\\s++(?:table\\s++)?" + NAME, Pattern.CASE_INSENSITIVE);

  /**
   * Finds the tables in the text of a LAND statement, for display. The text may be redacted or cut,
   * so it is not parsed. Returns empty for any other statement.
   */
  public static Optional<LandingTables> find(String statement, String currentDatabase) {
    Matcher source = SOURCE.matcher(statement);
    Matcher target = TARGET.matcher(statement);
    return source.lookingAt() && target.find(source.end())
        ? Optional.of(
            new LandingTables(qualify(source, currentDatabase), qualify(target, currentDatabase)))
        : Optional.empty();
  }

  private static String qualify(Matcher name, String currentDatabase) {
    String database = name.group(1) == null ? currentDatabase : name.group(1);
    return (database + "." + name.group(2)).toLowerCase(Locale.ROOT);
  }
}
