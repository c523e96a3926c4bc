package io.nyala.server.function;

import io.nyala.spi.function.FunctionResource;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionWorkers;
import io.nyala.storage.hdfs.FileDigests;
import io.nyala.storage.metastore.FunctionStore;
import io.nyala.storage.metastore.StoredFunction;

/**
 * The services that find and run user-defined functions on the coordinator: the store that keeps
 * their definitions, the digests of their jars, and the worker processes, from which the
 * coordinator gets the types and descriptions of functions. Thread-safe.
 */
public record UserFunctions(FunctionStore store, FileDigests jars, UserFunctionWorkers workers) {

  /** Returns the function, pinned to the current digests of its jars. Blocks on HDFS. */
  public UserFunction pinToCurrentJars(StoredFunction function) {
    String name =
        function.database().isEmpty()
            ? function.name()
            : function.database() + "." + function.name();
    return new UserFunction(
        name,
        function.className(),
        function.jars().stream().map(jar -> new FunctionResource(jar, jars.digest(jar))).toList());
  }
}
