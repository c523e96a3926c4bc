package io.nyala.spi.function;

/** The kinds of user-defined functions, by the rows that they take and return. */
public enum UserFunctionKind {
  /** Returns one value per row: Hive's UDF and GenericUDF. */
  SCALAR,
  /**
   * Returns one value per group of rows: UDAF and GenericUDAFResolver. The rows of a group are
   * adjacent. The call's condition is true at the last row of a group, and that row holds the
   * result.
   */
  AGGREGATE,
  /** Works as {@link #AGGREGATE}, but counts rows with equal arguments only once. */
  DISTINCT_AGGREGATE,
  /** Computes the value that an aggregate function returns for an empty group. */
  EMPTY_AGGREGATE,
  /** Returns any number of rows per row: GenericUDTF. */
  TABLE,
  /**
   * An aggregate function over a window frame. The first argument of each row is an array of
   * structs, whose elements are the rows of the frame. The arguments of the original call follow,
   * so that the function can inspect its constants. Each non-constant argument among them is
   * replaced by a VOID placeholder.
   */
  FRAME_AGGREGATE;

  /** Returns whether the function computes one value per group. */
  public boolean isAggregate() {
    return this == AGGREGATE || this == DISTINCT_AGGREGATE || this == EMPTY_AGGREGATE;
  }
}
