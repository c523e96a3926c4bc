package io.nyala.storage.delta;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.snapshot.PinnedTables;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The format of Delta Lake tables. The metastore gives only a table's name and directory. The
 * columns, the partitions and the files come from the log in that directory.
 */
record DeltaFormat(DeltaTables tables, SplitPlanner splitPlanner)
    implements TableFormat, TableReads {
  static final String NAME = "delta";

  private static final Logger LOG = LoggerFactory.getLogger(DeltaFormat.class);
  private static final String STORAGE_HANDLER = "io.delta.hive.DeltaStorageHandler";
  private static final Set<String> PROVIDERS =
      Set.of(NAME, "org.apache.spark.sql.delta.sources.deltadatasource");
  private static final TableTraits TRAITS =
      new TableTraits(
          NAME,
          "the Delta Lake table %s, which Nyala can only read. Run the statement in Spark",
          Set.of(
              TableCapability.FILES,
              TableCapability.FILE_MANIFESTS,
              TableCapability.PUSHED_CONDITIONS,
              TableCapability.TIME_TRAVEL,
              TableCapability.PARTITION_TRANSFORMS),
          List.of(VirtualColumn.INPUT__FILE__NAME));

  @Override
  public String name() {
    return NAME;
  }

  /** Claims the entries of Spark, of Trino and of Delta Lake's storage handler for Hive. */
  @Override
  public Optional<TableSnapshot> recognize(TableSnapshot stored) {
    Map<String, String> parameters = stored.parameters();
    String handler = parameters.getOrDefault(RemoteTableKind.HANDLER_PARAMETER, "");
    boolean isDelta =
        handler.isEmpty()
            ? SparkProperties.provider(parameters)
                .map(PROVIDERS::contains)
                .orElseGet(() -> NAME.equalsIgnoreCase(parameters.get("table_type")))
            : handler.equals(STORAGE_HANDLER);
    return isDelta
            && !stored.isMaterializedView()
            && !stored.has(TableCapability.METASTORE_TRANSACTIONS)
        ? Optional.of(
            stored
                .withSchema(stored.allColumns(), stored.snapshotId())
                .withTraits(TRAITS, stored.allColumns()))
        : Optional.empty();
  }

  /**
   * A table whose log is unreadable keeps the metastore's columns, and can be described and
   * dropped.
   */
  @Override
  public Optional<List<Column>> readColumns(TableSnapshot table) {
    try {
      return Optional.of(tables.latest("", table).schema().columns());
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED) {
        throw e;
      }
      LOG.debug("Using the metastore's columns for {}: {}", table.name(), e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public List<PartitionTransform> partitioning(TableSnapshot table, String hdfsUser) {
    DeltaSchema schema = tables.latest(hdfsUser, table).schema();
    return schema.partitionColumns().stream()
        .map(position -> PartitionTransform.identity(schema.columns().get(position).name()))
        .toList();
  }

  @Override
  public TableReads reads() {
    return this;
  }

  @Override
  public PinnedTables pin(QuerySnapshot query) {
    return new PinnedDeltaTables(query, tables, splitPlanner);
  }

  @Override
  public void invalidate(TableSnapshot table) {
    tables.invalidate(table);
  }
}
