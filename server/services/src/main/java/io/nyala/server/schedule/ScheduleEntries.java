package io.nyala.server.schedule;

import java.util.List;
import java.util.Optional;

/**
 * A key-value store for the definitions and runs of scheduled queries. All coordinators share the
 * store, and nobody else can read or write it. The name of an entry is a path whose parts are
 * separated by slashes. Thread-safe.
 */
public interface ScheduleEntries {
  /** Writes an entry, replacing any existing entry of that name. */
  void put(String name, String text);

  Optional<String> get(String name);

  /** Removes an entry, if it exists and has no entries below it. */
  void remove(String name);

  /**
   * Returns the last path part of each entry directly below the entry {@code name}, in any order.
   */
  List<String> childNames(String name);
}
