package io.nyala.server.ddl.task;

import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.WildcardPattern;
import io.nyala.spi.session.SqlDialect;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The pattern of SHOW … LIKE. Case is ignored, except in {@link #caseSensitive}. */
public final class ShowPattern {
  private final List<WildcardPattern> alternatives;

  private ShowPattern(List<WildcardPattern> alternatives) {
    this.alternatives = alternatives;
  }

  /**
   * Parses a pattern with the wildcards of Hive 4, {@code %} and {@code _}, and those of earlier
   * versions: {@code *} matches any sequence of characters, {@code .*} any that is not empty, and
   * {@code |} separates alternatives.
   */
  public static ShowPattern of(Optional<String> text) {
    return ofAlternatives(text.map(pattern -> pattern.replaceAll("(?<!\\\\)\\.\\*", "_*")), "_");
  }

  /** Parses the pattern of SHOW FUNCTIONS, in which {@code *} and {@code |} name operators. */
  public static ShowPattern ofFunctions(Optional<String> text) {
    return new ShowPattern(List.of(WildcardPattern.of(text.orElse("%"), "%", "_", true)));
  }

  /** Parses a pattern of Impala, with {@code *} and {@code |}. An underscore is no wildcard. */
  public static ShowPattern ofImpala(Optional<String> text) {
    return ofAlternatives(text, "");
  }

  /** Parses a pattern in the session's dialect. */
  public static ShowPattern inDialect(StatementContext context, Optional<String> text) {
    return context.session().settings().dialect() == SqlDialect.IMPALA ? ofImpala(text) : of(text);
  }

  private static ShowPattern ofAlternatives(Optional<String> text, String characterWildcards) {
    return new ShowPattern(
        Arrays.stream(text.orElse("*").split("(?<!\\\\)\\|", -1))
            .map(part -> WildcardPattern.of(part, "%*", characterWildcards, true))
            .toList());
  }

  /** Parses a case-sensitive pattern, as used by the LIKE operator. */
  public static ShowPattern caseSensitive(String text) {
    return new ShowPattern(List.of(WildcardPattern.of(text, "%", "_", false)));
  }

  public boolean matches(String name) {
    return alternatives.stream().anyMatch(wildcards -> wildcards.matches(name));
  }
}
