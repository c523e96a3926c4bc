package io.nyala.udf.worker;

import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.function.WorkerColumnCodec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.ql.exec.UDFArgumentException;
import org.apache.hadoop.hive.ql.metadata.HiveException;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDTF;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspectorFactory;
import org.apache.hadoop.hive.serde2.objectinspector.StructField;
import org.apache.hadoop.hive.serde2.objectinspector.StructObjectInspector;

/**
 * Evaluates a table function (a Hive GenericUDTF), which returns any number of rows for each input
 * row. The output rows for one input row are returned as an array of structs.
 */
final class TableFunctionEvaluator implements Evaluator {
  private final GenericUDTF function;
  private final CallArguments arguments;
  private final ResultCollector outputRows;
  private final Signature signature;

  TableFunctionEvaluator(GenericUDTF function, CallArguments arguments) throws HiveException {
    this.function = function;
    this.arguments = arguments;
    ObjectInspector[] inspectors = arguments.objectInspectors();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < inspectors.length; i++) {
      names.add("_col" + i);
    }
    StructObjectInspector rows =
        function.initialize(
            ObjectInspectorFactory.getStandardStructObjectInspector(names, List.of(inspectors)));
    List<DataType> types = new ArrayList<>();
    List<String> columns = new ArrayList<>();
    for (StructField field : rows.getAllStructFieldRefs()) {
      types.add(HiveTypes.fromHive(field.getFieldObjectInspector()));
      columns.add(field.getFieldName());
    }
    this.signature = new Signature(UserFunctionKind.TABLE, false, types, columns);
    this.outputRows = new ResultCollector(signature.resultColumnType().children().get(0), rows);
    // add() copies the row, because the function may reuse the row object
    function.setCollector(outputRows::add);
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
    outputRows.clear();
    int[] starts = new int[count];
    int[] lengths = new int[count];
    for (int row = 0; row < count; row++) {
      int start = outputRows.rowCount();
      if (selectedRows == null || (!selectedRows.isNull(row) && selectedRows.values()[row] != 0)) {
        function.process(arguments.argumentsOfRow(row));
      }
      lengths[row] = outputRows.rowCount() - start;
      starts[row] = lengths[row] == 0 ? 0 : start;
    }
    WorkerColumnCodec.write(
        values, new ArrayVector(count, null, starts, lengths, outputRows.vector()), null, count);
  }

  /**
   * Calls the function's {@code close} method. Fails if the function emits rows from {@code close},
   * because every output row must belong to an input row.
   */
  @Override
  public void endInput() throws HiveException {
    outputRows.clear();
    function.close();
    if (outputRows.rowCount() > 0) {
      throw new UDFArgumentException(
          "the function returned rows from close(), which is not supported; return them from"
              + " process()");
    }
  }
}
