package io.nyala.planner.grammar.hive;

/**
 * A minimal replacement for Pair of commons-lang. The generated parser uses it to hold a database
 * name and a table name.
 */
public abstract class Pair<L, R> {
  public abstract L getLeft();

  public abstract R getRight();
}
