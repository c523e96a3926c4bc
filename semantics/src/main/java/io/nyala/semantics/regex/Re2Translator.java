package io.nyala.semantics.regex;

import com.google.re2j.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates a valid Java regular expression to the syntax of RE2, a regex library that matches in
 * linear time. The result is a {@link LinearPattern}. Every literal character is written as its
 * code point, and every character class as a list of ranges.
 */
final class Re2Translator {
  /** The characters that end a line in Java's regular expressions. */
  static final String LINE_TERMINATORS = "\n\r\u0085\u2028\u2029";

  /**
   * Maximum size of the translated pattern, in atoms (characters, classes, anchors and groups)
   * after counted repetitions are expanded. The size limits the matching time, because RE2 may have
   * to test every atom against each character of a text.
   */
  private static final int MAX_ATOMS = 1_000;

  /**
   * Maximum length of the Java expression. {@link #MAX_ATOMS} alone does not limit RE2's
   * compilation time. Members of character classes and empty alternatives take time to compile, but
   * do not count as atoms.
   */
  private static final int MAX_LENGTH = 10_000;

  /**
   * Thrown if the expression contains something that RE2 does not support or interprets
   * differently.
   */
  static final class UntranslatableException extends Exception {
    private static final long serialVersionUID = 1L;

    UntranslatableException(String unsupportedFeature) {
      super(
          "The regular expression cannot be translated to RE2. Unsupported: " + unsupportedFeature,
          null,
          false,
          false);
    }
  }

  private final String source;
  private final StringBuilder re2Expression = new StringBuilder();
  private final boolean ignoresCase;
  private final boolean dotMatchesAll;
  private int position;
  private int openGroupCount;
  private int groupCount;
  private long atomCount;

  /** Whether the expression contains a {@code |} outside of all groups. */
  private boolean hasTopLevelAlternation;

  // The next four fields become the components of LinearPattern, which describes them.
  private boolean requiresAsciiInput;
  private boolean hasLineEndAnchor;
  private boolean hasSameMatchBoundsAsJava = true;
  private boolean hasSameGroupsAsJava = true;

  Re2Translator(String source) {
    this.source = source;
    this.ignoresCase = source.startsWith("(?i)");
    if (ignoresCase) {
      position = 4;
      requiresAsciiInput = true;
      re2Expression.append("(?i)");
    }
    this.dotMatchesAll = source.startsWith("(?s)", position);
    if (dotMatchesAll) {
      position += 4;
    }
  }

  LinearPattern translate() throws UntranslatableException {
    if (source.length() > MAX_LENGTH) {
      throw new UntranslatableException("an expression that is too long");
    }
    readAlternatives();
    if (position < source.length()) {
      throw new UntranslatableException("an unmatched closing parenthesis");
    }
    return new LinearPattern(
        Pattern.compile(re2Expression.toString()),
        requiresAsciiInput,
        hasLineEndAnchor,
        hasSameMatchBoundsAsJava,
        hasSameMatchBoundsAsJava && hasSameGroupsAsJava);
  }

  private boolean skipIfNext(String text) {
    boolean found = source.startsWith(text, position);
    position += found ? text.length() : 0;
    return found;
  }

  private int nextCharacter() throws UntranslatableException {
    if (position >= source.length()) {
      throw new UntranslatableException("an unexpected end of the expression");
    }
    return source.charAt(position++);
  }

  /**
   * Translates the alternatives up to the end of the expression or a closing parenthesis. Returns
   * true if any alternative can match the empty text. The boolean results of the other {@code read}
   * methods have the same meaning: the part that was read can match the empty text.
   */
  private boolean readAlternatives() throws UntranslatableException {
    boolean canBeEmpty = readSequence();
    while (skipIfNext("|")) {
      re2Expression.append('|');
      hasTopLevelAlternation |= openGroupCount == 0;
      canBeEmpty |= readSequence();
    }
    return canBeEmpty;
  }

  private boolean readSequence() throws UntranslatableException {
    boolean canBeEmpty = true;
    while (position < source.length()
        && source.charAt(position) != '|'
        && source.charAt(position) != ')') {
      canBeEmpty &= readAtomWithQuantifier();
    }
    return canBeEmpty;
  }

  private boolean readAtomWithQuantifier() throws UntranslatableException {
    int groupCountBefore = groupCount;
    long atomCountBefore = atomCount;
    countAtomsAndCheckLimit(1);
    boolean canBeEmpty = readAtom();
    int quantifierStart = position;
    boolean optional = skipIfNext("*") || skipIfNext("?");
    if (!optional && !skipIfNext("+") && skipIfNext("{")) {
      if (canBeEmpty) {
        // Java misses some matches of such repetitions, so RE2 could give a different result.
        throw new UntranslatableException("a counted repetition of a part that can be empty");
      }
      int minCount = readRepetitionCount();
      int maxCount =
          skipIfNext(",") && source.charAt(position) != '}' ? readRepetitionCount() : minCount + 1;
      position++;
      optional = minCount == 0;
      // RE2 expands the repetition to maxCount copies. The first copy has already been counted.
      countAtomsAndCheckLimit((atomCount - atomCountBefore) * (maxCount - 1L));
    }
    if (position == quantifierStart) {
      return canBeEmpty;
    }
    skipIfNext("?");
    if (skipIfNext("+")) {
      throw new UntranslatableException("a possessive repetition");
    }
    re2Expression.append(source, quantifierStart, position);
    hasSameMatchBoundsAsJava &= !canBeEmpty;
    // Java and RE2 may capture different text for a group inside a repetition. Java may report the
    // text from an iteration that was later discarded by backtracking.
    hasSameGroupsAsJava &= groupCountBefore == groupCount;
    return canBeEmpty || optional;
  }

  private void countAtomsAndCheckLimit(long addedAtomCount) throws UntranslatableException {
    atomCount += addedAtomCount;
    if (atomCount > MAX_ATOMS) {
      throw new UntranslatableException(
          "an expression that is too large after its repetitions are expanded");
    }
  }

  /**
   * Reads the minimum or maximum count of a quantifier in braces. The number is capped at {@link
   * #MAX_ATOMS} to prevent overflow; an expression with so many repetitions is too large to
   * translate anyway.
   */
  private int readRepetitionCount() {
    int count = 0;
    while (Character.isDigit(source.charAt(position))) {
      count = Math.min(MAX_ATOMS, 10 * count + source.charAt(position++) - '0');
    }
    return count;
  }

  private boolean readAtom() throws UntranslatableException {
    int character = nextCharacter();
    switch (character) {
      case '(' -> {
        return readGroup();
      }
      case '[' -> readCharacterClass();
      case '.' ->
          re2Expression.append(dotMatchesAll ? "(?s:.)" : "[^\\n\\r\\x{85}\\x{2028}\\x{2029}]");
      case '^' -> {
        re2Expression.append("\\A");
        return true;
      }
      case '$' -> {
        hasLineEndAnchor = true;
        return writeEndAnchor();
      }
      case '\\' -> {
        return readEscape();
      }
      case '{', '*', '+', '?' ->
          throw new UntranslatableException("a quantifier that follows no atom");
      default -> writeLiteral(character);
    }
    return false;
  }

  /**
   * Writes an anchor for the end of the text. Always returns true, because an anchor matches the
   * empty text.
   */
  private boolean writeEndAnchor() {
    re2Expression.append("\\z");
    // Groups capture the same text as in Java only if this anchor ends the whole expression. RE2/J
    // locates groups by matching again on a substring, and could mistake the end of that substring
    // for the end of the text.
    hasSameGroupsAsJava &= position == source.length() && !hasTopLevelAlternation;
    return true;
  }

  private boolean readGroup() throws UntranslatableException {
    if (skipIfNext("?:")) {
      re2Expression.append("(?:");
    } else if (skipIfNext("?")) {
      throw new UntranslatableException("a lookaround, named, atomic or flag group");
    } else {
      re2Expression.append('(');
      groupCount++;
    }
    openGroupCount++;
    boolean canBeEmpty = readAlternatives();
    openGroupCount--;
    if (!skipIfNext(")")) {
      throw new UntranslatableException("an unexpected end of the expression");
    }
    re2Expression.append(')');
    return canBeEmpty;
  }

  private void writeLiteral(int character) throws UntranslatableException {
    if (Character.isSurrogate((char) character) || (ignoresCase && character > 0x7F)) {
      throw new UntranslatableException(
          "a surrogate, or a non-ASCII character while case is ignored");
    }
    re2Expression.append("\\x{").append(Integer.toHexString(character)).append('}');
  }

  private boolean readEscape() throws UntranslatableException {
    int character = nextCharacter();
    String ranges = predefinedClassRanges(character);
    if (ranges != null) {
      re2Expression.append('[').append(ranges).append(']');
      return false;
    }
    switch (character) {
      case 'b', 'B' -> {
        requiresAsciiInput = true;
        hasSameGroupsAsJava = false;
        re2Expression.append('\\').append((char) character);
        return true;
      }
      case 'A' -> {
        re2Expression.append("\\A");
        return true;
      }
      case 'z' -> {
        return writeEndAnchor();
      }
      default -> {
        writeLiteral(decodeEscape(character));
        return false;
      }
    }
  }

  private void readCharacterClass() throws UntranslatableException {
    re2Expression.append(skipIfNext("^") ? "[^" : "[");
    int character = nextCharacter();
    do {
      if (character == '[' || character == ']' || (character == '&' && skipIfNext("&"))) {
        throw new UntranslatableException("a nested or intersected character class");
      }
      String ranges = character == '\\' ? predefinedClassRanges(source.charAt(position)) : null;
      if (ranges == null) {
        readClassMember(character);
        if (source.charAt(position) == '-' && source.charAt(position + 1) != ']') {
          position++;
          re2Expression.append('-');
          readClassMember(nextCharacter());
        }
      } else {
        position++;
        re2Expression.append(ranges);
      }
      character = nextCharacter();
    } while (character != ']');
    re2Expression.append(']');
  }

  private void readClassMember(int character) throws UntranslatableException {
    if (character == '[') {
      throw new UntranslatableException("a nested or intersected character class");
    }
    writeLiteral(character == '\\' ? decodeEscape(nextCharacter()) : character);
  }

  /**
   * Returns the ranges of a predefined character class, such as "0-9" for {@code \d}; null if the
   * letter does not name such a class.
   */
  private @Nullable String predefinedClassRanges(int letter) {
    // If case is ignored, the negated classes (\D, \S, \W) are limited to ASCII. The reason is that
    // RE2 treats some non-ASCII characters as case variants of ASCII letters, such as the Kelvin
    // sign for k. If \W included the Kelvin sign, \W would also match k.
    String rangeToMaximum = ignoresCase ? "-\\x{7F}" : "-\\x{10FFFF}";
    return switch (letter) {
      case 'd' -> "0-9";
      case 'D' -> "\\x{0}-\\x{2F}\\x{3A}" + rangeToMaximum;
      case 's' -> "\\x{9}-\\x{D}\\x{20}";
      case 'S' -> "\\x{0}-\\x{8}\\x{E}-\\x{1F}\\x{21}" + rangeToMaximum;
      case 'w' -> "0-9A-Z_a-z";
      case 'W' -> "\\x{0}-\\x{2F}\\x{3A}-\\x{40}\\x{5B}-\\x{5E}\\x{60}\\x{7B}" + rangeToMaximum;
      default -> null;
    };
  }

  /** Returns the character that an escape sequence stands for. */
  private int decodeEscape(int escaped) throws UntranslatableException {
    return switch (escaped) {
      case 'a' -> 0x07;
      case 'e' -> 0x1B;
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> readHexNumber(4);
      case 'x' -> readHexNumber(2);
      default -> {
        if (Character.isLetterOrDigit(escaped)) {
          throw new UntranslatableException("an escape sequence that cannot be translated");
        }
        yield escaped;
      }
    };
  }

  private int readHexNumber(int digits) throws UntranslatableException {
    if (source.charAt(position) == '{') {
      throw new UntranslatableException("an escape sequence that cannot be translated");
    }
    position += digits;
    return Integer.parseInt(source, position - digits, position, 16);
  }
}
