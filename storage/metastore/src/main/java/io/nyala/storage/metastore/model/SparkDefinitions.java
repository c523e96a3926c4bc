package io.nyala.storage.metastore.model;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.DefaultPartition;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.storage.spark.SparkColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the placeholders in Spark's metastore entries by what its properties say. For a table
 * that Hive could not read, Spark stores a column {@code col}, the format of sequence files, and
 * often a location that does not exist.
 */
public final class SparkDefinitions {
  private SparkDefinitions() {}

  /**
   * Returns the directory of any table, or the empty string. Spark's SerDe property {@code path} is
   * followed only in place of a placeholder. Hive and earlier versions of Nyala let users set that
   * property without rights on the directory.
   */
  public static String location(Table table) {
    String stored = Objects.requireNonNullElse(table.getSd().getLocation(), "");
    SerDeInfo serde = table.getSd().getSerdeInfo();
    if (!SparkProperties.isPlaceholderLocation(stored)
        || !table.isSetParameters()
        || SparkProperties.provider(table.getParameters()).isEmpty()
        || serde == null
        || !serde.isSetParameters()) {
      return stored;
    }
    return SparkProperties.path(serde.getParameters()).orElse(stored);
  }

  /**
   * Refuses to store an entry that would lead to a directory through the property {@code path}. A
   * statement must name a directory as LOCATION, for which its user needs rights.
   *
   * @param before the stored entry; null for a new table
   * @throws NyalaException NOT_SUPPORTED
   */
  public static void requireNoNewPath(@Nullable Table before, Table after) {
    String location = location(after);
    if (!location.equals(Objects.requireNonNullElse(after.getSd().getLocation(), ""))
        && (before == null || !location.equals(location(before)))) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot store "
              + new TableName(after.getDbName(), after.getTableName())
              + ": Spark's SerDe property 'path' would replace its location. Name the directory as LOCATION");
    }
  }

  /** Returns a classified snapshot with the location, columns and format that Spark sees. */
  static TableSnapshot complete(TableSnapshot stored, Table entry) {
    boolean isReadOnly = stored.traits().equals(TableTraits.SPARK_LAYOUT);
    String location = location(entry);
    if (!isReadOnly
        && location.equals(stored.location())
        && !(stored.isView() && ForeignObjects.hasPlaceholderColumns(stored))) {
      return stored;
    }
    List<Column> columns = stored.columns();
    List<Column> keys = stored.partitionColumns();
    TableTraits traits = stored.traits();
    if (isReadOnly || stored.isView()) {
      List<Column> all =
          SparkColumn.of(stored.parameters()).stream().map(SparkColumn::toColumn).toList();
      List<String> keyNames = SparkProperties.partitionColumns(stored.parameters());
      List<Column> declaredKeys = new ArrayList<>();
      keyNames.forEach(
          name -> all.stream().filter(one -> one.name().equals(name)).forEach(declaredKeys::add));
      if (all.size() > keyNames.size() && declaredKeys.size() == keyNames.size()) {
        columns = all.stream().filter(column -> !declaredKeys.contains(column)).toList();
        keys = declaredKeys;
      } else if (isReadOnly) {
        traits = TableTraits.foreign(Map.of());
      }
    }
    return new TableSnapshot(
        stored.name(),
        stored.kind(),
        stored.owner(),
        location,
        isReadOnly
            ? stored.storage().withKind(SparkProperties.fileKind(stored.parameters()).orElseThrow())
            : stored.storage(),
        columns,
        keys,
        Optional.empty(),
        stored.parameters(),
        stored.viewText(),
        stored.materialization(),
        stored.snapshotId(),
        traits);
  }

  /** Spark reads the key of the default partition as NULL, also if it is a text. */
  public static Literal partitionValue(TableSnapshot table, Literal asInHive) {
    return DefaultPartition.NAME.equals(asInHive.value()) && SparkProperties.hasSparkFiles(table)
        ? new Literal(asInHive.type(), null)
        : asInHive;
  }
}
