package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares the parts of a table's definition on which a running statement depends. */
final class DefinitionComparison {
  private DefinitionComparison() {}

  static boolean areEqual(TableSnapshot one, TableSnapshot other) {
    return partsOf(one).equals(partsOf(other));
  }

  private static List<Object> partsOf(TableSnapshot table) {
    return List.of(
        table.owner(),
        table.location(),
        table.storage(),
        table.columns(),
        table.partitionColumns(),
        table.buckets(),
        table.traits(),
        tagsOf(table.parameters()));
  }

  /** The latest parameters are null if the table is gone. */
  static boolean hasSameTags(TableSnapshot table, @Nullable Map<String, String> latest) {
    return tagsOf(table.parameters()).equals(tagsOf(latest));
  }

  private static Map<String, String> tagsOf(@Nullable Map<String, String> parameters) {
    return parameters == null ? Map.of() : new TableTags(parameters).tagParameters();
  }
}
