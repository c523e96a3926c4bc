package io.nyala.semantics.compile;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.ColumnCall;
import io.nyala.semantics.function.ColumnKernel;
import io.nyala.semantics.function.FunctionProperties;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.ValueSizeEstimates;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a call of a function that processes whole columns (a {@link ColumnKernel}). The
 * evaluator computes a column for each argument and passes these columns to the function.
 */
final class ColumnKernelEvaluator implements ExpressionEvaluator {
  /**
   * The limit for results that rows share. It is small, because the size limits of a batch ignore
   * dictionaries.
   */
  private static final int MAX_SHARED_BYTES = 256 << 10;

  private final Expression.Call call;
  private final ColumnKernel kernel;
  private final List<ExpressionEvaluator> argumentEvaluators;
  private final EvaluationContext context;
  private final List<DataType> argumentTypes;

  /**
   * Whether the function runs once for each used entry if its first argument is a small dictionary.
   */
  private boolean sharesResults;

  ColumnKernelEvaluator(
      Expression.Call call,
      ColumnKernel kernel,
      List<ExpressionEvaluator> argumentEvaluators,
      EvaluationContext context) {
    this.call = call;
    this.kernel = kernel;
    this.argumentEvaluators = List.copyOf(argumentEvaluators);
    this.context = context;
    this.argumentTypes = call.arguments().stream().map(Expression::type).toList();
    // A leakproof function of primitive values, such as struct, costs less than finding the
    // entries.
    FunctionProperties properties = BuiltInFunctions.registry().get(call.name()).properties();
    this.sharesResults =
        properties.deterministic()
            && !argumentTypes.isEmpty()
            && (argumentTypes.get(0).isNested() || !properties.leakproof());
  }

  @Override
  public Vector project(VectorBatch batch, int[] rows, int count) {
    List<Vector> values = new ArrayList<>();
    for (ExpressionEvaluator argument : argumentEvaluators) {
      Vector value = argument.project(batch, rows, count);
      values.add(value instanceof LazyVector lazy ? lazy.load() : value);
    }
    if (sharesResults
        && values.get(0) instanceof DictionaryVector column
        && column.dictionary().size() <= count / 2
        && values.stream().skip(1).allMatch(ConstantVector.class::isInstance)) {
      Vector shared = tryEvaluateUsedEntries(column, values);
      if (shared != null) {
        return shared;
      }
      sharesResults = false;
    }
    return kernel.evaluate(new ColumnCall(argumentTypes, call.type(), values, count, context));
  }

  /**
   * Evaluates the function for the entries that the rows use; other entries may belong to hidden
   * rows. Returns null if the results are too large.
   */
  private @Nullable Vector tryEvaluateUsedEntries(DictionaryVector column, List<Vector> values) {
    int[] resultPlusOne = new int[column.dictionary().size()];
    int[] firstRows = new int[resultPlusOne.length];
    int usedCount = 0;
    int[] ids = new int[column.size()];
    for (int row = 0; row < ids.length; row++) {
      int entry = column.ids()[row];
      if (resultPlusOne[entry] == 0) {
        firstRows[usedCount++] = row;
        resultPlusOne[entry] = usedCount;
      }
      ids[row] = resultPlusOne[entry] - 1;
    }
    int[] rows = Arrays.copyOf(firstRows, usedCount);
    List<Vector> arguments = values.stream().map(value -> Selection.rows(value, rows)).toList();
    Vector results =
        kernel.evaluate(new ColumnCall(argumentTypes, call.type(), arguments, usedCount, context));
    long bytes = ValueSizeEstimates.bytesIfCopied(results);
    if (bytes > MAX_SHARED_BYTES) {
      return null;
    }
    Vector shared = Selection.rows(results, ids);
    boolean fitsIfCopied =
        bytes * ids.length <= BytesBuilder.MAX_BYTES
            || ValueSizeEstimates.bytesIfCopied(shared) <= BytesBuilder.MAX_BYTES;
    return fitsIfCopied ? shared : null;
  }

  /**
   * Writes the positions of the rows whose result is true to {@code selectedRows}, and returns the
   * number of these rows. Position i of the BOOLEAN vector {@code result} holds the result for
   * {@code rows[i]}.
   */
  static int selectTrueRows(Vector result, int[] rows, int count, int[] selectedRows) {
    VectorView view = VectorView.of(result);
    int found = 0;
    for (int i = 0; i < count; i++) {
      if (!view.isNull(i) && view.getLong(i) != 0) {
        selectedRows[found++] = rows[i];
      }
    }
    return found;
  }
}
