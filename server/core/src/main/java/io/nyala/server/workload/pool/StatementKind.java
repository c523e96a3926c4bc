package io.nyala.server.workload.pool;

import java.util.Locale;

/** The kinds of statements that a rule for selecting a resource pool can tell apart. */
public enum StatementKind {
  /** A statement that reads rows and writes none, such as SELECT or EXPLAIN ANALYZE. */
  QUERY,
  /** A statement that writes rows or statistics, such as INSERT, MERGE or ANALYZE TABLE. */
  WRITE,
  /** A statement that does not run on the executors, such as SHOW TABLES or DROP TABLE. */
  OTHER;

  /** Returns the name of the kind in a pool definition. */
  public String jsonName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
