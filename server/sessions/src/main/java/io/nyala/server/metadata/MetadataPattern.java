package io.nyala.server.metadata;

import io.nyala.semantics.regex.NameRegex;
import io.nyala.server.statement.WildcardPattern;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A name pattern of a Thrift metadata call such as GetTables, interpreted as HiveServer2 does. Null
 * and the empty string match everything.
 *
 * <ul>
 *   <li>Patterns for databases and tables follow the rules of the metastore: {@code %} and {@code
 *       *} stand for any run of characters, {@code _} and {@code .} for one character, {@code |}
 *       separates alternatives.
 *   <li>Patterns for columns and functions are Java regular expressions with JDBC's wildcards
 *       added: {@code %} matches any run of characters, and {@code _} matches one character. The
 *       pattern is also tried as a plain JDBC pattern, without regular expression syntax. The
 *       second attempt is needed because tools pass names such as {@code a+b} without escaping the
 *       {@code +}.
 * </ul>
 *
 * <p>A backslash makes {@code %} and {@code _} match themselves. Matching never takes exponential
 * time, so a malicious pattern cannot occupy a thread for long.
 */
public final class MetadataPattern implements Predicate<String> {
  private static final int MAX_ALTERNATIVES = 1_000;

  private final List<Predicate<String>> matchers;

  private MetadataPattern(List<Predicate<String>> matchers) {
    this.matchers = matchers;
  }

  /**
   * Parses a pattern for databases and tables.
   *
   * @throws NyalaException NOT_SUPPORTED for a pattern with too many alternatives
   */
  public static MetadataPattern ofDatabasesOrTables(@Nullable String text) {
    if (text == null || text.isEmpty()) {
      return new MetadataPattern(List.of(name -> true));
    }
    String[] alternatives = text.split("\\|", MAX_ALTERNATIVES + 1);
    if (alternatives.length > MAX_ALTERNATIVES) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "The name pattern has more than "
              + MAX_ALTERNATIVES
              + " alternatives separated by '|'. Split it across several requests.");
    }
    List<Predicate<String>> matchers = new ArrayList<>();
    for (String alternative : alternatives) {
      matchers.add(WildcardPattern.of(alternative.strip(), "%*", "_.", true)::matches);
    }
    return new MetadataPattern(matchers);
  }

  /** Parses a pattern for columns; case-sensitive. */
  public static MetadataPattern ofColumns(@Nullable String text) {
    return ofRegexOrWildcards(text, false);
  }

  /** Parses a pattern for functions; not case-sensitive. */
  public static MetadataPattern ofFunctions(@Nullable String text) {
    return ofRegexOrWildcards(text, true);
  }

  private static MetadataPattern ofRegexOrWildcards(@Nullable String text, boolean ignoreCase) {
    if (text == null || text.isEmpty()) {
      return new MetadataPattern(List.of(name -> true));
    }
    List<Predicate<String>> matchers = new ArrayList<>();
    matchers.add(WildcardPattern.of(text, "%*", "_", ignoreCase)::matches);
    NameRegex.tryCompile(toRegularExpression(text), ignoreCase).ifPresent(matchers::add);
    return new MetadataPattern(matchers);
  }

  private static String toRegularExpression(String text) {
    StringBuilder expression = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' && i + 1 < text.length()) {
        char escaped = text.charAt(++i);
        expression.append(escaped == '%' || escaped == '_' ? "" : "\\").append(escaped);
      } else {
        expression.append(c == '%' ? ".*" : c == '_' ? "." : String.valueOf(c));
      }
    }
    return expression.toString();
  }

  @Override
  public boolean test(String name) {
    return matchers.stream().anyMatch(matcher -> matcher.test(name));
  }
}
