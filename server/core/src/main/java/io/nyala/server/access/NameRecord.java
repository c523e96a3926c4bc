package io.nyala.server.access;

import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.Sha256;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What Nyala has seen of a table under one name. Stored as JSON.
 *
 * @param sequence grows with each change, also across the names of a table
 * @param lookupColumns each list of columns that subqueries of rules have seen since the last
 *     confirmation
 * @param spentConfirmation the value of {@link ColumnHistory#PROPERTY} if the columns have changed
 *     since it was set. It must not count again when the columns get their old names back
 */
record NameRecord(
    long sequence,
    Baseline baseline,
    List<String> lookupColumns,
    String spentConfirmation,
    Trail trail,
    NamesById ids) {
  /**
   * The columns for which the policies were written.
   *
   * @param columns see {@link ColumnHistory#listOf}
   * @param checked false if a policy or tag expected a column that the table lacked
   * @param grants see {@link TargetIndex#columnGrants}
   */
  record Baseline(String columns, boolean checked, Map<String, Set<String>> grants) {
    /** Returns the present names whose grants have come to cover another column's values. */
    Set<String> widenedNames(ColumnHistory history) {
      List<String> recorded = List.of(columns.split(",", -1));
      return history.formerNames().entrySet().stream()
          .filter(
              renamed ->
                  renamed.getValue().stream()
                      .anyMatch(
                          old ->
                              recorded.contains(old)
                                  && !granteesOf(old).containsAll(granteesOf(renamed.getKey()))))
          .map(Map.Entry::getKey)
          .collect(Collectors.toSet());
    }

    private Set<String> granteesOf(String column) {
      return grants.entrySet().stream()
          .filter(grant -> TagMatch.matchesName(grant.getKey(), column))
          .flatMap(grant -> grant.getValue().stream())
          .collect(Collectors.toSet());
    }
  }

  /**
   * The links to other names of the table. The first three serve a metastore without table ids.
   *
   * @param places hashes of the latest locations, or of a view's texts
   * @param types a hash of the types of the columns
   * @param successor the name to which an event has renamed the table; or empty
   * @param clearedNames the former names whose policies need not follow
   */
  record Trail(List<String> places, String types, String successor, Set<String> clearedNames) {
    private static final int MAX_PLACES = 4;

    private static String placeOf(TableSnapshot table) {
      return hash(table.isView() ? table.viewText().orElse("") : table.location());
    }

    boolean wasAt(TableSnapshot table) {
      return places.contains(placeOf(table));
    }

    /** Keeps earlier places, because another table of the same second can have taken the name. */
    Trail next(TableSnapshot table, String newSuccessor, Set<String> cleared) {
      Trail now = of(table, newSuccessor, cleared);
      return new Trail(
          Stream.concat(now.places.stream(), places.stream()).distinct().limit(MAX_PLACES).toList(),
          now.types,
          newSuccessor,
          cleared);
    }

    static Trail of(TableSnapshot table, String successor, Set<String> clearedNames) {
      return new Trail(
          List.of(placeOf(table)),
          hash(
              table.columns().stream()
                  .map(column -> column.type().hiveName())
                  .collect(Collectors.joining(","))),
          successor,
          clearedNames);
    }
  }

  static String hash(String text) {
    return Sha256.hex(text).substring(0, 24);
  }

  NameRecord next(Trail changed) {
    return new NameRecord(sequence + 1, baseline, lookupColumns, spentConfirmation, changed, ids);
  }

  /** Returns whether a table of the same second of creation can be the recorded table. */
  boolean resembles(TableSnapshot table) {
    Trail other = Trail.of(table, "", Set.of());
    boolean mayHaveMoved = table.kind() == TableKind.MANAGED_TABLE || table.isMaterializedView();
    return trail.wasAt(table)
        || (mayHaveMoved
            && (trail.types().equals(other.types())
                || ColumnHistory.listOf(table.columns()).startsWith(baseline.columns())));
  }
}
