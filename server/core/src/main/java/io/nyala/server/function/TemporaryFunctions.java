package io.nyala.server.function;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.StoredFunction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Holds the functions and jars that one session has added with CREATE TEMPORARY FUNCTION and ADD
 * JAR. Thread-safe.
 */
public final class TemporaryFunctions {
  private static final int MAX_JARS = 100;

  private final CopyOnWriteArrayList<String> jars = new CopyOnWriteArrayList<>();
  private final Map<String, StoredFunction> functionsByName = new ConcurrentSkipListMap<>();

  /**
   * Adds jars to the session. Functions that the session creates afterwards have these jars on
   * their class path.
   */
  public void addJars(List<String> locations) {
    List<String> newJars = locations.stream().filter(jars::addIfAbsent).toList();
    if (jars.size() > MAX_JARS) {
      jars.removeAll(newJars);
      throw new NyalaException(
          ErrorCode.INVALID_SETTING,
          "A session can have at most " + MAX_JARS + " jars; remove some with DELETE JAR");
    }
  }

  /** Returns the jars in the order in which they were added. */
  public List<String> jars() {
    return List.copyOf(jars);
  }

  /**
   * Removes jars.
   *
   * @param locations the jars to remove; an empty list removes all jars
   */
  public void removeJars(List<String> locations) {
    if (locations.isEmpty()) {
      jars.clear();
    } else {
      jars.removeAll(locations);
    }
  }

  /** Adds a function. Replaces a function of the same name. */
  public void put(StoredFunction function) {
    functionsByName.put(function.name(), function);
  }

  public void remove(String name) {
    functionsByName.remove(name);
  }

  public Optional<StoredFunction> find(String name) {
    return Optional.ofNullable(functionsByName.get(name));
  }

  public List<String> names() {
    return List.copyOf(functionsByName.keySet());
  }
}
