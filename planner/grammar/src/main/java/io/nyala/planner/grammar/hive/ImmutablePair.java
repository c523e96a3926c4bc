package io.nyala.planner.grammar.hive;

/**
 * A minimal replacement for ImmutablePair of commons-lang. The generated parser uses it to hold a
 * database name and a table name.
 */
public final class ImmutablePair<L, R> extends Pair<L, R> {
  private final L left;
  private final R right;

  public ImmutablePair(L left, R right) {
    this.left = left;
    this.right = right;
  }

  @Override
  public L getLeft() {
    return left;
  }

  @Override
  public R getRight() {
    return right;
  }
}
