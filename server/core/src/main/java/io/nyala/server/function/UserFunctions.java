package io.nyala.server.function;

import io.nyala.spi.function.FunctionResource;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionWorkers;
import io.nyala.storage.hdfs.FileDigests;
import io.nyala.storage.metastore.FunctionStore;
import io.nyala.storage.metastore.StoredFunction;

/**
 * The services that the coordinator needs for user-defined functions. Thread-safe.
 *
 * @param store keeps the definitions of permanent functions
 * @param jarDigests computes the digests of jar files
 * @param workers the worker processes that load function classes and report each function's types
 *     and documentation
 */
public record UserFunctions(
    FunctionStore store, FileDigests jarDigests, UserFunctionWorkers workers) {

  /**
   * Returns the function together with the current digest of each of its jars. The digests identify
   * the contents of the jars, so that the whole statement uses one version of each jar. Blocks on
   * HDFS.
   */
  public UserFunction pinToCurrentJars(StoredFunction function) {
    String name =
        function.database().isEmpty()
            ? function.name()
            : function.database() + "." + function.name();
    return new UserFunction(
        name,
        function.className(),
        function.jars().stream()
            .map(jar -> new FunctionResource(jar, jarDigests.digest(jar)))
            .toList());
  }

  /** Returns these services with the workers of a rehearsal. */
  public UserFunctions forRehearsal(boolean loadsJars) {
    return new UserFunctions(store, jarDigests, new RehearsalWorkers(workers, loadsJars));
  }
}
