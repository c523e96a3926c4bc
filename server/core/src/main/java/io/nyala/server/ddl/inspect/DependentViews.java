package io.nyala.server.ddl.inspect;

import io.nyala.planner.parser.NamesInText;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.MetastoreCatalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The views and materialized views that read a table, directly or through each other. They include
 * views that the user may not see.
 *
 * @param isComplete false if the search has stopped at one of its limits
 */
public record DependentViews(List<TableSnapshot> views, boolean isComplete) {
  private static final int MAX_LOADED = 1_000;
  private static final int MAX_PARSED = 100;

  /** Searches some databases, in their order. Blocks on the metastore. */
  public static DependentViews find(
      MetastoreCatalog metastore, TableName table, List<String> databases) {
    List<TableSnapshot> candidates = new ArrayList<>();
    boolean isComplete = true;
    for (String database : databases) {
      List<String> names =
          metastore.tableSummaries(database).stream()
              .filter(
                  each ->
                      each.kind() == TableKind.VIRTUAL_VIEW
                          || each.kind() == TableKind.MATERIALIZED_VIEW)
              .map(each -> each.name().table())
              .toList();
      int count = Math.min(names.size(), MAX_LOADED - candidates.size());
      isComplete &= count == names.size();
      candidates.addAll(metastore.tablesInBulk(database, names.subList(0, count)));
    }
    Map<TableName, Optional<NamesInText>> parsed = new HashMap<>();
    List<TableSnapshot> found = new ArrayList<>();
    List<TableName> sources = new ArrayList<>(List.of(table));
    for (int i = 0; i < sources.size(); i++) {
      TableName source = sources.get(i);
      for (TableSnapshot view : candidates) {
        if (sources.contains(view.name())
            || !view.viewText().orElse("").toLowerCase(Locale.ROOT).contains(source.table())) {
          continue;
        }
        if (parsed.size() == MAX_PARSED) {
          return new DependentViews(found, false);
        }
        if (parsed
            .computeIfAbsent(view.name(), name -> ViewTextVisibility.namesIn(view))
            .filter(names -> names.tables().contains(source))
            .isPresent()) {
          found.add(view);
          sources.add(view.name());
        }
      }
    }
    return new DependentViews(found, isComplete);
  }
}
