package io.nyala.semantics.regex;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.regex.GuardedText.TooManyStepsException;
import io.nyala.semantics.value.ByteRange;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Matches Java regular expressions in bounded time. Matching can be cancelled. A match takes up to
 * three attempts:
 *
 * <ol>
 *   <li>Java's backtracking matcher runs with a low step limit.
 *   <li>If the first attempt exceeds its limit or overflows the stack, the linear-time matcher RE2
 *       ({@link LinearPattern}) runs.
 *   <li>If RE2 does not support the expression, Java's matcher runs again with a higher limit.
 *       Exceeding this limit is an error, so a match never blocks its thread for long.
 * </ol>
 *
 * <p>The compiled expression is reused as long as the calls pass the same pattern. Not thread-safe.
 * Each call site of a SQL function has its own instance.
 */
public final class RegularExpression {
  /**
   * Fixed part of the step limit for the first attempt with Java's matcher. A step usually reads
   * one character, and this many steps take a few milliseconds. The limit also grows with the text,
   * because even a match without much backtracking takes a few steps per character.
   */
  private static final long FIRST_ATTEMPT_STEPS = 1_000_000L;

  private static final long FIRST_ATTEMPT_STEPS_PER_CHARACTER = 100L;

  /**
   * Fixed part of the step limit for the last attempt with Java's matcher. This many steps take
   * less than a second.
   */
  private static final long LAST_ATTEMPT_STEPS = 50_000_000L;

  private static final long LAST_ATTEMPT_STEPS_PER_CHARACTER = 1_000L;

  private final ByteRange lastPattern = new ByteRange();
  private @Nullable BacktrackingPattern compiledPattern;

  /**
   * The expression translated to RE2. The translation is made only after a match has exceeded the
   * step limit of the first attempt. The field is null until then, and if RE2 cannot be used.
   */
  private @Nullable LinearPattern linearTranslation;

  /**
   * Whether the first attempt has exceeded its step limit or overflowed the stack for the current
   * pattern. If so, that attempt is skipped for all later texts.
   */
  private boolean firstAttemptExceededLimit;

  /**
   * Finds the matches of a pattern in a text, passes them to {@code consumer}, and returns the
   * consumer's result. The matches are valid only during that call. If a matcher cannot finish, for
   * example at its step limit, {@code consumer} is called again with another matcher. The consumer
   * must therefore be able to start over.
   *
   * @throws NyalaException SEMANTIC_ERROR if the pattern is invalid or takes too long for the text;
   *     or the query's cancellation error if the query was cancelled
   */
  public <T> T match(
      ByteRange text,
      ByteRange pattern,
      EvaluationContext context,
      Function<TextMatches, T> consumer) {
    BacktrackingPattern current = compileIfChanged(pattern);
    String value = text.toString();
    CancellationToken cancellation = context.cancellation();
    // Check for cancellation once for each value, because a short match may end before GuardedText
    // checks, and many short matches can take a long time in total.
    cancellation.check();
    if (!firstAttemptExceededLimit) {
      long stepLimit = FIRST_ATTEMPT_STEPS + FIRST_ATTEMPT_STEPS_PER_CHARACTER * value.length();
      try {
        return consumer.apply(
            createBacktrackingMatches(current, new GuardedText(value, cancellation, stepLimit)));
      } catch (TooManyStepsException | StackOverflowError e) {
        firstAttemptExceededLimit = true;
        // Do not translate a long expression to RE2, because RE2/J's compilation time has no limit.
        linearTranslation =
            current.mayCompileSlowly() ? null : LinearPattern.tryTranslate(current.source());
      }
    }
    LinearPattern linearPattern = linearTranslation;
    if (linearPattern != null && linearPattern.matchesLikeJava(value)) {
      GuardedText guarded = new GuardedText(value, cancellation, Long.MAX_VALUE);
      try {
        return consumer.apply(
            new TextMatches.Linear(linearPattern, linearPattern.pattern().matcher(guarded)));
      } catch (TextMatches.Linear.MayDifferFromJavaException e) {
        // RE2/J cannot give Java's answer for this expression, so stop using RE2/J for further
        // values.
        linearTranslation = null;
      }
    }
    return matchWithHighLimit(current, value, cancellation, consumer);
  }

  private static TextMatches createBacktrackingMatches(
      BacktrackingPattern pattern, GuardedText text) {
    return new TextMatches.Backtracking(pattern.matcher(text));
  }

  /**
   * Returns whether an expression matches a whole name, ignoring case. Interrupting the thread
   * cancels the match.
   *
   * @throws PatternSyntaxException if the expression is invalid
   * @throws NyalaException SEMANTIC_ERROR if the expression is too long or matching takes too long
   */
  public static boolean matchesWholeName(String expression, String name) {
    CancellationToken.checkThreadInterrupt();
    BacktrackingPattern pattern = new BacktrackingPattern(expression, Pattern.CASE_INSENSITIVE);
    return matchWithStepLimit(
        name,
        CancellationToken.checkingThreadInterrupt(),
        FIRST_ATTEMPT_STEPS,
        text -> pattern.matcher(text).matches());
  }

  /**
   * Returns the number of capturing groups of an expression.
   *
   * @throws PatternSyntaxException if the expression is invalid
   * @throws NyalaException SEMANTIC_ERROR if the expression is too long
   */
  public static int countGroups(String expression) {
    return new BacktrackingPattern(expression, 0).groupCount();
  }

  private static <T> T matchWithHighLimit(
      BacktrackingPattern pattern,
      String text,
      CancellationToken cancellation,
      Function<TextMatches, T> consumer) {
    // A long expression is typically a list of alternatives, all of which are tried at each
    // position. The steps allowed per character therefore grow with the length of the expression.
    long perCharacter =
        pattern.mayCompileSlowly() ? pattern.source().length() : LAST_ATTEMPT_STEPS_PER_CHARACTER;
    long limit = LAST_ATTEMPT_STEPS + perCharacter * text.length();
    return matchWithStepLimit(
        text,
        cancellation,
        limit,
        guarded -> consumer.apply(createBacktrackingMatches(pattern, guarded)));
  }

  private static <T> T matchWithStepLimit(
      String text, CancellationToken cancellation, long limit, Function<GuardedText, T> match) {
    try {
      return match.apply(new GuardedText(text, cancellation, limit));
    } catch (TooManyStepsException e) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          "A regular expression was stopped after "
              + limit
              + " steps on a value of "
              + text.length()
              + " characters. Avoid nested repetitions such as (a+)+",
          e);
    } catch (StackOverflowError e) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          "A regular expression exceeded the maximum recursion depth on a value of "
              + text.length()
              + " characters. Use possessive repetitions, which do not backtrack: write (a|b)*+"
              + " instead of (a|b)*",
          e);
    }
  }

  private BacktrackingPattern compileIfChanged(ByteRange pattern) {
    BacktrackingPattern current = compiledPattern;
    if (current == null || !ByteRange.equal(pattern, lastPattern)) {
      byte[] copy = pattern.toByteArray();
      lastPattern.set(copy, 0, copy.length);
      compiledPattern = null;
      linearTranslation = null;
      firstAttemptExceededLimit = false;
      try {
        current = new BacktrackingPattern(pattern.toString(), 0);
      } catch (PatternSyntaxException e) {
        throw new NyalaException(
            ErrorCode.SEMANTIC_ERROR,
            "Invalid regular expression: " + e.getDescription() + " near index " + e.getIndex(),
            e);
      }
      compiledPattern = current;
    }
    return current;
  }
}
