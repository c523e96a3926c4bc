package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.type.DataType;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.metastore.statistics.AccurateStatistics;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.iceberg.PartitionSpecParser;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.SortOrderParser;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.JsonUtil;
import org.jspecify.annotations.Nullable;

/**
 * Derives the table parameters and columns of an Iceberg table's entry in the metastore. Iceberg's
 * own Hive catalog stores the same parameters and columns (HMSTablePropertyHelper), so Hive, Spark
 * and Trino can use the table. In this class, "parameter" means a setting in the metastore, and
 * "property" means a setting in Iceberg's metadata file.
 */
public final class MetastoreEntry {
  static final String STORAGE_HANDLER = "org.apache.iceberg.mr.hive.HiveIcebergStorageHandler";

  /**
   * The table parameter that says whether DROP TABLE deletes the files. The corresponding Iceberg
   * property is {@code gc.enabled}.
   */
  static final String PURGE_PARAMETER = "external.table.purge";

  /**
   * The table parameter that holds the name of the table's catalog, for a table that is not in the
   * metastore.
   */
  static final String CATALOG_PARAMETER = "iceberg.catalog";

  /** The input format, output format and SerDe that Hive uses for an Iceberg table. */
  static final StorageFormat FORMAT =
      new StorageFormat(
          StorageFormat.Kind.UNSUPPORTED,
          "org.apache.iceberg.mr.hive.HiveIcebergInputFormat",
          "org.apache.iceberg.mr.hive.HiveIcebergOutputFormat",
          "org.apache.iceberg.mr.hive.HiveIcebergSerDe",
          Map.of());

  /** Maximum length of a parameter value that every metastore database can store. */
  private static final int MAX_VALUE_LENGTH = 32_672;

  /** Parameters, in lower case, that belong to the metastore and not to Iceberg's metadata. */
  private static final Set<String> METASTORE_ONLY_PARAMETERS =
      Set.of(
          "external",
          "translated_to_external",
          "transactional",
          "transactional_properties",
          "objcapabilities",
          "storage_handler",
          "table_type",
          "metadata_location",
          "previous_metadata_location",
          "bucketing_version",
          "column_stats_accurate",
          "numfiles",
          "numfileserasurecoded",
          "numpartitions",
          "numrows",
          "rawdatasize",
          "totalsize",
          SharingMark.PARAMETER,
          SharingMark.KEPT,
          "last_modified_by",
          "last_modified_time",
          "transient_lastddltime");

  private MetastoreEntry() {}

  /**
   * Returns whether a parameter is kept only in the metastore. Its value is never taken from a
   * metadata file, even if that file has a property of the same name. Security tags are among these
   * parameters. If the tags were taken from the metadata file, a user who can write that file could
   * remove the table's security tags.
   */
  static boolean isMetastoreOnlyParameter(String parameter) {
    return METASTORE_ONLY_PARAMETERS.contains(parameter.toLowerCase(Locale.ROOT))
        || TableTags.isTagParameter(parameter);
  }

  /** Returns the name that Iceberg uses for a parameter of the metastore. */
  static String toIcebergPropertyName(String parameter) {
    return parameter.equals(PURGE_PARAMETER) ? TableProperties.GC_ENABLED : parameter;
  }

  /** Returns the name that the metastore uses for a property of Iceberg. */
  static String toMetastoreParameterName(String property) {
    return property.equals(TableProperties.GC_ENABLED) ? PURGE_PARAMETER : property;
  }

  /**
   * Returns a table's parameters after a commit. Parameters that the commit does not affect keep
   * their values.
   *
   * @param stored the parameters before the commit
   * @param base the metadata before the commit; null for a new table
   * @param metadataFile the location of the file that contains {@code next}
   */
  static Map<String, String> parametersAfterCommit(
      Map<String, String> stored,
      @Nullable TableMetadata base,
      TableMetadata next,
      String metadataFile) {
    Map<String, String> parameters = new HashMap<>(stored);
    copyChangedProperties(base == null ? Map.of() : base.properties(), next, parameters);
    parameters.put("table_type", "ICEBERG");
    putOrRemove(
        parameters,
        "previous_metadata_location",
        stored.get(IcebergTables.METADATA_LOCATION_PARAMETER));
    parameters.put(IcebergTables.METADATA_LOCATION_PARAMETER, metadataFile);
    putOrRemove(parameters, TableProperties.UUID, next.uuid());
    putOrRemove(parameters, TableProperties.CURRENT_SCHEMA, SchemaParser.toJson(next.schema()));
    putOrRemove(
        parameters,
        TableProperties.DEFAULT_PARTITION_SPEC,
        next.spec().isPartitioned() ? PartitionSpecParser.toJson(next.spec()) : null);
    putOrRemove(
        parameters,
        TableProperties.DEFAULT_SORT_ORDER,
        next.sortOrder().isSorted() ? SortOrderParser.toJson(next.sortOrder()) : null);
    parameters.put(TableProperties.SNAPSHOT_COUNT, Integer.toString(next.snapshots().size()));
    putSnapshotParameters(next.currentSnapshot(), parameters);
    // Clear the flag "statistics are accurate", or Hive would answer count(*), min and max from
    // outdated statistics.
    parameters.remove(AccurateStatistics.PARAMETER_NAME);
    return parameters;
  }

  /**
   * Describes a table of an external catalog, such as a REST catalog, as if the table were in the
   * metastore. Such a table has no owner, and its security tags are stored in its Iceberg
   * properties.
   *
   * @param location the table's location; empty if the table's files must not be accessed
   */
  public static Table describeExternalCatalogTable(
      String catalog, TableName name, TableMetadata metadata, Optional<String> location) {
    Map<String, String> parameters =
        parametersAfterCommit(
            new TableTags(metadata.properties()).tagParameters(),
            null,
            metadata,
            Objects.requireNonNullElse(metadata.metadataFileLocation(), ""));
    parameters.put("EXTERNAL", "TRUE");
    parameters.put("storage_handler", STORAGE_HANDLER);
    parameters.put(CATALOG_PARAMETER, catalog);
    return MetastoreObjects.toMetastoreTable(
        new NewTable(
            name,
            /* external= */ true,
            /* owner= */ "",
            location,
            FORMAT,
            toMetastoreColumns(metadata),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Map.of()),
        TableKind.EXTERNAL_TABLE,
        parameters);
  }

  private static void copyChangedProperties(
      Map<String, String> before, TableMetadata next, Map<String, String> parameters) {
    for (String name : before.keySet()) {
      if (!next.properties().containsKey(name) && !isMetastoreOnlyParameter(name)) {
        parameters.remove(toMetastoreParameterName(name));
      }
    }
    next.properties()
        .forEach((name, value) -> {
          if (!value.equals(before.get(name))
              && !isMetastoreOnlyParameter(name)
              && !name.equals(IcebergProperties.WRITE_MARKS_PROPERTY)) {
            putOrRemove(parameters, toMetastoreParameterName(name), value);
          }
        });
  }

  private static void putSnapshotParameters(
      @Nullable Snapshot current, Map<String, String> parameters) {
    if (current == null) {
      parameters.remove(TableProperties.CURRENT_SNAPSHOT_ID);
      parameters.remove(TableProperties.CURRENT_SNAPSHOT_TIMESTAMP);
      parameters.remove(TableProperties.CURRENT_SNAPSHOT_SUMMARY);
      parameters.put(StatisticsStore.FILE_COUNT_PARAMETER, "0");
      parameters.put(StatisticsStore.ROW_COUNT_PARAMETER, "0");
      parameters.put(StatisticsStore.TOTAL_SIZE_PARAMETER, "0");
      return;
    }
    Map<String, String> summary = current.summary() == null ? Map.of() : current.summary();
    parameters.put(TableProperties.CURRENT_SNAPSHOT_ID, Long.toString(current.snapshotId()));
    parameters.put(
        TableProperties.CURRENT_SNAPSHOT_TIMESTAMP, Long.toString(current.timestampMillis()));
    putOrRemove(
        parameters,
        TableProperties.CURRENT_SNAPSHOT_SUMMARY,
        JsonUtil.mapper().valueToTree(summary).toString());
    putOrRemove(
        parameters,
        StatisticsStore.FILE_COUNT_PARAMETER,
        summary.get(SnapshotSummary.TOTAL_DATA_FILES_PROP));
    putOrRemove(
        parameters,
        StatisticsStore.ROW_COUNT_PARAMETER,
        summary.get(SnapshotSummary.TOTAL_RECORDS_PROP));
    putOrRemove(
        parameters,
        StatisticsStore.TOTAL_SIZE_PARAMETER,
        summary.get(SnapshotSummary.TOTAL_FILE_SIZE_PROP));
  }

  /** Sets a parameter, or removes it if the value is null or too long for the metastore. */
  private static void putOrRemove(
      Map<String, String> parameters, String name, @Nullable String value) {
    if (value == null || value.length() > MAX_VALUE_LENGTH) {
      parameters.remove(name);
    } else {
      parameters.put(name, value);
    }
  }

  /**
   * Returns the table's current columns for the metastore. Types that Hive does not have are
   * replaced by STRING.
   */
  static List<Column> toMetastoreColumns(TableMetadata metadata) {
    return IcebergTypes.columns(metadata.schema()).stream()
        .map(column ->
            column.type() instanceof DataType.UnsupportedType
                ? new Column(column.name(), DataType.STRING, column.comment())
                : column)
        .toList();
  }
}
