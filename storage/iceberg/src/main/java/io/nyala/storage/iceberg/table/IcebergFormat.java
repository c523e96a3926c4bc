package io.nyala.storage.iceberg.table;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.iceberg.IcebergCatalog;
import io.nyala.storage.iceberg.IcebergDefinition;
import io.nyala.storage.iceberg.IcebergTables;
import io.nyala.storage.iceberg.InterruptedCommits;
import io.nyala.storage.iceberg.rest.RestTables;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.write.WriteProtocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The format of Iceberg tables, in the metastore or in a REST catalog. */
public record IcebergFormat(
    IcebergTables tables,
    SplitPlanner splitPlanner,
    IcebergCatalog catalog,
    RestTables restTables,
    WriteProtocol writes)
    implements TableFormat {
  public static final String NAME = "iceberg";

  private static final TableTraits TRAITS =
      new TableTraits(
          NAME,
          "the Iceberg table %s. Run the statement in another query engine",
          Set.of(
              TableCapability.FILES,
              TableCapability.FILE_MANIFESTS,
              TableCapability.ROW_CHANGES,
              TableCapability.PUSHED_CONDITIONS,
              TableCapability.MAINTENANCE,
              TableCapability.FILE_REWRITES,
              TableCapability.TIME_TRAVEL,
              TableCapability.PARTITION_TRANSFORMS),
          List.of(VirtualColumn.values()));

  @Override
  public String name() {
    return TRAITS.format();
  }

  @Override
  public Optional<TableSnapshot> recognize(TableSnapshot stored) {
    return IcebergTables.isIceberg(stored)
        ? Optional.of(
            stored
                .withSchema(stored.allColumns(), stored.snapshotId())
                .withTraits(TRAITS, stored.allColumns()))
        : Optional.empty();
  }

  @Override
  public Optional<List<Column>> readColumns(TableSnapshot table) {
    return tables.tryReadCurrentColumns(table);
  }

  @Override
  public boolean commitsUnderLock(TableSnapshot table) {
    return !"false".equalsIgnoreCase(table.parameters().get("engine.hive.lock-enabled"));
  }

  @Override
  public List<PartitionTransform> partitioning(TableSnapshot table, String hdfsUser) {
    return IcebergDefinition.of(tables.openSnapshot(hdfsUser, table, TableVersion.CURRENT))
        .partitioning();
  }

  @Override
  public TableReads reads() {
    return IcebergStates.reads(tables, splitPlanner);
  }

  @Override
  public Optional<ChangeStep.Effect> determineEffect(ChangeStep step) {
    return Optional.of(step)
        .filter(commit -> commit.kind() == ChangeStep.Kind.ICEBERG_METADATA)
        .map(new InterruptedCommits(catalog)::resolveAndFence);
  }

  @Override
  public void recover() {
    tables.commitTimeGuard().observeClock();
  }
}
