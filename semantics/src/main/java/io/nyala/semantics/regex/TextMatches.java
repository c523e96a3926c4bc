package io.nyala.semantics.regex;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the matches of a regular expression in a text. The matches come either from Java's
 * matcher or from the library RE2/J. The methods work like those of {@link
 * java.util.regex.Matcher}.
 */
public interface TextMatches {
  /** Finds the next match. */
  boolean find();

  /**
   * Returns whether the expression matches the whole text. If so, the whole text becomes the
   * current match.
   */
  boolean matches();

  int start();

  int end();

  int groupCount();

  @Nullable String group(int group);

  /**
   * Appends the text between the previous match and this match, then the replacement for this
   * match.
   */
  void appendReplacement(StringBuilder result, String replacement);

  /** Appends the text after the last match. */
  void appendTail(StringBuilder result);

  /**
   * Returns the text with this match and all following matches replaced.
   *
   * @throws NyalaException BATCH_TOO_LARGE if the result has more than {@link
   *     BytesBuilder#MAX_BYTES} characters
   */
  default String replaceRemaining(String replacement) {
    long groupReferenceCount = replacement.chars().filter(c -> c == '$').count();
    StringBuilder result = new StringBuilder();
    do {
      long maxInsertedLength =
          replacement.length()
              + (groupReferenceCount == 0 ? 0 : groupReferenceCount * (end() - start()));
      if (result.length() + maxInsertedLength > BytesBuilder.MAX_BYTES) {
        throw new NyalaException(
            ErrorCode.BATCH_TOO_LARGE,
            "Cannot replace the matches of a regular expression: the result could have more than "
                + BytesBuilder.MAX_BYTES
                + " characters. Shorten the text or the replacement");
      }
      appendReplacement(result, replacement);
    } while (find());
    appendTail(result);
    return result.toString();
  }

  /** Iterates over the matches with Java's backtracking matcher. */
  record Backtracking(java.util.regex.Matcher matcher) implements TextMatches {
    @Override
    public boolean find() {
      return matcher.find();
    }

    @Override
    public boolean matches() {
      return matcher.matches();
    }

    @Override
    public int start() {
      return matcher.start();
    }

    @Override
    public int end() {
      return matcher.end();
    }

    @Override
    public int groupCount() {
      return matcher.groupCount();
    }

    @Override
    public @Nullable String group(int group) {
      return matcher.group(group);
    }

    @Override
    public void appendReplacement(StringBuilder result, String replacement) {
      matcher.appendReplacement(result, replacement);
    }

    @Override
    public void appendTail(StringBuilder result) {
      matcher.appendTail(result);
    }
  }

  /**
   * Iterates over the matches with the regular expression library RE2/J, which runs in linear time.
   */
  record Linear(LinearPattern pattern, com.google.re2j.Matcher matcher) implements TextMatches {
    /**
     * Thrown if the caller requests a position, group or replacement for which RE2/J's result may
     * differ from Java's.
     */
    static final class MayDifferFromJavaException extends RuntimeException {
      private static final long serialVersionUID = 1L;

      MayDifferFromJavaException() {
        super(
            "RE2/J cannot be used here, because its result may differ from that of Java's matcher",
            null,
            false,
            false);
      }
    }

    private static void requireSameResultAsJava(boolean agreesWithJava) {
      if (!agreesWithJava) {
        throw new MayDifferFromJavaException();
      }
    }

    @Override
    public boolean find() {
      return matcher.find();
    }

    @Override
    public boolean matches() {
      return matcher.matches();
    }

    @Override
    public int start() {
      requireSameResultAsJava(pattern.hasSameMatchBoundsAsJava());
      return matcher.start();
    }

    @Override
    public int end() {
      requireSameResultAsJava(pattern.hasSameMatchBoundsAsJava());
      return matcher.end();
    }

    @Override
    public int groupCount() {
      return matcher.groupCount();
    }

    @Override
    public @Nullable String group(int group) {
      requireSameResultAsJava(
          group == 0 ? pattern.hasSameMatchBoundsAsJava() : pattern.hasSameGroupsAsJava());
      return matcher.group(group);
    }

    /**
     * Appends a replacement that is plain text. RE2/J and Java have a different syntax for group
     * references. This method therefore throws {@link MayDifferFromJavaException} if the
     * replacement contains {@code $} or a backslash.
     */
    @Override
    public void appendReplacement(StringBuilder result, String replacement) {
      requireSameResultAsJava(
          pattern.hasSameMatchBoundsAsJava()
              && replacement.indexOf('$') < 0
              && replacement.indexOf('\\') < 0);
      matcher.appendReplacement(result, replacement);
    }

    @Override
    public void appendTail(StringBuilder result) {
      matcher.appendTail(result);
    }
  }
}
