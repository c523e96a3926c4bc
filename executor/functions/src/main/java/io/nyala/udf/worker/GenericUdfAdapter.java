package io.nyala.udf.worker;

import org.apache.hadoop.hive.ql.exec.UDFArgumentException;
import org.apache.hadoop.hive.ql.metadata.HiveException;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDF;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDF.DeferredObject;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.jspecify.annotations.Nullable;

/** Calls a user-defined function that extends Hive's GenericUDF. */
final class GenericUdfAdapter implements ScalarUdf {
  private final GenericUDF function;
  private final ObjectInspector resultInspector;
  private final PrecomputedArgument[] arguments;

  /**
   * Passes one argument to the function. GenericUDF expects arguments that are evaluated on demand
   * (DeferredObject), but here the server has already computed the value.
   */
  private static final class PrecomputedArgument implements DeferredObject {
    private @Nullable Object value;

    @Override
    public void prepare(int version) {}

    @Override
    public @Nullable Object get() {
      return value;
    }
  }

  GenericUdfAdapter(GenericUDF function, ObjectInspector[] inspectors) throws UDFArgumentException {
    this.function = function;
    this.resultInspector = function.initialize(inspectors);
    this.arguments = new PrecomputedArgument[inspectors.length];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = new PrecomputedArgument();
    }
  }

  @Override
  public ObjectInspector resultInspector() {
    return resultInspector;
  }

  @Override
  public @Nullable Object evaluate(@Nullable Object[] values) throws HiveException {
    for (int i = 0; i < arguments.length; i++) {
      arguments[i].value = values[i];
    }
    return function.evaluate(arguments);
  }
}
