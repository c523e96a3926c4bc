package io.nyala.storage.iceberg.table;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.commit.CommitSteps;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.ParallelCalls;
import io.nyala.storage.iceberg.IcebergCatalog;
import io.nyala.storage.iceberg.IcebergDefinition;
import io.nyala.storage.iceberg.IcebergTables;
import io.nyala.storage.iceberg.InterruptedCommits;
import io.nyala.storage.iceberg.MetastoreCommits;
import io.nyala.storage.iceberg.rest.RestCatalogs;
import io.nyala.storage.iceberg.rest.RestTables;
import io.nyala.storage.iceberg.write.IcebergWriter;
import io.nyala.storage.metastore.MetastoreCatalog;
import io.nyala.storage.service.TableProvider;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.write.WriteProtocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/** The format of Iceberg tables, in the metastore or in a REST catalog. */
public final class IcebergFormat implements TableFormat {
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

  private final IcebergTables tables;
  private final SplitPlanner splitPlanner;
  private final RestTables restTables;
  private final IcebergCatalog catalog;
  private final WriteProtocol writes;

  IcebergFormat(TableProvider.Services services) {
    StorageConfig config = services.config();
    HdfsAccess hdfs = services.hdfs();
    MetastoreCatalog metastore = services.catalog().metastore();
    Executor executor = services.ioPools().executorForHost("");
    // The catalog router needs the REST catalogs before any format exists.
    RestCatalogs restCatalogs = (RestCatalogs) metastore.externalCatalogs();
    this.tables =
        new IcebergTables(
            hdfs, services.locations(), config, restCatalogs::directoriesForbiddenFor, executor);
    this.splitPlanner = new SplitPlanner(config);
    this.restTables = new RestTables(restCatalogs, metastore, tables, hdfs);
    var commits =
        new MetastoreCommits(metastore, services.locks(), config.conditionalIcebergCommits());
    this.catalog =
        new IcebergCatalog(metastore, commits, services.catalogEditor(), tables, restTables);
    var parallel = new ParallelCalls(executor, CommitSteps.CONCURRENT_CALLS);
    this.writes =
        new IcebergWriter(
            catalog,
            new IcebergWriter.Services(tables, hdfs, config, parallel, services.tableMarks()));
  }

  /** Returns the catalog through which Iceberg tables are created and changed. */
  public IcebergCatalog catalog() {
    return catalog;
  }

  /** Returns the service that renames and drops the tables of REST catalogs. */
  public RestTables restTables() {
    return restTables;
  }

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
  public WriteProtocol writes() {
    return writes;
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
