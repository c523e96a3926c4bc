package io.nyala.storage;

import io.nyala.storage.service.InterruptedChanges;
import io.nyala.storage.remote.table.RemoteStorage;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.storage.acid.table.AcidFormat;
import io.nyala.storage.acid.table.AcidWrites;
import io.nyala.storage.commit.AcidWriter;
import io.nyala.storage.commit.CommitSteps;
import io.nyala.storage.commit.DeferredDeletions;
import io.nyala.storage.commit.DirectoryMoves;
import io.nyala.storage.commit.HdfsDenialTracker;
import io.nyala.storage.commit.MarkClaimResolver;
import io.nyala.storage.commit.MetastoreCommitCatalog;
import io.nyala.storage.commit.RunningWorkTracker;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.commit.TableMarks;
import io.nyala.storage.commit.WriteTransactionService;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.compaction.CompactionServices;
import io.nyala.storage.compaction.CompactionWorkers;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.hdfs.Locations;
import io.nyala.storage.hdfs.ParallelCalls;
import io.nyala.storage.hdfs.TemporaryDirectories;
import io.nyala.storage.iceberg.CommitTimeGuard;
import io.nyala.storage.iceberg.IcebergCatalog;
import io.nyala.storage.iceberg.IcebergTables;
import io.nyala.storage.iceberg.MetastoreCommits;
import io.nyala.storage.iceberg.rest.RestCatalogs;
import io.nyala.storage.iceberg.rest.RestTables;
import io.nyala.storage.iceberg.table.IcebergFormat;
import io.nyala.storage.iceberg.write.IcebergWriter;
import io.nyala.storage.load.SourceFiles;
import io.nyala.storage.load.UploadDirectories;
import io.nyala.storage.merge.SmallFileMerger;
import io.nyala.storage.metastore.AbandonedLockSweeper;
import io.nyala.storage.metastore.ConstraintStore;
import io.nyala.storage.metastore.FunctionStore;
import io.nyala.storage.metastore.MetastoreCatalog;
import io.nyala.storage.metastore.MetastoreLocks;
import io.nyala.storage.metastore.MetastoreTransactions;
import io.nyala.storage.metastore.ReaderTransactions;
import io.nyala.storage.metastore.ScheduledQueryStore;
import io.nyala.storage.metastore.WriterTransactions;
import io.nyala.storage.metastore.client.CatalogRouter;
import io.nyala.storage.metastore.client.MetastoreAddress;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.client.SystemTables;
import io.nyala.storage.metastore.client.TemporaryMetastore;
import io.nyala.storage.metastore.edit.AcidStatisticsWriter;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.ConnectorStore;
import io.nyala.storage.metastore.edit.DatabaseEditor;
import io.nyala.storage.metastore.edit.MaterializedViewStore;
import io.nyala.storage.metastore.edit.StatisticsWriter;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.edit.WriteEvents;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.plain.PlainFormat;
import io.nyala.storage.plain.PlainWrites;
import io.nyala.storage.remote.table.RemoteFormat;
import io.nyala.storage.remote.table.RemoteWrites;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.FileListings;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormats;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;

/**
 * Creates and connects the parts of the storage layer that a coordinator uses: catalog, DDL,
 * splits, commits, locks. The process must already have logged in to Hadoop. Connections are opened
 * when first used. The process closes this object once, when it shuts down.
 */
public final class CoordinatorStorage implements AutoCloseable {
  private static final int CONCURRENT_COMMIT_CALLS = 8;

  private final HdfsAccess hdfs;
  private final Locations locations;
  private final Optional<Path> auditDirectory;
  private final IoPools ioPools;
  private final MetastoreClient metastoreClient;
  private final TemporaryMetastore temporaryMetastore;

  private final TableFormats formats = new TableFormats();
  private final MetastoreLocks locks;
  private final MetastoreTransactions metastoreTransactions;
  private final Catalog catalog;
  private final CatalogEditor catalogEditor;
  private final DatabaseEditor databaseEditor;
  private final TableEditor tableEditor;
  private final CommitTimeGuard icebergCommitTimes;
  private final IcebergCatalog icebergCatalog;
  private final RestCatalogs restCatalogs;
  private final RestTables restTables;
  private final ConstraintStore constraints;
  private final FunctionStore functions;
  private final ConnectorStore connectors;
  private final MaterializedViewStore materializedViews;
  private final StatisticsWriter statisticsWriter;
  private final SplitPlanner splitPlanner;
  private final CompactionWorkers compactionWorkers;
  private final CommitLog commitLog;
  private final WriteTransactionService writeTransactions;
  private final WriterTransactions acidWriterTransactions;
  private final AcidStatisticsWriter acidStatisticsWriter;
  private final AcidWriter acidWriter;
  private final TableMarks tableMarks;
  private final DirectoryMoves directoryMoves;
  private final DeferredDeletions deferredDeletions;
  private final SourceFiles sourceFiles;
  private final UploadDirectories uploads;
  private final SmallFileMerger smallFileMerger;
  private final RemoteStorage remoteTableStorage;
  private final InterruptedChanges interruptedChanges;

  /**
   * Creates all parts.
   *
   * @param hadoop the Hadoop configuration, loaded from the cluster's site files; the metastore's
   *     address comes from hive-site.xml
   * @param coordinator name of this coordinator, such as {@code host:port}. The name must be unique
   *     among all coordinators and must stay the same after a restart
   * @param user short name of the user that Nyala runs as; SHOW LOCKS displays this name
   */
  public CoordinatorStorage(
      Configuration hadoop,
      StorageConfig config,
      String coordinator,
      String user,
      FaultPoints faults) {
    this.hdfs = new HdfsAccess(hadoop, config.fileSystems());
    this.auditDirectory =
        Optional.of(config.auditDirectory())
            .filter(path -> !path.isBlank())
            .map(hdfs::serverDirectory);
    this.ioPools = new IoPools(config.ioThreads(), config.ioThreadsPerHost());
    this.commitLog = new CommitLog(hdfs, config);
    this.locations =
        new Locations(
            hadoop,
            config.fileSystems(),
            Stream.concat(Stream.of(commitLog.directory()), auditDirectory.stream())
                .map(Path::toString)
                .toList());
    this.temporaryMetastore =
        new TemporaryMetastore(
            InstantSource.system(),
            new TemporaryDirectories(
                hdfs,
                new Path(commitLog.directory(), "temporary"),
                coordinator,
                config.impersonation().temporaryDirectory()));
    this.restCatalogs = new RestCatalogs(config.restCatalogs(), hadoop, locations);
    this.metastoreClient = new MetastoreClient(MetastoreAddress.from(hadoop), config);
    CatalogRouter router =
        new CatalogRouter(metastoreClient, config, temporaryMetastore, restCatalogs);
    this.locks =
        new MetastoreLocks(
            metastoreClient, config.metastore().takesLocks(), user, coordinator, System::nanoTime);
    this.metastoreTransactions = new MetastoreTransactions(metastoreClient, user, coordinator);
    IcebergTables iceberg =
        new IcebergTables(
            hdfs,
            locations,
            config,
            restCatalogs::directoriesForbiddenFor,
            ioPools.executorForHost(""));
    this.icebergCommitTimes = iceberg.commitTimeGuard();
    this.catalog =
        new Catalog(
            new MetastoreCatalog(router, config, formats, locations::namesAtAndBelow),
            new StatisticsStore(router),
            new FileListings(hdfs, config),
            table -> formats.of(table).reads(),
            commitLog,
            new ReaderTransactions(metastoreClient, locks, user, coordinator),
            ioPools.executorForHost(""));
    HdfsDenialTracker refusals =
        new HdfsDenialTracker(
            config.impersonation().permissionDeniedTimeoutMillis(), System::nanoTime);
    this.deferredDeletions = new DeferredDeletions(hdfs, commitLog, refusals);
    this.catalogEditor =
        new CatalogEditor(
            metastoreClient,
            catalog.metastore(),
            hdfs,
            catalog.listings()::invalidate,
            deferredDeletions::defer);
    this.databaseEditor =
        new DatabaseEditor(
            metastoreClient,
            catalog.metastore(),
            hdfs,
            catalogEditor,
            catalog.listings()::invalidate);
    this.tableEditor = new TableEditor(catalog.metastore(), InstantSource.system());
    this.restTables = new RestTables(restCatalogs, catalog.metastore(), iceberg, hdfs);
    this.icebergCatalog =
        new IcebergCatalog(
            catalog.metastore(),
            new MetastoreCommits(catalog.metastore(), locks, config.conditionalIcebergCommits()),
            catalogEditor,
            iceberg,
            restTables);
    this.constraints = new ConstraintStore(router);
    this.connectors = new ConnectorStore(metastoreClient, catalog.metastore());
    this.functions = new FunctionStore(router, InstantSource.system());
    this.materializedViews =
        new MaterializedViewStore(metastoreClient, catalog.metastore(), catalogEditor);
    ParallelCalls parallel =
        new ParallelCalls(ioPools.executorForHost(""), CONCURRENT_COMMIT_CALLS);
    this.statisticsWriter = new StatisticsWriter(catalog.metastore(), catalogEditor, parallel);
    this.splitPlanner = new SplitPlanner(config);
    this.compactionWorkers =
        new CompactionWorkers(
            new CompactionServices(
                metastoreClient,
                locks,
                catalog.metastore(),
                hdfs,
                ioPools,
                config,
                coordinator,
                user));
    WriteEvents events = new WriteEvents(metastoreClient, hadoop);
    CommitSteps steps =
        new CommitSteps(
            hdfs,
            commitLog,
            new MetastoreCommitCatalog(catalog, catalogEditor, statisticsWriter, events),
            faults,
            parallel);
    RunningWorkTracker work = new RunningWorkTracker(locks, coordinator);
    this.writeTransactions =
        new WriteTransactionService(hdfs, commitLog, steps, locks, work, refusals, faults);
    this.acidWriterTransactions = new WriterTransactions(metastoreClient, locks, user, coordinator);
    this.acidStatisticsWriter = new AcidStatisticsWriter(catalog.metastore(), statisticsWriter);
    this.acidWriter =
        new AcidWriter(
            acidWriterTransactions,
            new AcidWriter.Services(
                writeTransactions,
                catalog.metastore(),
                catalogEditor,
                acidStatisticsWriter,
                events,
                parallel,
                faults));
    MarkClaimResolver outcomes =
        new MarkClaimResolver(
            commitLog, writeTransactions, acidWriterTransactions, work, catalog.metastore());
    this.tableMarks = new TableMarks(steps, outcomes, catalog.metastore(), tableEditor, faults);
    this.directoryMoves =
        new DirectoryMoves(hdfs, commitLog, catalog.metastore(), tableEditor, locks, work, faults);
    this.smallFileMerger = new SmallFileMerger(catalog, writeTransactions, hdfs, config, ioPools);
    this.sourceFiles = new SourceFiles(hdfs, commitLog, parallel);
    this.uploads = new UploadDirectories(hdfs, commitLog.directory(), coordinator, config);
    this.remoteTableStorage = new RemoteStorage(hdfs, config);
    this.interruptedChanges =
        new InterruptedChanges(
            this,
            metastoreClient,
            acidWriterTransactions,
            new AbandonedLockSweeper(metastoreClient, locks, user, coordinator),
            commitLog);
    formats.register(
        new PlainFormat(splitPlanner, new PlainWrites(writeTransactions, catalog, tableMarks)));
    formats.register(new AcidFormat(splitPlanner, new AcidWrites(acidWriter, catalog, tableMarks)));
    formats.register(
        new RemoteFormat(
            remoteTableStorage.tables(), new RemoteWrites(remoteTableStorage.tables())));
    formats.register(
        new IcebergFormat(
            iceberg,
            splitPlanner,
            new IcebergWriter(
                icebergCatalog,
                new IcebergWriter.Services(iceberg, hdfs, config, parallel, tableMarks))));
  }

  /** Returns the registry of the kinds of tables. */
  public TableFormats formats() {
    return formats;
  }

  /**
   * Returns the service that resolves the unfinished changes of statements that failed, or that
   * moved to another coordinator.
   */
  public InterruptedChanges interruptedChanges() {
    return interruptedChanges;
  }

  /**
   * Returns the access to remote tables, whose rows are stored in other servers such as Kafka or a
   * JDBC database.
   */
  public RemoteStorage remoteStorage() {
    return remoteTableStorage;
  }

  /** Returns the converter that normalizes the locations given in statements. */
  public Locations locations() {
    return locations;
  }

  /**
   * Returns the directory with the audit files of all coordinators; empty if audit files are not
   * stored in HDFS.
   */
  public Optional<Path> auditDirectory() {
    return auditDirectory;
  }

  public HdfsAccess hdfs() {
    return hdfs;
  }

  /** Returns the catalog of tables and files. Each query opens one snapshot of the catalog. */
  public Catalog catalog() {
    return catalog;
  }

  /** Returns the store of temporary tables. */
  public TemporaryMetastore temporaryMetastore() {
    return temporaryMetastore;
  }

  /** Returns the registry of system tables. The server registers the tables when it starts. */
  public SystemTables systemTables() {
    return catalog.metastore().systemTables();
  }

  /** Returns the editor for CREATE, ALTER and DROP DATABASE. */
  public DatabaseEditor databaseEditor() {
    return databaseEditor;
  }

  /** Returns the editor that creates and drops tables, views and partitions. */
  public CatalogEditor catalogEditor() {
    return catalogEditor;
  }

  /**
   * Returns the rollback action for a CREATE TABLE statement. The action removes the new table if
   * the statement fails after creating the table in the metastore.
   *
   * @param hdfsUser the HDFS user who creates the table; empty for Nyala's own user, see {@link
   *     HdfsAccess#asUser}
   */
  public TableCreationRollback creationRollback(String hdfsUser, String queryId) {
    return new TableCreationRollback(
        catalog, catalogEditor.asUser(hdfsUser), hdfs.asUser(hdfsUser), queryId);
  }

  /**
   * Returns the service that lists and aborts metastore transactions, including the transactions of
   * other query engines.
   */
  public MetastoreTransactions metastoreTransactions() {
    return metastoreTransactions;
  }

  /** Returns the editor for ALTER TABLE. */
  public TableEditor tableEditor() {
    return tableEditor;
  }

  /** Returns the catalog through which Iceberg tables are created and changed. */
  public IcebergCatalog icebergCatalog() {
    return icebergCatalog;
  }

  /** Returns the service that renames and drops the tables of Iceberg REST catalogs. */
  public RestTables restTables() {
    return restTables;
  }

  public ConstraintStore constraints() {
    return constraints;
  }

  public MaterializedViewStore materializedViews() {
    return materializedViews;
  }

  public ConnectorStore connectors() {
    return connectors;
  }

  /** Returns the store of user-defined functions. */
  public FunctionStore functions() {
    return functions;
  }

  /** Returns the scheduled queries of one namespace of the metastore. */
  public ScheduledQueryStore scheduledQueries(String namespace) {
    return new ScheduledQueryStore(metastoreClient, namespace);
  }

  /** Returns the writer for statistics, which stores the results of ANALYZE. */
  public StatisticsWriter statisticsWriter() {
    return statisticsWriter;
  }

  /** Returns the workers that compact transactional tables, and their queue. */
  public CompactionWorkers compactionWorkers() {
    return compactionWorkers;
  }

  /** Returns the service that merges the small files of non-transactional Hive tables. */
  public SmallFileMerger smallFileMerger() {
    return smallFileMerger;
  }

  public SplitPlanner splitPlanner() {
    return splitPlanner;
  }

  /** Returns the service through which INSERT, CREATE TABLE AS and other statements write files. */
  public WriteTransactionService writeTransactions() {
    return writeTransactions;
  }

  /** Returns the service through which statements write transactional tables. */
  public AcidWriter acidWriter() {
    return acidWriter;
  }

  /**
   * Returns the service for write marks: named values that are committed together with a table's
   * rows.
   */
  public TableMarks tableMarks() {
    return tableMarks;
  }

  /** Returns the writer for the statistics of transactional tables. */
  public AcidStatisticsWriter acidStatisticsWriter() {
    return acidStatisticsWriter;
  }

  /** Returns the service that moves the directories of renamed tables and partitions. */
  public DirectoryMoves directoryMoves() {
    return directoryMoves;
  }

  /**
   * Completes or undoes the unfinished writes, directory moves and deletions of dead coordinators.
   * The coordinator calls this method at startup and then periodically.
   */
  public void recover() {
    icebergCommitTimes.observeClock();
    locks.releaseLocksOfPreviousRun();
    // Recover directory moves before writes, because a write may need a directory that is being
    // moved.
    directoryMoves.recover();
    int unused = writeTransactions.recover();
    commitLog.deleteAbandonedTemporaryFiles();
    deferredDeletions.retryDeletions();
    temporaryMetastore.removeUnusedDirectories();
    uploads.removeUnused();
    interruptedChanges.outcomeNoteFiles().purgeOldNotes();
  }

  /** Returns the service that finds the source files of a LOAD DATA statement. */
  public SourceFiles sourceFiles() {
    return sourceFiles;
  }

  /** Returns the directories that hold the files which clients upload. */
  public UploadDirectories uploads() {
    return uploads;
  }

  public MetastoreLocks locks() {
    return locks;
  }

  /** Returns the bounded thread pools for blocking I/O. */
  public IoPools ioPools() {
    return ioPools;
  }

  @Override
  public void close() {
    compactionWorkers.close();
    acidWriterTransactions.close();
    locks.close();
    catalog.readerTransactions().close();
    catalog.metastore().close();
    metastoreClient.close();
    restCatalogs.close();
    remoteTableStorage.close();
    ioPools.close();
  }
}
