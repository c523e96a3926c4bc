package io.nyala.server.statement;

import io.nyala.security.audit.StatementRecording;
import io.nyala.storage.remote.RemoteTables;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides passwords in the text of a statement before the text is logged, audited or shown. Users
 * sometimes put passwords into the properties and URLs of connectors and remote tables. Nyala
 * refuses such a statement, but still records its text. The text need not be valid SQL.
 */
public final class StatementSecrets {
  /** The first words of the statements that can hold properties. */
  private static final Set<String> FIRST_WORDS_OF_CHECKED_STATEMENTS =
      Set.of("create", "alter", "explain", "prepare");

  /**
   * Only this many characters of a string literal are searched for secrets, to keep the search
   * fast.
   */
  private static final int MAX_EXAMINED_LENGTH = 8_192;

  private static final String HIDDEN = "***";
  private static final Pattern ASSIGNMENT = Pattern.compile("(?i)\\s*+set\\b([^=]*+)=");

  /**
   * Matches {@code ://user:password@}, but not {@code ://host:port/}. The pattern also matches
   * without the final "@", and the caller leaves such a match unchanged. A required "@" would make
   * the search rescan the text from every "://", which takes quadratic time.
   */
  private static final Pattern LOGIN_IN_URL =
      Pattern.compile("://[^\\s'\"/:@]*+:(?!\\d+/)[^\\s'\"@]*+(@)?");

  private StatementSecrets() {}

  /**
   * Removes from a statement the passwords in properties and URLs. Also removes the value of a SET
   * statement, unless the key is one of Nyala's settings. Scripts put passwords and access keys
   * into variables and Hadoop properties, and the redaction of literals would miss these values,
   * because they are not quoted.
   */
  public static String hideSecretsAndSetValues(String statement) {
    Matcher assignment = ASSIGNMENT.matcher(StatementRecording.REDACTED.textToRecord(statement));
    if (assignment.lookingAt() && SessionSetting.find(assignment.group(1).strip()).isEmpty()) {
      return assignment.group().strip() + HIDDEN;
    }
    return LOGIN_IN_URL
        .matcher(hideSecrets(statement))
        .replaceAll(login -> login.group(1) == null ? "$0" : "://" + HIDDEN + "@");
  }

  /** Returns the statement with asterisks in place of each string that may hold a secret. */
  public static String hideSecrets(String statement) {
    StringBuilder shown = new StringBuilder();
    int copiedUpTo = 0;
    boolean hasKeyword = false;
    // The most recent string literal. It is treated as the property key of the next literal, even
    // without an equals sign between them.
    String key = "";
    boolean isInSecret = false; // stays true across adjacent strings, which form one value
    for (int start = 0, end; start < statement.length(); start = end) {
      char first = statement.charAt(start);
      end = endOfToken(statement, start);
      if (first == '\'' || first == '"') {
        String value = statement.substring(start + 1, Math.min(end, start + MAX_EXAMINED_LENGTH));
        boolean isComplete = value.endsWith(String.valueOf(first));
        value = isComplete ? value.substring(0, value.length() - 1) : value;
        // Hide every truncated URL. Long statements are truncated before they are recorded, so a
        // URL may lack the "@" by which its password is recognized.
        boolean isCutUrl = !isComplete && (value.startsWith("jdbc:") || value.contains("://"));
        isInSecret = isInSecret || isCutUrl || RemoteTables.isSecret(key, value);
        if (isInSecret) {
          shown.append(statement, copiedUpTo, start).append("'" + RemoteTables.HIDDEN_VALUE + "'");
          copiedUpTo = end;
        }
        key = value;
      } else if (first == ',' || Character.isLetter(first)) {
        String word = statement.substring(start, end).toLowerCase(Locale.ROOT);
        if (!hasKeyword && !FIRST_WORDS_OF_CHECKED_STATEMENTS.contains(word)) {
          return statement;
        }
        hasKeyword = true;
        isInSecret = false;
        key = word.startsWith("hive.") ? word : ""; // a key whose quotes were forgotten
      }
    }
    return copiedUpTo == 0
        ? statement
        : shown.append(statement, copiedUpTo, statement.length()).toString();
  }

  /** Returns the end of the quoted text, comment, dotted word or single character at a position. */
  private static int endOfToken(String text, int start) {
    char first = text.charAt(start);
    int end = start + 1;
    if (first == '\'' || first == '"' || first == '`') {
      while (end < text.length() && text.charAt(end) != first) {
        end += text.charAt(end) == '\\' && first != '`' ? 2 : 1;
      }
      return Math.min(end + 1, text.length());
    }
    if (text.startsWith("/*", start)) {
      int found = text.indexOf("*/", start + 2);
      return found < 0 ? text.length() : found + 2;
    }
    if (text.startsWith("--", start)) {
      while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != '\r') {
        end++;
      }
      return end;
    }
    while (Character.isLetter(first)
        && end < text.length()
        && (Character.isLetter(text.charAt(end)) || text.charAt(end) == '.')) {
      end++;
    }
    return end;
  }
}
