package io.nyala.udf.worker;

import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.function.WorkerColumnCodec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.List;
import org.apache.hadoop.hive.ql.exec.UDFArgumentException;
import org.apache.hadoop.hive.ql.metadata.HiveException;

/** Evaluates a function that returns one value per row. */
final class ScalarEvaluator implements Evaluator {
  private final ScalarUdf function;
  private final CallArguments arguments;
  private final ResultCollector results;
  private final Signature signature;

  ScalarEvaluator(ScalarUdf function, CallArguments arguments, boolean deterministic)
      throws UDFArgumentException {
    this.function = function;
    this.arguments = arguments;
    DataType type = HiveTypes.fromHive(function.resultInspector());
    this.results = new ResultCollector(type, function.resultInspector());
    this.signature =
        new Signature(UserFunctionKind.SCALAR, deterministic, List.of(type), List.of());
  }

  @Override
  public Signature signature() {
    return signature;
  }

  @Override
  public void evaluate(WireReader rows, WireWriter values) throws HiveException {
    int count = rows.readNonNegativeInt();
    LongVector selectedRows = WorkerColumnCodec.readOptionalFlags(rows, count);
    arguments.readColumns(rows, count);
    results.clear();
    boolean evaluatesOnce =
        arguments.areAllConstant() && signature.deterministic() && selectedRows == null;
    Object value =
        evaluatesOnce && count > 0 ? function.evaluate(arguments.argumentsOfRow(0)) : null;
    for (int row = 0; row < count; row++) {
      if (selectedRows != null && (selectedRows.isNull(row) || selectedRows.values()[row] == 0)) {
        results.add(null);
      } else {
        results.add(evaluatesOnce ? value : function.evaluate(arguments.argumentsOfRow(row)));
      }
    }
    WorkerColumnCodec.write(values, results.vector(), null, count);
  }
}
