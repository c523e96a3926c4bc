package io.nyala.planner.grammar.hive;

/** Replaces the class of commons-lang to which the generated lexer refers. */
public final class StringUtils {
  private StringUtils() {}

  /**
   * Replaces every occurrence of a substring. The generated lexer calls this method for doubled
   * back quotes.
   */
  public static String replace(String text, String search, String replacement) {
    return text.replace(search, replacement);
  }
}
