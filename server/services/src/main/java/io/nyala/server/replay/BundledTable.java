package io.nyala.server.replay;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.type.TypeNameParser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The definition and the statistics of a table or view in a replay bundle. A replay bundle is a
 * file for examining one query outside its cluster. A statistic, such as {@code rows}, is null if
 * it is unknown, or if the user who made the bundle may not see it.
 *
 * @param format the file format, "iceberg", "view", or the kind of a remote table
 * @param transactional "none", "insert_only" or "full"
 * @param viewText the query of a view; null for a table
 */
public record BundledTable(
    String database,
    String name,
    String format,
    String transactional,
    @Nullable String viewText,
    List<Field> columns,
    @Nullable BucketSpec buckets,
    @Nullable Long partitions,
    @Nullable Long rows,
    @Nullable Long bytes) {
  public BundledTable {
    requireNonNull(database);
    requireNonNull(name);
    requireNonNull(format);
    requireNonNull(transactional);
    columns = List.copyOf(columns);
  }

  /**
   * A column with its statistics. Minimum, maximum and histogram are left out, because they contain
   * values from the table.
   */
  public record Field(
      String name,
      String type,
      boolean partitionKey,
      @Nullable Long distinctValues,
      @Nullable Long nulls,
      @Nullable Double averageLength) {
    public Field {
      requireNonNull(name);
      requireNonNull(type);
    }
  }

  TableName tableName() {
    return new TableName(database, name);
  }

  /**
   * Returns the table as the planner sees it in a replay. The result is a plain table without
   * partitions, because a bundle has no partition values. The partition columns become ordinary
   * columns.
   */
  TableSnapshot toSnapshot(long snapshotId) {
    return new TableSnapshot(
        tableName(),
        viewText == null ? TableKind.EXTERNAL_TABLE : TableKind.VIRTUAL_VIEW,
        "",
        "",
        new StorageFormat(storageKind(), "", "", "", Map.of()),
        columns.stream()
            .map(field -> new Column(field.name(), TypeNameParser.parse(field.type()), ""))
            .toList(),
        List.of(),
        Optional.ofNullable(buckets),
        buckets == null ? Map.of() : Map.of("bucketing_version", "" + buckets.version()),
        Optional.ofNullable(viewText),
        snapshotId);
  }

  private StorageFormat.Kind storageKind() {
    for (StorageFormat.Kind kind : StorageFormat.Kind.values()) {
      if (kind != StorageFormat.Kind.UNSUPPORTED && kind.name().equalsIgnoreCase(format)) {
        return kind;
      }
    }
    return StorageFormat.Kind.ORC; // ORC can hold every type
  }

  TableStatistics toStatistics() {
    Map<String, ColumnStatistics> byColumn = new HashMap<>();
    for (Field field : columns) {
      Double length = field.averageLength();
      byColumn.put(
          field.name(),
          new ColumnStatistics(
              toOptional(field.distinctValues()),
              toOptional(field.nulls()),
              length == null ? OptionalDouble.empty() : OptionalDouble.of(length),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));
    }
    byColumn.values().removeIf(ColumnStatistics.UNKNOWN::equals);
    return new TableStatistics(toOptional(rows), toOptional(bytes), byColumn);
  }

  private static OptionalLong toOptional(@Nullable Long figure) {
    return figure == null ? OptionalLong.empty() : OptionalLong.of(figure);
  }
}
