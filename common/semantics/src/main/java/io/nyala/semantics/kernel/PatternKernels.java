package io.nyala.semantics.kernel;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.regex.RegularExpression;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import java.util.ArrayList;
import java.util.List;

/** Implements LIKE and the SQL functions that use regular expressions. */
public final class PatternKernels {
  private PatternKernels() {}

  public static boolean like(
      ByteRange text, ByteRange pattern, EvaluationContext context, LikePattern state) {
    return state.withCancellationFrom(context).matches(text, pattern);
  }

  /**
   * Holds the compiled patterns of one call of the SQL function likeall or likeany, indexed by
   * argument position. Not thread-safe.
   */
  public static final class LikePatternList {
    private final List<LikePattern> patterns = new ArrayList<>();

    LikePattern patternAt(int position) {
      while (patterns.size() <= position) {
        patterns.add(new LikePattern());
      }
      return patterns.get(position);
    }
  }

  /**
   * Implements the SQL function likeall: returns whether a text matches all patterns. The first
   * array element is the text, and the other elements are the patterns.
   */
  public static boolean likeAll(
      ByteRange[] textAndPatterns, EvaluationContext context, LikePatternList state) {
    boolean allMatch = true;
    for (int i = 1; i < textAndPatterns.length && allMatch; i++) {
      allMatch =
          state
              .patternAt(i)
              .withCancellationFrom(context)
              .matches(textAndPatterns[0], textAndPatterns[i]);
    }
    return allMatch;
  }

  public static boolean likeAny(
      ByteRange[] textAndPatterns, EvaluationContext context, LikePatternList state) {
    boolean anyMatches = false;
    for (int i = 1; i < textAndPatterns.length && !anyMatches; i++) {
      anyMatches =
          state
              .patternAt(i)
              .withCancellationFrom(context)
              .matches(textAndPatterns[0], textAndPatterns[i]);
    }
    return anyMatches;
  }

  /**
   * Returns whether the regular expression {@code pattern} matches anywhere in the text. The empty
   * pattern never matches.
   */
  public static boolean rlike(
      ByteRange text, ByteRange pattern, EvaluationContext context, RegularExpression state) {
    return pattern.length > 0 && state.find(text, pattern, context);
  }

  public static void regexpReplace(
      ByteRange text,
      ByteRange pattern,
      ByteRange replacement,
      EvaluationContext context,
      RegularExpression state,
      BytesBuilder result) {
    state.replace(text, pattern, replacement, context, result);
  }

  public static void regexpExtract(
      ByteRange text,
      ByteRange pattern,
      EvaluationContext context,
      RegularExpression state,
      ByteRange result,
      NullFlag nullFlag) {
    nullFlag.isNull = !state.extract(text, pattern, 1, context, result);
  }

  /** Returns a capturing group of the first match, or the empty string if there is no match. */
  public static void regexpExtract(
      ByteRange text,
      ByteRange pattern,
      long group,
      EvaluationContext context,
      RegularExpression state,
      ByteRange result,
      NullFlag nullFlag) {
    nullFlag.isNull = !state.extract(text, pattern, group, context, result);
  }
}
