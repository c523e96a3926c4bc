package io.nyala.semantics.regex;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A user's regular expression, compiled for Java's backtracking matcher so that every match can be
 * stopped. {@link GuardedText} stops a match when the matcher reads a character. If the matcher
 * could run for a long time without reading one, {@link CheckpointWriter} adds checkpoints to the
 * expression. Otherwise the expression runs unchanged. Not thread-safe.
 */
final class BacktrackingPattern {
  /** Expressions up to this length compile in a fraction of a second, whatever they contain. */
  private static final int SHORT_LENGTH = 65_536;

  /**
   * Maximum length of an expression; no statement can hold a longer literal. Compilation cannot be
   * interrupted.
   */
  private static final int MAX_LENGTH = 1 << 22;

  /** Maximum of a long expression's length times {@link CheckpointWriter.Estimate#passes}. */
  private static final long MAX_COMPILER_STEPS = 50_000_000L;

  /**
   * Java prepares a Boyer-Moore search for an expression that starts with plain characters, in
   * quadratic time. Longer expressions get {@link #EMPTY_PREFIX}, which prevents that.
   */
  private static final int MAX_BOYER_MOORE_LENGTH = 4_096;

  /**
   * Matches the empty string. It ends with {@code (?)}, which cannot be repeated. So an expression
   * that starts with a quantifier such as {@code *} does not apply it to this prefix.
   */
  private static final String EMPTY_PREFIX = "(?:)(?)";

  /**
   * Maximum number of steps that a match may take without reading a character. They take a fraction
   * of a second.
   */
  private static final double MAX_STEPS_WITHOUT_READ = 5e7;

  /**
   * Number of start positions that the matcher may try between two checks of {@link GuardedText},
   * even on a short text.
   */
  private static final int MIN_POSITIONS = 256;

  /** With the flag {@code c}, Java sorts the combining marks of a letter in quadratic time. */
  private static final int MAX_COMBINING_MARKS = 1_000;

  private final String source;
  private final int flags;
  private final Pattern plain;
  private final boolean normalizes;

  /**
   * Length of the longest text that needs no checkpoints; negative if every text needs checkpoints.
   */
  private final long maxPlainLength;

  private @Nullable Pattern withCheckpoints;

  /**
   * Compiles an expression.
   *
   * @param flags 0 or {@link Pattern#CASE_INSENSITIVE}
   * @throws PatternSyntaxException if the expression is invalid
   * @throws NyalaException SEMANTIC_ERROR if the expression is too long
   */
  BacktrackingPattern(String source, int flags) {
    this.source = source;
    this.flags = flags;
    this.plain = compile(source);
    CheckpointWriter.Estimate estimate = estimate(source);
    this.normalizes = estimate.normalizes();
    double positions = MAX_STEPS_WITHOUT_READ / estimate.steps();
    this.maxPlainLength = positions >= MIN_POSITIONS ? (long) positions : -1;
  }

  String source() {
    return source;
  }

  /** Returns whether only the limits of this class bound the time to compile the expression. */
  boolean isLong() {
    return source.length() > SHORT_LENGTH;
  }

  int groupCount() {
    return plain.matcher("").groupCount();
  }

  Matcher matcher(GuardedText text) {
    if (normalizes) {
      checkCombiningMarks(text.toString());
    }
    if (text.toString().length() <= maxPlainLength) {
      return plain.matcher(text);
    }
    Pattern pattern = withCheckpoints;
    if (pattern == null) {
      try {
        pattern = compile(CheckpointWriter.write(source));
      } catch (PatternSyntaxException | StackOverflowError e) {
        throw tooComplex(e); // Pattern reports its own stack overflow as a syntax error
      }
      withCheckpoints = pattern;
    }
    return pattern.matcher(text).useTransparentBounds(true);
  }

  private static void checkCombiningMarks(String text) {
    int marks = 0;
    for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
      int type = Character.getType(text.codePointAt(i));
      boolean isMark =
          type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK;
      marks = isMark ? marks + 1 : 0;
      if (marks > MAX_COMBINING_MARKS) {
        throw new NyalaException(
            ErrorCode.SEMANTIC_ERROR,
            "A regular expression with the flag (?c) cannot match a value with more than "
                + MAX_COMBINING_MARKS
                + " combining marks in a row. Remove the flag");
      }
    }
  }

  private static CheckpointWriter.Estimate estimate(String expression) {
    try {
      return CheckpointWriter.estimate(expression);
    } catch (StackOverflowError e) {
      throw tooComplex(e);
    }
  }

  private static void requireQuickCompilation(String expression) {
    if (expression.length() > MAX_LENGTH
        || (long) expression.length() * estimate(expression).passes() > MAX_COMPILER_STEPS) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          "A regular expression is too long to be compiled. It may have "
              + MAX_LENGTH
              + " characters, and fewer if it has many repetitions, lookbehinds or nested groups."
              + " Divide it into several expressions");
    }
  }

  private Pattern compile(String expression) {
    if (isLong()) {
      requireQuickCompilation(expression);
    }
    if (expression.length() <= MAX_BOYER_MOORE_LENGTH) {
      return Pattern.compile(expression, flags);
    }
    try {
      return Pattern.compile(EMPTY_PREFIX + expression, flags);
    } catch (PatternSyntaxException e) {
      throw new PatternSyntaxException(
          e.getDescription(), expression, Math.max(-1, e.getIndex() - EMPTY_PREFIX.length()));
    }
  }

  private static NyalaException tooComplex(Throwable cause) {
    return new NyalaException(
        ErrorCode.SEMANTIC_ERROR,
        "A regular expression has so many groups and repetitions that it exceeds the maximum"
            + " recursion depth. Divide it into several expressions",
        cause);
  }
}
