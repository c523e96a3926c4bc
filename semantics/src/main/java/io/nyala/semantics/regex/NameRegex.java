package io.nyala.semantics.regex;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A Java regular expression that must match a whole name, such as that of a table or column.
 * Matching never backtracks, so its time is bounded by the length of the name multiplied by the
 * length of the expression. Expressions from untrusted clients are therefore safe to run.
 * Immutable.
 */
public final class NameRegex implements Predicate<String> {
  private static final int MAX_LENGTH = 1_000;

  private final LinearPattern pattern;

  private NameRegex(LinearPattern pattern) {
    this.pattern = pattern;
  }

  /**
   * Compiles an expression. Returns empty if the text is not a regular expression, is longer than
   * 1,000 characters, or uses a feature that needs backtracking, such as a back reference.
   */
  public static Optional<NameRegex> tryCompile(String expression, boolean ignoreCase) {
    if (expression.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    String source = ignoreCase ? "(?i)" + expression : expression;
    try {
      Pattern.compile(source);
    } catch (PatternSyntaxException | StackOverflowError e) {
      return Optional.empty();
    }
    return Optional.ofNullable(LinearPattern.tryTranslate(source)).map(NameRegex::new);
  }

  @Override
  public boolean test(String name) {
    return pattern.matchesLikeJava(name) && pattern.pattern().matcher(name).matches();
  }
}
