package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.IcebergLayout;
import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.FieldId;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.iceberg.IcebergTables.MetadataKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.iceberg.HistoryEntry;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.jspecify.annotations.Nullable;

/**
 * One state of an Iceberg table: a snapshot, and the schema that is used to read the snapshot.
 * Immutable.
 */
public final class IcebergSnapshot {

  /**
   * Identifies the metadata file, the user who reads it, and the directories that the table may
   * use.
   */
  private final MetadataKey metadataKey;

  private final TableMetadata metadata;
  private final @Nullable Snapshot snapshot;
  private final Schema schema;
  private final List<Column> columns;

  /**
   * The name of the branch if this state is the head of a branch; null if the state was selected by
   * tag, snapshot id or time.
   */
  private final @Nullable String branch;

  private IcebergSnapshot(
      MetadataKey metadataKey,
      TableMetadata metadata,
      @Nullable Snapshot snapshot,
      Schema schema,
      @Nullable String branch) {
    this.branch = branch;
    this.metadataKey = metadataKey;
    this.metadata = metadata;
    this.snapshot = snapshot;
    this.schema = schema;
    try {
      this.columns = List.copyOf(IcebergTypes.columns(schema));
    } catch (IllegalArgumentException e) {
      throw IcebergErrors.unsupportedTableError(
          metadataKey.directories().table(), e.getMessage() + ". Rename one of the two columns");
    }
  }

  static IcebergSnapshot of(MetadataKey source, TableMetadata metadata, TableVersion version) {
    TableName table = source.directories().table();
    long id;
    if (version instanceof TableVersion.SnapshotId requested) {
      id = requested.id();
    } else if (version instanceof TableVersion.AsOf asOf) {
      id = snapshotIdAt(table, metadata, asOf.time());
    } else if (version instanceof TableVersion.Reference named
        && !named.name().equals(SnapshotRef.MAIN_BRANCH)) {
      SnapshotRef reference = metadata.ref(named.name());
      if (reference == null) {
        throw missingVersionError(table, "no branch or tag '" + named.name() + "'");
      }
      id = reference.snapshotId();
      if (reference.isBranch()) {
        return new IcebergSnapshot(
            source, metadata, snapshot(table, metadata, id), metadata.schema(), named.name());
      }
    } else {
      return new IcebergSnapshot(
          source, metadata, metadata.currentSnapshot(), metadata.schema(), SnapshotRef.MAIN_BRANCH);
    }
    Snapshot snapshot = snapshot(table, metadata, id);
    // Early Iceberg writers did not record a snapshot's schema id. Use the current schema in that
    // case.
    Integer schema = snapshot.schemaId();
    return new IcebergSnapshot(
        source,
        metadata,
        snapshot,
        schema == null ? metadata.schema() : metadata.schemasById().get(schema),
        null);
  }

  private static Snapshot snapshot(TableName table, TableMetadata metadata, long id) {
    Snapshot snapshot = metadata.snapshot(id);
    if (snapshot == null) {
      throw missingVersionError(table, "no snapshot " + id);
    }
    return snapshot;
  }

  private static long snapshotIdAt(TableName table, TableMetadata metadata, Instant time) {
    HistoryEntry last = null;
    for (HistoryEntry entry : metadata.snapshotLog()) {
      if (!Instant.ofEpochMilli(entry.timestampMillis()).isAfter(time)) {
        last = entry;
      }
    }
    if (last == null) {
      throw missingVersionError(table, "no snapshot from " + time + " or earlier");
    }
    return last.snapshotId();
  }

  private static NyalaException missingVersionError(TableName table, String missingVersion) {
    return new NyalaException(
        ErrorCode.SEMANTIC_ERROR,
        "The Iceberg table "
            + table
            + " has "
            + missingVersion
            + ". That version may have expired; choose another version");
  }

  /**
   * Returns the table's columns as of this snapshot. A column whose Iceberg type has no SQL
   * equivalent gets the type UNSUPPORTED.
   */
  public List<Column> columns() {
    return columns;
  }

  /**
   * Returns whether every column and nested field of this snapshot's schema still exists under the
   * same name in the table's current schema.
   */
  public boolean hasCurrentColumnNames() {
    return schema.idToName().entrySet().stream()
        .allMatch(field ->
            field.getValue().equalsIgnoreCase(metadata.schema().findColumnName(field.getKey())));
  }

  /**
   * Returns the row count and size from the snapshot's summary. The row count is an estimate: it
   * includes rows that equality deletes have removed. The count is 0 only if there are no data
   * files.
   */
  public TableStatistics statistics() {
    OptionalLong stored = readSummaryTotal(SnapshotSummary.TOTAL_RECORDS_PROP);
    long live =
        stored.orElse(0) - readSummaryTotal(SnapshotSummary.TOTAL_POS_DELETES_PROP).orElse(0);
    // Position deletes may refer to data files that have been removed, so they can outnumber the
    // rows. In that case, ignore the deletes.
    return new TableStatistics(
        live > 0 ? OptionalLong.of(live) : stored,
        readSummaryTotal(SnapshotSummary.TOTAL_FILE_SIZE_PROP),
        Map.of());
  }

  private OptionalLong readSummaryTotal(String name) {
    if (snapshot == null) {
      return OptionalLong.of(0);
    }
    String text = snapshot.summary() == null ? null : snapshot.summary().get(name);
    return text != null && text.matches("[0-9]{1,18}")
        ? OptionalLong.of(Long.parseLong(text))
        : OptionalLong.empty();
  }

  /**
   * Returns what the planner needs to analyze a write: the partitioning, and whether the table has
   * row lineage (format version 3 or later).
   */
  public IcebergLayout layoutForWriting() {
    String unused = requireWritableBranch();
    return new IcebergLayout(partitioning(), metadata.formatVersion() >= 3);
  }

  /** Returns the fields of the current partition spec. Older files may have other fields. */
  public List<PartitionTransform> partitioning() {
    return IcebergDefinition.partitioning(metadata);
  }

  /**
   * Returns the target branch for a write that is based on this state.
   *
   * @throws NyalaException NOT_SUPPORTED if this state was selected by tag, snapshot id or time
   */
  public String requireWritableBranch() {
    if (branch == null) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot write to a tag of the Iceberg table "
              + metadataKey.directories().table()
              + ". Create a branch from the tag, and write to the branch");
    }
    return branch;
  }

  /**
   * Returns the Hive storage format that corresponds to this table's default file format: ORC, Avro
   * or Parquet.
   */
  public StorageFormat dataFileFormat() {
    String name = metadata.property(TableProperties.DEFAULT_FILE_FORMAT, "parquet");
    FileFormat format =
        switch (name.trim().toLowerCase(Locale.ROOT)) {
          case "orc" -> FileFormat.ORC;
          case "avro" -> FileFormat.AVRO;
          default -> FileFormat.PARQUET;
        };
    return format.toStorageFormat(Map.of());
  }

  /**
   * Returns the given rules for INSERT with the Iceberg schema's write defaults added. A write
   * default is the value for a column that an INSERT omits. Write defaults are a feature of format
   * version 3.
   */
  public InsertRules withWriteDefaults(InsertRules rules) {
    Map<String, String> defaults = new HashMap<>(rules.defaults());
    defaults.putAll(WriteDefaults.writeDefaultsAsSql(schema));
    return new InsertRules(rules.notNullColumns(), defaults, rules.checks());
  }

  public ColumnHistory columnHistory() {
    return ColumnHistory.of(
        metadata.schemas().stream().map(this::namesById).toList(),
        namesById(metadata.schema()),
        metadata.properties());
  }

  /** A table that is created again at the same location gives the same ids to other fields. */
  private Map<String, String> namesById(Schema version) {
    String table = Integer.toHexString(String.valueOf(metadata.uuid()).hashCode()) + ":";
    Map<String, String> names = new HashMap<>();
    version.idToName().forEach((id, name) -> names.put(table + id, name));
    return names;
  }

  MetadataKey metadataKey() {
    return metadataKey;
  }

  public TableMetadata metadata() {
    return metadata;
  }

  /** Returns whether anything was ever written to the table. */
  public boolean hasSnapshot() {
    return snapshot != null;
  }

  /** Returns the snapshot, or null if nothing was ever written to the table. */
  public @Nullable Snapshot snapshot() {
    return snapshot;
  }

  public Schema schema() {
    return schema;
  }

  /** Returns the type of a field that SQL sees as STRING, although files store it otherwise. */
  public Optional<String> storedTypeOfText(String path) {
    return Optional.ofNullable(schema.caseInsensitiveFindField(path))
        .filter(field -> IcebergTypes.textFormOf(field.type()) != FieldId.TextForm.NONE)
        .map(field -> field.type().toString());
  }
}
