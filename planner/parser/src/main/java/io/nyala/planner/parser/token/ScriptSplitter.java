package io.nyala.planner.parser.token;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a script at semicolons that are outside of quotes, backquotes and comments. Empty
 * statements are dropped.
 */
public final class ScriptSplitter {
  private ScriptSplitter() {}

  /**
   * Returns the statements of a script, each without its closing semicolon. The statements are
   * otherwise unchanged.
   */
  public static List<String> split(String script) {
    List<String> statements = new ArrayList<>();
    int start = 0;
    int i = 0;
    boolean hasContent = false;
    while (i < script.length()) {
      char c = script.charAt(i);
      if (c == '\'' || c == '"' || c == '`') {
        i = skipQuoted(script, i);
        hasContent = true;
      } else if (script.startsWith("--", i)) {
        i = skipLine(script, i);
      } else if (script.startsWith("/*", i)) {
        hasContent |= script.startsWith("/*+", i);
        i = skipBlockComment(script, i);
      } else {
        if (c == ';') {
          if (hasContent) {
            statements.add(script.substring(start, i));
          }
          start = i + 1;
          hasContent = false;
        } else if (!Character.isWhitespace(c)) {
          hasContent = true;
        }
        i++;
      }
    }
    if (hasContent) {
      statements.add(script.substring(start));
    }
    return statements;
  }

  /**
   * Removes the line comments from a command that is parsed without Hive's grammar, such as SET. In
   * such a command, {@code --} starts a comment only after white space, so that a value such as
   * {@code a--b} stays intact.
   */
  public static String withoutLineComments(String command) {
    StringBuilder result = new StringBuilder();
    int start = 0;
    int i = 0;
    while (i < command.length()) {
      char c = command.charAt(i);
      if (c == '\'' || c == '"') {
        i = skipQuoted(command, i);
      } else if (Character.isWhitespace(c) && command.startsWith("--", i + 1)) {
        result.append(command, start, i + 1);
        int end = command.indexOf('\n', i + 1);
        i = end < 0 ? command.length() : end;
        start = i;
      } else {
        i++;
      }
    }
    return start == 0 ? command : result.append(command, start, command.length()).toString();
  }

  /**
   * Skips one token and returns the position after it. A token is a quoted string or name, a
   * comment, or any other single character.
   */
  public static int skipToken(String script, int tokenStart) {
    char c = script.charAt(tokenStart);
    if (c == '\'' || c == '"' || c == '`') {
      return skipQuoted(script, tokenStart);
    }
    if (script.startsWith("--", tokenStart)) {
      return skipLine(script, tokenStart);
    }
    return script.startsWith("/*", tokenStart)
        ? skipBlockComment(script, tokenStart)
        : tokenStart + 1;
  }

  private static int skipQuoted(String script, int tokenStart) {
    char quote = script.charAt(tokenStart);
    int i = tokenStart + 1;
    while (i < script.length()) {
      char c = script.charAt(i);
      if (c == '\\' && quote != '`') {
        i += 2;
      } else if (c == quote) {
        return i + 1;
      } else {
        i++;
      }
    }
    return script.length();
  }

  private static int skipLine(String script, int tokenStart) {
    int end = script.indexOf('\n', tokenStart);
    return end < 0 ? script.length() : end + 1;
  }

  private static int skipBlockComment(String script, int tokenStart) {
    int end = script.indexOf("*/", tokenStart + 2);
    return end < 0 ? script.length() : end + 2;
  }
}
