package io.nyala.planner.grammar.hive;

/**
 * The session settings that change how SQL is parsed.
 *
 * @param doubleQuotedNames whether text in double quotes is a name, as in the SQL standard, and not
 *     a string
 * @param nullsLast the default of ORDER BY: if true, NULLs come last in ascending and first in
 *     descending order; if false, it is the other way round
 */
public record ParseSettings(boolean doubleQuotedNames, boolean nullsLast) {
  public static final ParseSettings DEFAULT = new ParseSettings(false, true);

  public ParseSettings withNullsLast() {
    return new ParseSettings(doubleQuotedNames, true);
  }
}
