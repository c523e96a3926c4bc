package io.nyala.semantics.nested;

import io.nyala.semantics.function.ColumnCall;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.ValueComparison;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.Vector;
import java.util.List;

/** Implements {@code array}, {@code map} and {@code struct}, which create nested values. */
public final class ConstructorKernels {
  private ConstructorKernels() {}

  /**
   * Returns whether all arguments are constant. If so, the caller builds the array or map once, and
   * all rows share that value.
   */
  private static boolean hasOnlyConstantArguments(ColumnCall call) {
    return call.arguments().stream().allMatch(ConstantVector.class::isInstance);
  }

  private static Vector repeatForAllRows(ColumnCall call, FlatVector built) {
    return built.size() == call.rowCount() ? built : new ConstantVector(call.rowCount(), built);
  }

  public static Vector array(ColumnCall call) {
    VectorView[] views = call.argumentViews();
    int rows = hasOnlyConstantArguments(call) ? 1 : call.rowCount();
    FlatVectorBuilder result = new FlatVectorBuilder(call.resultType(), rows);
    for (int row = 0; row < rows; row++) {
      result.begin(row);
      for (VectorView view : views) {
        result.child(0).add(view, row);
      }
      result.end(row);
    }
    return repeatForAllRows(call, result.build());
  }

  /**
   * Creates a map from alternating keys and values. If a key occurs several times, the map gets one
   * entry for it. That entry stands where the key first occurred, and holds the key's last value.
   */
  public static Vector map(ColumnCall call) {
    VectorView[] views = call.argumentViews();
    int rows = hasOnlyConstantArguments(call) ? 1 : call.rowCount();
    FlatVectorBuilder result = new FlatVectorBuilder(call.resultType(), rows);
    for (int row = 0; row < rows; row++) {
      result.begin(row);
      for (int keyIndex = 0; keyIndex < views.length; keyIndex += 2) {
        if (!isDuplicateKey(views, row, keyIndex)) {
          result.child(0).add(views[keyIndex], row);
          result.child(1).add(views[lastValueArgumentIndex(views, row, keyIndex)], row);
        }
      }
      result.end(row);
    }
    return repeatForAllRows(call, result.build());
  }

  /** Returns whether an earlier key argument has the same value in this row. */
  private static boolean isDuplicateKey(VectorView[] views, int row, int keyIndex) {
    for (int earlierKeyIndex = 0; earlierKeyIndex < keyIndex; earlierKeyIndex += 2) {
      if (ValueComparison.isNotDistinct(views[earlierKeyIndex], row, views[keyIndex], row)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the index of the argument that holds the last value for a key. That argument directly
   * follows the last occurrence of the key.
   */
  private static int lastValueArgumentIndex(VectorView[] views, int row, int keyIndex) {
    int last = views.length - 2;
    while (!ValueComparison.isNotDistinct(views[last], row, views[keyIndex], row)) {
      last -= 2;
    }
    return last + 1;
  }

  /**
   * Returns an array of {@code n} placeholder elements, where {@code n} is the argument. The
   * function {@code replicate_rows} uses only the length of this array, as the number of copies of
   * a row.
   */
  public static Vector arrayOfLength(ColumnCall call) {
    VectorView counts = call.view(0);
    int[] lengths = new int[call.rowCount()];
    boolean[] nulls = new boolean[lengths.length];
    int maxLength = 0;
    for (int row = 0; row < lengths.length; row++) {
      nulls[row] = counts.isNull(row);
      long count = nulls[row] ? 0 : Math.max(0, counts.getLong(row));
      lengths[row] = (int) Math.min(count, Integer.MAX_VALUE);
      maxLength = Math.max(maxLength, lengths[row]);
    }
    FlatVector element = new io.nyala.spi.vector.LongVector(1, null, new long[1]);
    return new io.nyala.spi.vector.ArrayVector(
        lengths.length,
        nulls,
        new int[lengths.length],
        lengths,
        new ConstantVector(maxLength, element));
  }

  /** Creates a struct with the arguments as fields. Nothing is copied. */
  public static Vector struct(ColumnCall call) {
    return new StructVector(call.rowCount(), null, call.arguments());
  }

  /**
   * Implements {@code named_struct(name1, value1, name2, value2, ...)}. Only the values are used,
   * because the result type already contains the names.
   */
  public static Vector namedStruct(ColumnCall call) {
    List<Vector> fields = new java.util.ArrayList<>();
    for (int i = 1; i < call.arguments().size(); i += 2) {
      fields.add(call.arguments().get(i));
    }
    return new StructVector(call.rowCount(), null, fields);
  }
}
