package io.nyala.udf.worker;

import io.nyala.spi.function.UserFunctionWorkers.Signature;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import org.apache.hadoop.hive.ql.metadata.HiveException;

/**
 * Evaluates one call of a user-defined function in a query, such as {@code f(price)}, batch by
 * batch. Not thread-safe.
 */
interface Evaluator {
  /** Returns the kind of the function and the types of its results. */
  Signature signature();

  /**
   * Reads the arguments for a batch from {@code rows}, and writes one result per row to {@code
   * values}.
   */
  void evaluate(WireReader rows, WireWriter values) throws HiveException;

  /**
   * Tells the function that no more rows follow. The server requests this call only for table
   * functions.
   */
  default void endInput() throws HiveException {}
}
