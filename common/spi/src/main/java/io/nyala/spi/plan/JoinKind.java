package io.nyala.spi.plan;

/** Kinds of joins. The left input is the probe side, the right input the build side. */
public enum JoinKind {
  INNER,
  LEFT,
  RIGHT,
  FULL,
  /** Returns the left rows that have at least one match. The output has the left columns. */
  LEFT_SEMI,
  /** Returns the left rows without a match (NOT EXISTS). The output has the left columns. */
  LEFT_ANTI,
  /**
   * Returns all left rows with one additional BOOLEAN column that holds the three-valued result of
   * IN. The column is true if a match exists. Without a match, it is NULL if any comparison was
   * unknown, and false otherwise.
   */
  LEFT_MARK,
  /** Returns the right rows that have at least one match. The output has the right columns. */
  RIGHT_SEMI,
  /** Returns the right rows without a match. The output has the right columns. */
  RIGHT_ANTI;

  /**
   * Returns whether the join can output build rows without a probe row. Each build row must then be
   * in exactly one task, which rules out a broadcast.
   */
  public boolean outputsBuildRowsWithoutProbeRow() {
    return switch (this) {
      case RIGHT, FULL, RIGHT_SEMI, RIGHT_ANTI -> true;
      case INNER, LEFT, LEFT_SEMI, LEFT_ANTI, LEFT_MARK -> false;
    };
  }

  public boolean dropsUnmatchedLeftRows() {
    return switch (this) {
      case INNER, RIGHT, LEFT_SEMI, RIGHT_SEMI, RIGHT_ANTI -> true;
      case LEFT, FULL, LEFT_ANTI, LEFT_MARK -> false;
    };
  }
}
