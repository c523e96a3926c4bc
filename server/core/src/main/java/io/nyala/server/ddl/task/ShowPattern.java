package io.nyala.server.ddl.task;

import io.nyala.server.statement.StatementScope;
import io.nyala.server.statement.WildcardPattern;
import io.nyala.spi.session.SqlDialect;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The pattern of SHOW … LIKE, interpreted as in Hive 4: {@code %} and {@code _} are wildcards, and
 * case is ignored.
 */
public final class ShowPattern {
  private final List<WildcardPattern> alternatives;

  private ShowPattern(List<WildcardPattern> alternatives) {
    this.alternatives = alternatives;
  }

  public static ShowPattern of(Optional<String> text) {
    return new ShowPattern(List.of(WildcardPattern.of(text.orElse("%"), "%", "_", true)));
  }

  /**
   * Parses the pattern of SHOW COLUMNS: {@code *} matches any sequence of characters, and {@code |}
   * separates alternatives. The wildcards of LIKE work, too.
   */
  public static ShowPattern ofColumns(Optional<String> text) {
    return new ShowPattern(
        Arrays.stream(text.orElse("%").split("\\|", -1))
            .map(part -> WildcardPattern.of(part, "%*", "_", true))
            .toList());
  }

  /** Parses a pattern of Impala, with {@code *} and {@code |}. An underscore is no wildcard. */
  public static ShowPattern ofImpala(Optional<String> text) {
    return new ShowPattern(
        Arrays.stream(text.orElse("*").split("\\|", -1))
            .map(part -> WildcardPattern.of(part, "%*", "", true))
            .toList());
  }

  /**
   * Parses a pattern in the session's dialect. Warns of wildcards that only the other dialect has.
   */
  public static ShowPattern inDialect(StatementScope scope, Optional<String> text) {
    if (scope.context().session().settings().dialect() == SqlDialect.IMPALA) {
      return ofImpala(text);
    }
    if (text.filter(pattern -> pattern.contains("*") || pattern.contains("|")).isPresent()) {
      scope
          .listener()
          .warn(
              "As in Hive 4, * and | are no wildcards in this pattern. Use % instead, or SET "
                  + SqlDialect.SETTING
                  + "=impala");
    }
    return of(text);
  }

  /** Parses a case-sensitive pattern, as used by the LIKE operator. */
  public static ShowPattern caseSensitive(String text) {
    return new ShowPattern(List.of(WildcardPattern.of(text, "%", "_", false)));
  }

  public boolean matches(String name) {
    return alternatives.stream().anyMatch(wildcards -> wildcards.matches(name));
  }
}
