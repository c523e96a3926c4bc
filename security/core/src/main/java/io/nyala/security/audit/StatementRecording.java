package io.nyala.security.audit;

import io.nyala.security.SecurityKeys;
import io.nyala.spi.config.SiteConfiguration;
import java.util.Locale;

/**
 * Determines how much of a SQL statement's text is stored in the audit log and in data lineage
 * events.
 */
public enum StatementRecording {
  NONE,
  /**
   * Records the text without string literals, numbers and comments. These parts may contain values
   * that row filters or column masks hide from other users.
   */
  REDACTED,
  FULL;

  /** Returns the value that the setting {@code nyala.audit.statements} selects. */
  public static StatementRecording from(SiteConfiguration configuration) {
    return valueOf(configuration.get(SecurityKeys.AUDIT_STATEMENT_TEXT).toUpperCase(Locale.ROOT));
  }

  /** Returns the text that is recorded for a statement. */
  public String textToRecord(String statement) {
    return switch (this) {
      case NONE -> "";
      case REDACTED -> redact(statement);
      case FULL -> statement;
    };
  }

  private static String redact(String statement) {
    StringBuilder redacted = new StringBuilder();
    int i = 0;
    while (i < statement.length()) {
      char c = statement.charAt(i);
      int end = i + 1;
      if (c == '\'' || c == '"') {
        end = skipQuoted(statement, i);
        redacted.append("'?'");
      } else if (c == '`') {
        end = skipQuoted(statement, i);
        redacted.append(statement, i, end);
      } else if (statement.startsWith("--", i)) {
        end = positionAfter(statement, "\n", i);
        redacted.append('\n');
      } else if (statement.startsWith("/*", i)) {
        end = positionAfter(statement, "*/", i + 2);
        redacted.append(' ');
      } else if (isWordCharacter(c)) {
        while (end < statement.length() && isWordCharacter(statement.charAt(end))) {
          end++;
        }
        redacted.append(c >= '0' && c <= '9' ? "?" : statement.substring(i, end));
      } else {
        redacted.append(c);
      }
      i = end;
    }
    return redacted.toString();
  }

  private static boolean isWordCharacter(char c) {
    return c == '_' || Character.isLetterOrDigit(c);
  }

  private static int positionAfter(String statement, String end, int from) {
    int found = statement.indexOf(end, from);
    return found < 0 ? statement.length() : found + end.length();
  }

  /**
   * Returns the position after the closing quote, or the end of the text if the quote is never
   * closed.
   */
  private static int skipQuoted(String statement, int from) {
    char quote = statement.charAt(from);
    for (int i = from + 1; i < statement.length(); i++) {
      char c = statement.charAt(i);
      if (c == '\\' && quote != '`') {
        i++;
      } else if (c == quote) {
        return i + 1;
      }
    }
    return statement.length();
  }
}
