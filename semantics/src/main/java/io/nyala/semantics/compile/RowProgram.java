package io.nyala.semantics.compile;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.VectorView;

/**
 * Base class of generated classes. A generated class contains one loop over rows: either a filter
 * or a projection. Call {@link #begin} before each batch, then the method of the loop that the
 * class has.
 */
public abstract class RowProgram {
  /**
   * Maximum number of rows between two checks for cancellation, since one row may take
   * milliseconds. Public because Janino does not find protected constants of other packages.
   */
  public static final int UNCHECKED_ROWS = 64;

  /**
   * Buffers for intermediate string results, which other calls in the expression take as arguments.
   */
  protected final BytesBuilder.Group texts = new BytesBuilder.Group();

  /** Begins a batch. See {@link #bind}. */
  final void begin(VectorView[] columns, int batchSize) {
    texts.begin();
    bind(columns, batchSize);
  }

  /**
   * Binds the program to the columns that it reads, in the order of {@link
   * GeneratedSource#columns}.
   */
  protected abstract void bind(VectorView[] columns, int batchSize);

  /** Computes position i of each result from row {@code rows[i]}. */
  public void project(int[] rows, int count, FlatVectorBuilder[] results) {
    throw new IllegalStateException("project was called on a program that only filters");
  }

  /**
   * Stores the rows for which the expression is true in {@code selectedRows}, which may be the same
   * array as {@code rows}. Returns their number.
   */
  public int filter(int[] rows, int count, int[] selectedRows) {
    throw new IllegalStateException("filter was called on a program that only projects");
  }
}
