package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.PartitionTransform.Kind;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableMetadata;

/**
 * The parts of an Iceberg table's definition that are stored only in its metadata file and not in
 * the metastore.
 *
 * @param partitioning how new rows are partitioned
 * @param columnsOfAllVersions one entry for each column name in any past or present schema. Renamed
 *     and dropped columns are included, because old snapshots and partitions still expose their
 *     values. Every entry has the type STRING, regardless of the column's real type
 */
public record IcebergDefinition(
    int formatVersion, List<PartitionTransform> partitioning, List<Column> columnsOfAllVersions) {
  /** The name of Hive's storage handler class for Iceberg, as written after STORED BY. */
  public static final String STORAGE_HANDLER = MetastoreEntry.STORAGE_HANDLER;

  /** The input format, output format and SerDe that the metastore stores for an Iceberg table. */
  public static final StorageFormat FORMAT = MetastoreEntry.FORMAT;

  /** Matches the names of transforms in Iceberg's specification, such as {@code bucket[8]}. */
  private static final Pattern TRANSFORM_NAME_PATTERN =
      Pattern.compile("(identity|year|month|day|hour|bucket|truncate)(?:\\[([0-9]{1,10})])?");

  public IcebergDefinition {
    partitioning = List.copyOf(partitioning);
    columnsOfAllVersions = List.copyOf(columnsOfAllVersions);
  }

  /**
   * Returns the table's current definition, even if {@code snapshot} is an older state of the
   * table.
   */
  public static IcebergDefinition of(IcebergSnapshot snapshot) {
    TableMetadata metadata = snapshot.metadata();
    return new IcebergDefinition(
        metadata.formatVersion(),
        partitioning(metadata),
        metadata.schemas().stream()
            .flatMap(schema -> schema.columns().stream())
            .map(field -> new Column(IcebergTypes.lowerCaseName(field), DataType.STRING, ""))
            .distinct()
            .toList());
  }

  /**
   * Returns the transforms of the current partition spec. Omits {@code void}, which marks a removed
   * field in format version 1.
   */
  static List<PartitionTransform> partitioning(TableMetadata metadata) {
    return metadata.spec().fields().stream()
        .flatMap(field -> transformOf(metadata.schema(), field).stream())
        .toList();
  }

  /** Returns the transform of a partition field; empty if it is {@code void} or unknown. */
  public static Optional<PartitionTransform> transformOf(Schema schema, PartitionField field) {
    Matcher transform = TRANSFORM_NAME_PATTERN.matcher(field.transform().toString());
    if (!transform.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new PartitionTransform(
            Kind.valueOf(transform.group(1).toUpperCase(Locale.ROOT)),
            schema.findColumnName(field.sourceId()).toLowerCase(Locale.ROOT),
            transform.group(2) == null ? 0 : Integer.parseInt(transform.group(2))));
  }
}
