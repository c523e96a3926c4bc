package io.nyala.semantics.regex;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A Java regular expression that is translated to RE2, a regular expression engine that never
 * backtracks and so matches in linear time. RE2/J is the Java port of RE2. Only expressions with
 * the same meaning in Java and RE2 can be translated. This excludes back references, lookahead,
 * lookbehind, possessive quantifiers, Unicode classes, and flags other than a leading {@code (?i)},
 * {@code (?s)} or {@code (?i)(?s)}.
 *
 * @param pattern the compiled RE2 expression. It finds the same matches as the Java expression if
 *     {@link #matchesLikeJava} returns true for the text
 * @param requiresAsciiInput whether the translation is valid only for ASCII input. This is the case
 *     if the expression ignores case or contains word boundaries
 * @param hasLineEndAnchor whether the expression contains a {@code $}. In the translation, {@code
 *     $} matches only at the very end of the text. In Java, {@code $} also matches before a final
 *     line break
 * @param hasSameMatchBoundsAsJava whether matches start and end at the same positions as in Java.
 *     This is false if a repeated part can match the empty text, because Java and RE2 have
 *     different rules for when such a repetition stops.
 * @param hasSameGroupsAsJava whether capturing groups start and end at the same positions as in
 *     Java. This is false if {@code hasSameMatchBoundsAsJava} is false, or if the expression
 *     contains a repeated capturing group, a word boundary, or an end-of-text anchor anywhere other
 *     than at the end of the whole expression.
 */
record LinearPattern(
    Pattern pattern,
    boolean requiresAsciiInput,
    boolean hasLineEndAnchor,
    boolean hasSameMatchBoundsAsJava,
    boolean hasSameGroupsAsJava) {

  /** Translates an expression. Returns null if RE2 cannot express it. */
  static @Nullable LinearPattern tryTranslate(String expression) {
    try {
      return new Re2Translator(expression).translate();
    } catch (Re2Translator.UntranslatableException | PatternSyntaxException e) {
      return null;
    }
  }

  /**
   * Returns whether the RE2 translation is sure to find the same matches in {@code text} as Java's
   * matcher.
   */
  boolean matchesLikeJava(String text) {
    int length = text.length();
    if (hasLineEndAnchor
        && length > 0
        && Re2Translator.LINE_TERMINATORS.indexOf(text.charAt(length - 1)) >= 0) {
      return false;
    }
    // Reject texts with surrogate pairs. Java may start a match between the two halves of a pair,
    // but RE2 does not.
    return text.chars()
        .noneMatch(c -> requiresAsciiInput ? c > 0x7F : Character.isSurrogate((char) c));
  }
}
