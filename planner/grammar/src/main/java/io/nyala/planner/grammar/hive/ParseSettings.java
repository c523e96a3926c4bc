package io.nyala.planner.grammar.hive;

import io.nyala.spi.session.SqlDialect;

/**
 * The session settings that change how SQL is parsed.
 *
 * @param doubleQuotedNames whether text in double quotes is an identifier, as in the SQL standard,
 *     rather than a string literal
 * @param nullsLast where ORDER BY puts NULLs by default. If true, NULLs sort as the largest values:
 *     last in ascending order and first in descending order. If false, NULLs sort as the smallest
 *     values
 * @param dialect whose syntax applies where Hive and Impala read a text differently
 */
public record ParseSettings(boolean doubleQuotedNames, boolean nullsLast, SqlDialect dialect) {
  public static final ParseSettings DEFAULT = new ParseSettings(false, true);

  /** Creates settings for Hive's dialect. */
  public ParseSettings(boolean doubleQuotedNames, boolean nullsLast) {
    this(doubleQuotedNames, nullsLast, SqlDialect.HIVE);
  }
}
