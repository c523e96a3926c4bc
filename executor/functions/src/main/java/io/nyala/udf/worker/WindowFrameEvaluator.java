package io.nyala.udf.worker;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.function.WorkerColumnCodec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.ql.metadata.HiveException;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDAFEvaluator;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDAFEvaluator.AggregationBuffer;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDAFEvaluator.Mode;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;

/**
 * Evaluates a user-defined aggregate function as a window function. Each input row carries its
 * whole window frame as an array, and the function aggregates the elements of that array.
 */
@SuppressWarnings("deprecation") // Hive's API requires the deprecated AggregationBuffer
final class WindowFrameEvaluator implements Evaluator {
  private final GenericUDAFEvaluator function;
  private final DataType frameType;
  private final CallArguments frameRowArguments;
  private final ResultCollector results;
  private final Signature signature;

  /**
   * Initializes the function in Hive's mode COMPLETE. In this mode the function gets all rows of a
   * frame and produces no partial results.
   *
   * @param frameType type of a frame: an array of structs with one field for each argument
   */
  WindowFrameEvaluator(
      GenericUDAFEvaluator function, DataType frameType, CallArguments frameRowArguments)
      throws HiveException {
    this.function = function;
    this.frameType = frameType;
    this.frameRowArguments = frameRowArguments;
    ObjectInspector result = function.init(Mode.COMPLETE, frameRowArguments.objectInspectors());
    DataType type = HiveTypes.fromHive(result);
    this.results = new ResultCollector(type, result);
    this.signature =
        new Signature(UserFunctionKind.FRAME_AGGREGATE, false, List.of(type), List.of());
  }

  /**
   * Returns the arguments that the aggregate function receives for each row of a frame. A constant
   * argument is passed unchanged. Every other argument becomes a reference to a field of the struct
   * that represents the row.
   *
   * @param expressions a reference to the column that holds the frames, followed by one element per
   *     argument of the SQL call. The element of a constant argument is that constant. The element
   *     of any other argument is a placeholder of type VOID.
   */
  static List<Expression> argumentsPerFrameRow(List<Expression> expressions) {
    List<DataType> fields = expressions.get(0).type().children().get(0).children();
    List<Expression> arguments = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      Expression constant = expressions.get(i + 1);
      arguments.add(
          constant.type().kind() == TypeKind.VOID
              ? new ColumnReference(i, fields.get(i))
              : constant);
    }
    return arguments;
  }

  @Override
  public Signature signature() {
    return signature;
  }

  @Override
  public void evaluate(WireReader rows, WireWriter values) throws HiveException {
    int count = rows.readNonNegativeInt();
    LongVector selectedRows = WorkerColumnCodec.readOptionalFlags(rows, count);
    ArrayVector frames = (ArrayVector) WorkerColumnCodec.read(rows, frameType, count);
    frameRowArguments.setFromStructFields(((FlatVector) frames.elements()).children());
    results.clear();
    for (int row = 0; row < count; row++) {
      if (selectedRows != null && (selectedRows.isNull(row) || selectedRows.values()[row] == 0)) {
        results.add(null);
        continue;
      }
      AggregationBuffer buffer = function.getNewAggregationBuffer();
      int end = frames.starts()[row] + frames.lengths()[row];
      for (int i = frames.starts()[row]; i < end; i++) {
        function.iterate(buffer, frameRowArguments.argumentsOfRow(i));
      }
      results.add(function.evaluate(buffer));
    }
    WorkerColumnCodec.write(values, results.vector(), null, count);
  }
}
