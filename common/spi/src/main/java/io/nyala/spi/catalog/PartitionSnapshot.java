package io.nyala.spi.catalog;

import io.nyala.spi.expression.Expression.Literal;
import java.util.List;
import java.util.Map;

/**
 * One partition of a table, in the state that one query sees.
 *
 * @param name {@code key=value/key=value}, percent-escaped as in the partition's directory name and
 *     in the metastore
 * @param values one literal per partition column, with the type of that column; Hive's value {@code
 *     __HIVE_DEFAULT_PARTITION__} is represented by a NULL literal
 */
public record PartitionSnapshot(
    String name,
    List<Literal> values,
    String location,
    StorageFormat storage,
    Map<String, String> parameters)
    implements PartitionId {
  /** Marks a snapshot whose partition lists directories for its skewed values. Never stored. */
  public static final String SKEWED_PARAMETER = "nyala.skewed.locations";

  public PartitionSnapshot {
    values = List.copyOf(values);
    parameters = Map.copyOf(parameters);
  }

  /** Returns a partition without name, values and location, for rows that have only a format. */
  public static PartitionSnapshot ofFormat(StorageFormat format) {
    return new PartitionSnapshot("", List.of(), "", format, Map.of());
  }

  public PartitionSnapshot withStorage(StorageFormat format) {
    return new PartitionSnapshot(name, values, location, format, parameters);
  }
}
