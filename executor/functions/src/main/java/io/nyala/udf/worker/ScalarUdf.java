package io.nyala.udf.worker;

import org.apache.hadoop.hive.ql.metadata.HiveException;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.jspecify.annotations.Nullable;

/**
 * A function that returns one value per row. This interface hides whether the user's class extends
 * Hive's UDF or GenericUDF.
 */
interface ScalarUdf {
  /** Returns the inspector that describes and reads the values that {@link #evaluate} returns. */
  ObjectInspector resultInspector();

  /**
   * Returns the function's value for one row.
   *
   * @param arguments the row's argument values. Each value must be readable by the ObjectInspector
   *     that was passed for this argument when the function was initialized.
   */
  @Nullable Object evaluate(@Nullable Object[] arguments) throws HiveException;
}
