package io.nyala.storage.delta;

import io.delta.kernel.Table;
import io.delta.kernel.engine.Engine;
import io.delta.kernel.internal.SnapshotImpl;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.delta.DeltaSchema.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The names that the log of a table with column mapping has given to columns and nested fields.
 * Each schema maps physical paths to the paths in SQL.
 *
 * @param present the schema of {@code version}
 */
record LoggedNames(long version, Map<String, String> present, Set<Map<String, String>> schemas) {
  static final LoggedNames NONE = new LoggedNames(-1, Map.of(), Set.of());

  /**
   * Adds the schemas up to a later version. Reads nothing if that version has the present names.
   */
  LoggedNames extendTo(DeltaVersion latest) {
    Map<String, String> last = namesIn(latest.schema());
    Set<Map<String, String>> found = new HashSet<>(schemas);
    if (!last.equals(present)) {
      DeltaDirectory directory = latest.directory();
      Search search = new Search(directory, new LogFiles(directory).newEngine(), found);
      long first =
          Math.max(
              version,
              directory.read(() -> DeltaTables.earliestNumber(directory, search.engine())));
      search.bisect(first, first == version ? present : search.load(first), latest.number(), last);
      // A column that is older than the mapping keeps its first name as its physical name.
      found.add(
          last.keySet().stream()
              .filter(path -> !path.contains("col-"))
              .collect(Collectors.toMap(path -> path, path -> path)));
      found.add(last);
    }
    return new LoggedNames(latest.number(), last, found);
  }

  /** Finds the changes of names by bisection, because a log can have very many commits. */
  private record Search(DeltaDirectory directory, Engine engine, Set<Map<String, String>> found) {
    void bisect(long from, Map<String, String> first, long to, Map<String, String> last) {
      if (to - from > 1 && !first.equals(last)) {
        long middle = (from + to) / 2;
        Map<String, String> names = load(middle);
        bisect(from, first, middle, names);
        bisect(middle, names, to, last);
      }
    }

    Map<String, String> load(long number) {
      try {
        Map<String, String> names =
            directory.read(
                () -> {
                  var snapshot =
                      (SnapshotImpl)
                          Table.forPath(engine, directory.root())
                              .getSnapshotAsOfVersion(engine, number);
                  return namesIn(DeltaSchema.of(snapshot, directory));
                });
        found.add(names);
        return names;
      } catch (NyalaException e) {
        if (e.code() != ErrorCode.NOT_SUPPORTED && e.code() != ErrorCode.CORRUPT_FILE) {
          throw e;
        }
        return Map.of(); // A version that can never be read counts as expired.
      }
    }
  }

  private static Map<String, String> namesIn(DeltaSchema schema) {
    Map<String, String> names = new HashMap<>();
    addNames(schema.fields(), "", "", names);
    return names;
  }

  private static void addNames(
      List<Field> fields, String physicalPrefix, String prefix, Map<String, String> names) {
    for (Field field : fields) {
      String physical = physicalPrefix + field.physicalName().toLowerCase(Locale.ROOT);
      if (!field.name().isEmpty()) {
        names.put(physical, prefix + field.name());
      }
      addNames(field.children(), physical + ".", prefix + field.name() + ".", names);
    }
  }
}
