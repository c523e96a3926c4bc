package io.nyala.semantics.kernel.impala;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.regex.RegularExpression;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Translates regular expressions and replacements from the syntax of RE2, which Impala uses, to
 * Java's. Each translation is a function of its own, so a constant is translated while planning.
 */
public final class Re2Translation {
  private static final String SPECIAL_CHARACTERS = ".\\+*?[^]$(){}=!<>|:-";

  /** The POSIX classes, each followed by its members. */
  private static final String[] POSIX_CLASSES = {
    "alnum:]", "0-9A-Za-z",
    "alpha:]", "A-Za-z",
    "ascii:]", "\\x00-\\x7F",
    "blank:]", "\\t\\x20",
    "cntrl:]", "\\x00-\\x1F\\x7F",
    "digit:]", "0-9",
    "graph:]", "!-~",
    "lower:]", "a-z",
    "print:]", "\\x20-~",
    "punct:]", "!-/:-@\\[-`\\{-~",
    "space:]", "\\t-\\r\\x20",
    "upper:]", "A-Z",
    "word:]", "\\w",
    "xdigit:]", "0-9A-Fa-f"
  };

  private Re2Translation() {}

  /** Translates an expression. The flags are c (case matters), i (it does not), m and n. */
  public static void pattern(ByteRange pattern, ByteRange flags, BytesBuilder result) {
    boolean isMultiline = appendFlags(flags, result);
    if (pattern.length == 0) {
      result.append("(?:)"); // Hive's empty expression matches nothing
    }
    int at = 0;
    while (at < pattern.length) {
      byte character = pattern.at(at);
      if (character == '\\') {
        at = copyEscape(pattern, at, result);
      } else if (character == '[') {
        at = translateClass(pattern, at + 1, result);
      } else if (startsWith(pattern, at, "(?P<")) {
        result.append((byte) '(');
        at = after(pattern, at, ">");
      } else {
        isMultiline |= enablesMultiline(pattern, at);
        if (character == '$' && !isMultiline) {
          result.append("\\z"); // Java's $ also matches before a final line break
        } else if (character == '{' && !ImpalaCastKernels.isDigitAt(pattern, at + 1)) {
          result.append("\\{");
        } else {
          result.append(character);
        }
        at++;
      }
    }
  }

  /** Translates a pattern of LIKE, in which a backslash escapes any character. */
  public static void likePattern(ByteRange pattern, BytesBuilder result) {
    result.append("(?s)^");
    for (int at = 0; at < pattern.length; at++) {
      byte character = pattern.at(at);
      if (character == '%' || character == '_') {
        result.append(character == '%' ? ".*" : ".");
        continue;
      }
      at += character == '\\' ? 1 : 0;
      if (at < pattern.length) {
        byte literal = pattern.at(at);
        if (literal >= 0 && !Character.isLetterOrDigit(literal)) {
          result.append((byte) '\\');
        }
        result.append(literal);
      }
    }
    result.append("\\z");
  }

  private static boolean enablesMultiline(ByteRange pattern, int at) {
    int flag = at + 2;
    if (!startsWith(pattern, at, "(?")) {
      return false;
    }
    while (startsWith(pattern, flag, "i") || startsWith(pattern, flag, "s")) {
      flag++;
    }
    return startsWith(pattern, flag, "m");
  }

  private static boolean appendFlags(ByteRange flags, BytesBuilder result) {
    boolean ignoresCase = false;
    boolean isMultiline = false;
    for (int i = 0; i < flags.length; i++) {
      switch (flags.at(i)) {
        case 'i', 'c' -> ignoresCase = flags.at(i) == 'i';
        case 'm' -> isMultiline = true;
        case 'n' -> result.append("(?s)");
        default ->
            throw new NyalaException(
                ErrorCode.ARGUMENT_TYPE,
                "Invalid options '"
                    + flags
                    + "' of a regular expression. Use the letters c, i, m and n");
      }
    }
    result.append(ignoresCase ? "(?iu)" : "");
    result.append(isMultiline ? "(?m)" : "");
    return isMultiline;
  }

  /** Copies the escape sequence at a position, and returns the position after it. */
  private static int copyEscape(ByteRange pattern, int at, BytesBuilder result) {
    boolean hasBraces =
        startsWith(pattern, at, "\\p{")
            || startsWith(pattern, at, "\\P{")
            || startsWith(pattern, at, "\\x{");
    int end =
        startsWith(pattern, at, "\\Q")
            ? after(pattern, at, "\\E")
            : hasBraces ? after(pattern, at, "}") : Math.min(at + 2, pattern.length);
    result.append(pattern.data, pattern.start + at, end - at);
    return end;
  }

  /** Translates the class whose members start at a position, and returns the position after it. */
  private static int translateClass(ByteRange pattern, int start, BytesBuilder result) {
    int first = startsWith(pattern, start, "^") ? start + 1 : start;
    result.append(first > start ? "[^" : "[");
    int at = first;
    while (at < pattern.length) {
      byte character = pattern.at(at);
      int posixEnd = translatePosixClass(pattern, at, result);
      if (posixEnd > at) {
        at = posixEnd;
      } else if (character == '\\') {
        at = copyEscape(pattern, at, result);
      } else if (character == ']' && at > first) {
        result.append(character);
        return at + 1;
      } else {
        if (character == '[' || character == ']' || character == '&') {
          result.append((byte) '\\');
        }
        result.append(character);
        at++;
      }
    }
    return at;
  }

  private static int translatePosixClass(ByteRange pattern, int at, BytesBuilder result) {
    boolean isNegated = startsWith(pattern, at, "[:^");
    int name = at + (isNegated ? 3 : 2);
    for (int i = 0; i < POSIX_CLASSES.length && startsWith(pattern, at, "[:"); i += 2) {
      if (startsWith(pattern, name, POSIX_CLASSES[i])) {
        result.append(isNegated ? "[^" : "");
        result.append(POSIX_CLASSES[i + 1]);
        result.append(isNegated ? "]" : "");
        return name + POSIX_CLASSES[i].length();
      }
    }
    return at;
  }

  private static boolean startsWith(ByteRange text, int at, String prefix) {
    for (int i = 0; i < prefix.length(); i++) {
      if (at + i >= text.length || text.at(at + i) != prefix.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the position after the next occurrence of a mark, or the end of the text. */
  private static int after(ByteRange text, int from, String mark) {
    for (int at = from; at < text.length; at++) {
      if (startsWith(text, at, mark)) {
        return at + mark.length();
      }
    }
    return text.length;
  }

  /** Translates a replacement: a backslash and one digit refer to a group, and $ is plain text. */
  public static void replacement(ByteRange replacement, BytesBuilder result) {
    boolean followsGroup = false;
    int at = 0;
    while (at < replacement.length) {
      byte character = replacement.at(at++);
      boolean isGroup = character == '\\' && ImpalaCastKernels.isDigitAt(replacement, at);
      if (isGroup) {
        result.append((byte) '$');
        character = replacement.at(at++);
      } else if (character == '\\'
          || character == '$'
          || (followsGroup && character >= '0' && character <= '9')) {
        result.append((byte) '\\');
        at += character == '\\' && startsWith(replacement, at, "\\") ? 1 : 0;
      }
      result.append(character);
      followsGroup = isGroup;
    }
  }

  public static void escape(ByteRange text, BytesBuilder result) {
    for (int i = 0; i < text.length; i++) {
      if (SPECIAL_CHARACTERS.indexOf(text.at(i)) >= 0) {
        result.append((byte) '\\');
      }
      result.append(text.at(i));
    }
  }

  /** Extracts a group; returns an empty text if the expression has no such group. */
  public static void extract(
      ByteRange text,
      ByteRange pattern,
      long group,
      EvaluationContext context,
      RegularExpression state,
      ByteRange result) {
    if (group < 0 || group > state.groupCount(pattern)) {
      result.setEmpty();
    } else {
      state.preferLongestMatch();
      state.extract(text, pattern, group, context, result);
    }
  }

  public static void replace(
      ByteRange text,
      ByteRange pattern,
      ByteRange replacement,
      EvaluationContext context,
      RegularExpression state,
      BytesBuilder result) {
    state.preferLongestMatch();
    state.replace(text, pattern, replacement, context, result);
  }
}
