package io.nyala.storage.metastore;

import java.util.List;

/**
 * A permanent function in the metastore.
 *
 * @param jars locations of the JAR files that contain the function's code
 */
public record StoredFunction(
    String database, String name, String className, String owner, List<String> jars) {
  public StoredFunction {
    jars = List.copyOf(jars);
  }
}
