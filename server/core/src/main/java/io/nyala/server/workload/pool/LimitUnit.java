package io.nyala.server.workload.pool;

import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The unit of a limit. Converts between amounts and their text, such as {@code 10GB}. */
public enum LimitUnit {
  COUNT("a whole number", List.of(new Suffix("", 1))),
  /** An amount in bytes. As in Hadoop and Impala, a kilobyte has 1024 bytes. */
  BYTES(
      "a size such as \"500MB\", with the unit B, KB, MB, GB, TB or PB",
      List.of(
          new Suffix("PB", 1L << 50),
          new Suffix("TB", 1L << 40),
          new Suffix("GB", 1L << 30),
          new Suffix("MB", 1L << 20),
          new Suffix("KB", 1L << 10),
          new Suffix("B", 1))),
  MILLISECONDS(
      "a time such as \"90s\", with the unit ms, s, m, h or d",
      List.of(
          new Suffix("d", 86_400_000),
          new Suffix("h", 3_600_000),
          new Suffix("m", 60_000),
          new Suffix("s", 1_000),
          new Suffix("ms", 1)));

  private static final Pattern AMOUNT_PATTERN = Pattern.compile("([0-9]{1,18}) ?([A-Za-z]*)");

  private record Suffix(String text, long factor) {}

  private final String syntaxDescription;

  /** The suffixes, largest factor first. */
  @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
  private final List<Suffix> suffixes;

  LimitUnit(String syntaxDescription, List<Suffix> suffixes) {
    this.syntaxDescription = syntaxDescription;
    this.suffixes = suffixes;
  }

  /** Describes the accepted texts, for error messages. */
  String syntaxDescription() {
    return syntaxDescription;
  }

  /** Returns the amount in a text; empty if the text is malformed or the amount is too large. */
  public OptionalLong parse(String text) {
    Matcher parts = AMOUNT_PATTERN.matcher(text);
    if (!parts.matches()) {
      return OptionalLong.empty();
    }
    long number = Long.parseLong(parts.group(1));
    return suffixes.stream()
        .filter(suffix -> suffix.text().equalsIgnoreCase(parts.group(2)))
        .filter(suffix -> number <= Long.MAX_VALUE / suffix.factor())
        .mapToLong(suffix -> number * suffix.factor())
        .findFirst();
  }

  /** Formats an amount with the largest suffix that represents the amount exactly. */
  public String format(long amount) {
    Suffix suffix =
        suffixes.stream()
            .filter(each -> each.factor() == 1 || (amount > 0 && amount % each.factor() == 0))
            .findFirst()
            .orElseThrow();
    return amount / suffix.factor() + suffix.text();
  }
}
