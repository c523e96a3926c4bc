package io.nyala.spi.catalog;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The earlier names of a table's columns, in lower case. A nested field is named by its dotted
 * path.
 *
 * @param formerNames the other names that a present column or field has had, by its present name
 * @param reusedNames the former names that now belong to another column or field
 * @param knownNames all names in the known schemas, including those of dropped columns
 * @param confirmedColumns the value of {@link #PROPERTY}; empty if the table lacks it
 */
public record ColumnHistory(
    Map<String, Set<String>> formerNames,
    Set<String> reusedNames,
    Set<String> knownNames,
    String confirmedColumns) {
  /**
   * The table property that lists the columns for which the policies were written, in their order.
   */
  public static final String PROPERTY = "nyala.policy.columns";

  /** Compares schemas. Each maps the lasting ids of its columns and fields to their names. */
  public static <I> ColumnHistory of(
      Collection<Map<I, String>> earlier, Map<I, String> present, Map<String, String> properties) {
    Map<String, Set<String>> former = new HashMap<>();
    Set<String> reused = new HashSet<>();
    Set<String> known = new HashSet<>();
    for (Map<I, String> schema : earlier) {
      schema.forEach(
          (id, name) -> {
            known.add(lowerCase(name));
            if (present.containsKey(id) && !name.equalsIgnoreCase(present.get(id))) {
              former
                  .computeIfAbsent(lowerCase(present.get(id)), absent -> new HashSet<>())
                  .add(lowerCase(name));
              reused.add(lowerCase(name));
            }
          });
    }
    reused.retainAll(
        present.values().stream().map(ColumnHistory::lowerCase).collect(Collectors.toSet()));
    return new ColumnHistory(
        former, reused, known, normalize(properties.getOrDefault(PROPERTY, "")));
  }

  /** Returns the history of a table without lasting ids, which only {@link #PROPERTY} can tell. */
  public static ColumnHistory ofPositions(TableSnapshot table) {
    String recorded = table.parameters().getOrDefault(PROPERTY, "");
    return recorded.isBlank()
        ? of(List.of(), Map.of(), Map.of())
        : of(
            List.of(byPosition(recorded, table)),
            byPosition(listOf(table.allColumns()), table),
            table.parameters());
  }

  /** Omits partition columns, which follow added columns and cannot be renamed. */
  private static Map<Integer, String> byPosition(String list, TableSnapshot table) {
    Map<Integer, String> names = new HashMap<>();
    for (String name : normalize(list).split(",", -1)) {
      if (table.partitionColumns().stream().noneMatch(key -> key.name().equals(name))) {
        names.put(names.size(), name);
      }
    }
    return names;
  }

  /** Returns the value of {@link #PROPERTY} that confirms these columns. */
  public static String listOf(List<Column> columns) {
    return normalize(columns.stream().map(Column::name).collect(Collectors.joining(",")));
  }

  /**
   * Returns whether {@link #PROPERTY} lists the present columns, with or without partition columns.
   */
  public boolean confirms(TableSnapshot table) {
    return !confirmedColumns.isEmpty()
        && (confirmedColumns.equals(listOf(table.columns()))
            || confirmedColumns.equals(listOf(table.allColumns())));
  }

  private static String normalize(String list) {
    return Arrays.stream(lowerCase(list).split(",", -1))
        .map(String::strip)
        .collect(Collectors.joining(","));
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
