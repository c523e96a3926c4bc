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
import java.util.regex.Pattern;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the placeholders in Spark's metastore entries by what its properties say. For a table
 * that Hive could not read, Spark stores a column {@code col}, the format of sequence files, and
 * often a location that does not exist.
 */
public final class SparkDefinitions {
  /** Each CREATE TABLE of Hive's SQL sets this parameter. Removing it needs an ALTER. */
  private static final String CREATED_MARK = "bucketing_version";

  /** Each ALTER TABLE of Hive's SQL sets this parameter, and none of Spark's does. */
  private static final String ALTERED_MARK = "last_modified_by";

  /** The name that {@code CatalogChangeTracer} gives the SerDe of a table that Nyala creates. */
  private static final Pattern CREATION_STAMP = Pattern.compile("nyala-[^.].*");

  private SparkDefinitions() {}

  /**
   * Returns the directory of any table, or the empty string. Spark's SerDe property {@code path} is
   * followed only in place of a placeholder, and only in an entry that Nyala has not created and
   * that no ALTER of Hive's SQL has changed. Hive and earlier versions of Nyala let users set that
   * property without rights on the directory.
   */
  public static String location(Table table) {
    String stored = Objects.requireNonNullElse(table.getSd().getLocation(), "");
    String declared = declaredLocation(table);
    return declared.equals(stored)
            || table.getParameters().containsKey(ALTERED_MARK)
            || table.getParameters().containsKey("metadata_location")
            || CREATION_STAMP
                .matcher(String.valueOf(table.getSd().getSerdeInfo().getName()))
                .matches()
        ? stored
        : declared;
  }

  /**
   * Returns the followed {@code path} of an entry that a CREATE TABLE of Hive's SQL may have
   * stored. Spark's entries look the same if it uses the metastore client of Hive 3 or later.
   */
  public static Optional<String> doubtfulPath(Table table) {
    return followsPath(table) && table.getParameters().containsKey(CREATED_MARK)
        ? Optional.of(location(table))
        : Optional.empty();
  }

  /**
   * Returns whether a change must not record its user, because the entry would then cease to count
   * as Spark's. Statements can change only the owner, the tags and the purging of such a table.
   */
  public static boolean staysUnmarked(Table before, Table after) {
    return before.isSetParameters()
        && SparkProperties.provider(before.getParameters()).isPresent()
        && !before.getParameters().containsKey(ALTERED_MARK)
        && before.getParameters().containsKey(CREATED_MARK)
            == after.getParameters().containsKey(CREATED_MARK)
        && (followsPath(before)
            || MetastoreObjects.table(before, 0).traits().equals(TableTraits.SPARK_LAYOUT));
  }

  private static boolean followsPath(Table table) {
    return table.isSetSd()
        && table.getSd().isSetLocation()
        && !location(table).equals(table.getSd().getLocation());
  }

  private static String declaredLocation(Table table) {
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
    String location = declaredLocation(after);
    if (!location.equals(Objects.requireNonNullElse(after.getSd().getLocation(), ""))
        && (before == null || !location.equals(declaredLocation(before)))) {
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
      // A schema that an ALTER has added to a Hive table could rename or merge protected columns.
      boolean isAdded =
          stored.parameters().containsKey(ALTERED_MARK)
              && !ForeignObjects.hasPlaceholderColumns(stored);
      if (!isAdded && all.size() > keyNames.size() && declaredKeys.size() == keyNames.size()) {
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
