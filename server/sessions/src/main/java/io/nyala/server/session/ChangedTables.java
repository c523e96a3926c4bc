package io.nyala.server.session;

import io.nyala.spi.catalog.TableName;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Records the tables that a session has changed while it had open results. The changes are numbered
 * from 1. Immutable.
 *
 * <p>A query may have to run again when its session moves to another coordinator. The second run
 * must not see changes that the session made after the first run began. The query therefore
 * remembers the value of {@code latest} at its start, and looks for changes with a higher number.
 *
 * @param latest the number of the most recent change; 0 if there is none
 * @param forgottenUpTo the number of the newest change that was dropped from {@code numbers} to
 *     limit the size of that map; 0 if none was dropped
 * @param numbers the number of the most recent change of each table
 */
public record ChangedTables(long latest, long forgottenUpTo, Map<TableName, Long> numbers) {
  public static final ChangedTables NONE = new ChangedTables(0, 0, Map.of());

  /**
   * The maximum number of remembered tables. The limit keeps the session's record in ZooKeeper
   * small. The oldest changes are dropped first.
   */
  private static final int MAX_TABLES = 100;

  public ChangedTables {
    numbers = Map.copyOf(numbers);
  }

  /** Returns a copy that records one more change, which affects the given tables. */
  ChangedTables withChangeOf(Set<TableName> tables) {
    Map<TableName, Long> next = new HashMap<>(numbers);
    tables.forEach(table -> next.put(table, latest + 1));
    long forgotten = forgottenUpTo;
    while (next.size() > MAX_TABLES) {
      forgotten = Collections.min(next.values());
      next.values().removeAll(Set.of(forgotten));
    }
    return new ChangedTables(latest + 1, forgotten, next);
  }

  /** Returns whether a change numbered above {@code number} may have affected any of the tables. */
  boolean mayHaveChangedAfter(long number, Collection<TableName> tables) {
    return tables.stream().anyMatch(table -> numbers.getOrDefault(table, forgottenUpTo) > number);
  }
}
