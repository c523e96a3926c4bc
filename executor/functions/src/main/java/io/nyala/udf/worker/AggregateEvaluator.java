package io.nyala.udf.worker;

import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.function.WorkerColumnCodec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.hive.ql.metadata.HiveException;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDAFEvaluator;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDAFEvaluator.AggregationBuffer;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDAFEvaluator.Mode;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspectorUtils;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a user-defined aggregate function. The rows of a group are adjacent in the input, but
 * may be spread over several batches. A BOOLEAN input column marks the last row of each group. The
 * output has one value per input row: the last row of a group gets the group's result, and the
 * other rows get NULL.
 */
@SuppressWarnings("deprecation") // Hive's API requires the deprecated AggregationBuffer
final class AggregateEvaluator implements Evaluator {
  private final GenericUDAFEvaluator function;
  private final CallArguments arguments;
  private final ResultCollector results;
  private final Signature signature;
  private final Set<List<@Nullable Object>> argumentsSeenInGroup = new HashSet<>();

  /** The function's state for the current group; null until a row of the group is aggregated. */
  private @Nullable AggregationBuffer groupBuffer;

  /**
   * Initializes the function in Hive's mode COMPLETE. In this mode the function gets all rows of a
   * group and produces no partial results.
   *
   * @param kind the kind of aggregate; with {@link UserFunctionKind#EMPTY_AGGREGATE}, no row is
   *     passed to the function, so every result is the function's value for an empty group
   */
  AggregateEvaluator(GenericUDAFEvaluator function, CallArguments arguments, UserFunctionKind kind)
      throws HiveException {
    this.function = function;
    this.arguments = arguments;
    ObjectInspector result = function.init(Mode.COMPLETE, arguments.objectInspectors());
    DataType type = HiveTypes.fromHive(result);
    this.results = new ResultCollector(type, result);
    this.signature = new Signature(kind, false, List.of(type), List.of());
  }

  @Override
  public Signature signature() {
    return signature;
  }

  @Override
  public void evaluate(WireReader rows, WireWriter values) throws HiveException {
    int count = rows.readNonNegativeInt();
    LongVector groupEnds = WorkerColumnCodec.readOptionalFlags(rows, count);
    arguments.readColumns(rows, count);
    results.clear();
    for (int row = 0; row < count; row++) {
      if (shouldAggregate(row)) {
        AggregationBuffer buffer =
            groupBuffer == null ? function.getNewAggregationBuffer() : groupBuffer;
        function.iterate(buffer, arguments.argumentsOfRow(row));
        groupBuffer = buffer;
      }
      if (groupEnds == null || (!groupEnds.isNull(row) && groupEnds.values()[row] != 0)) {
        results.add(
            function.evaluate(
                groupBuffer == null ? function.getNewAggregationBuffer() : groupBuffer));
        groupBuffer = null;
        argumentsSeenInGroup.clear();
      } else {
        results.add(null);
      }
    }
    WorkerColumnCodec.write(values, results.vector(), null, count);
  }

  /**
   * Returns whether a row is passed to the function. With DISTINCT, only the first of several rows
   * with equal arguments is passed. To detect such duplicates, this method adds the row's arguments
   * to {@link #argumentsSeenInGroup}.
   */
  private boolean shouldAggregate(int row) {
    if (signature.kind() != UserFunctionKind.DISTINCT_AGGREGATE) {
      return signature.kind() == UserFunctionKind.AGGREGATE;
    }
    @Nullable Object[] values = arguments.argumentsOfRow(row);
    ObjectInspector[] inspectors = arguments.objectInspectors();
    List<@Nullable Object> copies = new ArrayList<>(values.length);
    for (int i = 0; i < values.length; i++) {
      copies.add(ObjectInspectorUtils.copyToStandardObject(values[i], inspectors[i]));
    }
    return argumentsSeenInGroup.add(copies);
  }
}
