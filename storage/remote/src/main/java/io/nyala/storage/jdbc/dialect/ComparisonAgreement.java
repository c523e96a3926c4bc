package io.nyala.storage.jdbc.dialect;

/**
 * Says how closely a remote database's comparisons of a column or expression agree with Hive's.
 * This decides which operations on the value can be pushed down to that database.
 */
public enum ComparisonAgreement {
  /** Comparisons, NULL tests, grouping and sorting give Hive's answers. */
  EXACT,
  /**
   * In the remote database, any comparison with a constant keeps all rows that Hive would keep, and
   * possibly more.
   */
  COMPARISON_SUPERSET,
  /**
   * In the remote database, an equality test with a constant keeps all rows that Hive would keep,
   * and possibly more.
   */
  EQUALITY_SUPERSET,
  /**
   * Nyala rounds the database's decimals. A comparison with a constant keeps all rows that Hive
   * would keep if its bounds are widened by the unit of rounding.
   */
  ROUNDED,
  /** No comparison is known to agree, so the values are only read, and Nyala compares them. */
  NONE
}
