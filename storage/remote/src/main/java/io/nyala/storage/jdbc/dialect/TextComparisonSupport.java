package io.nyala.storage.jdbc.dialect;

/**
 * Says under which conditions a remote database compares strings by their UTF-8 bytes, as Hive
 * does.
 */
public enum TextComparisonSupport {
  /**
   * Equality tests always compare bytes. Ordering compares bytes only if the query specifies the
   * binary collation.
   */
  BYTE_EQUALITY,
  /** Equality tests and ordering compare bytes only if the query specifies the binary collation. */
  BINARY_COLLATION,
  /** No comparison is known to compare bytes. */
  UNKNOWN
}
