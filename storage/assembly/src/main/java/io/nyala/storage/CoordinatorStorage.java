package io.nyala.storage;

import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.tenant.Tenants;
import io.nyala.storage.acid.table.AcidFormat;
import io.nyala.storage.acid.table.AcidWrites;
import io.nyala.storage.avro.schema.AvroSchemaFiles;
import io.nyala.storage.commit.AcidWriter;
import io.nyala.storage.commit.CommitSteps;
import io.nyala.storage.commit.DeferredDeletions;
import io.nyala.storage.commit.DirectoryMoves;
import io.nyala.storage.commit.FollowUps;
import io.nyala.storage.commit.HdfsDenialTracker;
import io.nyala.storage.commit.InterruptedWrites;
import io.nyala.storage.commit.MarkClaimResolver;
import io.nyala.storage.commit.MetastoreCommitCatalog;
import io.nyala.storage.commit.RunningWorkTracker;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.commit.TableMarks;
import io.nyala.storage.commit.UnfinishedCommits;
import io.nyala.storage.commit.UploadZones;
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
import io.nyala.storage.iceberg.rest.RestCatalogs;
import io.nyala.storage.load.SourceFiles;
import io.nyala.storage.load.UploadDirectories;
import io.nyala.storage.local.LocalDirectories;
import io.nyala.storage.local.LocalFileCopies;
import io.nyala.storage.merge.SmallFileMerger;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.client.ThriftMetastore;
import io.nyala.storage.metastore.constraint.ConstraintJournal;
import io.nyala.storage.metastore.constraint.ConstraintStore;
import io.nyala.storage.metastore.edit.AcidStatisticsWriter;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.ConnectorStore;
import io.nyala.storage.metastore.edit.DatabaseEditor;
import io.nyala.storage.metastore.edit.FunctionStore;
import io.nyala.storage.metastore.edit.MaterializedViewStore;
import io.nyala.storage.metastore.edit.StatisticsWriter;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.edit.WriteEvents;
import io.nyala.storage.metastore.lock.AbandonedLockSweeper;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.model.MetastoreVersion;
import io.nyala.storage.metastore.source.CatalogRouter;
import io.nyala.storage.metastore.source.SystemTables;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.metastore.store.Metastore;
import io.nyala.storage.metastore.store.ScheduledQueryStore;
import io.nyala.storage.metastore.transaction.ReaderTransactions;
import io.nyala.storage.metastore.transaction.WriterTransactions;
import io.nyala.storage.plain.ForeignFormat;
import io.nyala.storage.plain.ManagedTableMigration;
import io.nyala.storage.plain.PlainFormat;
import io.nyala.storage.plain.PlainWrites;
import io.nyala.storage.remote.table.RemoteFormat;
import io.nyala.storage.service.CatalogEditors;
import io.nyala.storage.service.CommitServices;
import io.nyala.storage.service.FileServices;
import io.nyala.storage.service.InterruptedChanges;
import io.nyala.storage.service.TableProvider;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.FileListings;
import io.nyala.storage.snapshot.StatisticsCache;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.table.TableFormats;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * Creates and connects the parts of the storage layer that a coordinator uses: catalog, DDL,
 * splits, commits, locks. The process must already have logged in to Hadoop. Connections are opened
 * when first used. The process closes this object once, when it shuts down.
 */
public final class CoordinatorStorage implements AutoCloseable {

  private final Optional<Path> auditDirectory;
  private final IoPools ioPools;
  private final Metastore metastore;
  private final TemporaryMetastore temporaryMetastore;

  private final TableFormats formats = new TableFormats();
  private final Catalog catalog;
  private final long listingMaxAgeMillis;
  private final RestCatalogs restCatalogs;
  private final FunctionStore functions;
  private final ManagedTableMigration managedTables;
  private final ConnectorStore connectors;
  private final SplitPlanner splitPlanner;
  private final WriteTransactionService writeTransactions;
  private final WriterTransactions acidWriterTransactions;
  private final AcidWriter acidWriter;
  private final DeferredDeletions deferredDeletions;
  private final InterruptedChanges interruptedChanges;
  private final CatalogEditors editors;
  private final CommitServices commits;
  private final FileServices files;
  private final TableProvider.Services providerServices;
  private final ZoneId fileZone;
  private volatile @Nullable SiteHive siteHive;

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
    HdfsAccess hdfs = new HdfsAccess(hadoop, config.fileSystems());
    this.auditDirectory =
        Optional.of(config.auditDirectory())
            .filter(path -> !path.isBlank())
            .map(hdfs::serverDirectory);
    this.fileZone = config.hive().zone();
    this.listingMaxAgeMillis = config.catalogCache().listingMaxAgeMillis();
    this.ioPools = new IoPools(config.ioThreads(), config.ioThreadsPerHost());
    CommitLog commitLog = new CommitLog(hdfs, config);
    Locations locations =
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
    this.metastore = new ThriftMetastore(hadoop, config);
    CatalogRouter router = new CatalogRouter(metastore, config, temporaryMetastore, restCatalogs);
    MetastoreLocks locks =
        new MetastoreLocks(
            metastore.transactions(),
            config.metastore().takesLocks(),
            user,
            coordinator,
            System::nanoTime);
    this.catalog =
        new Catalog(
            new MetastoreCatalog(
                router,
                config,
                formats,
                locations::namesAtAndBelow,
                new AvroSchemaFiles(hdfs, locations)),
            new StatisticsStore(router),
            new StatisticsCache(router, config.catalogCache()),
            new FileListings(hdfs, config),
            formats::readsOf,
            commitLog,
            new ReaderTransactions(locks),
            ioPools.executorForHost(""),
            config.write());
    catalog
        .metastore()
        .tablesByLocation()
        .connect(hdfs, new Path(commitLog.directory(), "locations"));
    catalog
        .metastore()
        .constraints()
        .useJournal(
            new ConstraintJournal(
                hdfs, new Path(commitLog.directory(), "constraints"), coordinator, locks));
    HdfsDenialTracker refusals =
        new HdfsDenialTracker(
            config.impersonation().permissionDeniedTimeoutMillis(), System::nanoTime);
    RunningWorkTracker work = new RunningWorkTracker(locks, coordinator);
    this.deferredDeletions = new DeferredDeletions(hdfs, catalog, locks, work, refusals);
    CatalogEditor catalogEditor =
        new CatalogEditor(
            catalog.metastore(), hdfs, catalog.listings()::invalidate, deferredDeletions);
    DatabaseEditor databaseEditor =
        new DatabaseEditor(
            catalog.metastore(), hdfs, catalogEditor, catalog.listings()::invalidate);
    TableEditor tableEditor = new TableEditor(catalog.metastore(), InstantSource.system());
    this.managedTables = new ManagedTableMigration(catalog.metastore(), tableEditor, locks);
    this.connectors = new ConnectorStore(catalog.metastore());
    this.functions = new FunctionStore(router, InstantSource.system());
    ParallelCalls parallel =
        new ParallelCalls(ioPools.executorForHost(""), CommitSteps.CONCURRENT_CALLS);
    StatisticsWriter statisticsWriter =
        new StatisticsWriter(catalog.metastore(), catalogEditor, parallel);
    this.splitPlanner = new SplitPlanner(config);
    CompactionWorkers compactionWorkers =
        new CompactionWorkers(
            new CompactionServices(metastore, locks, catalog.metastore(), hdfs, coordinator, user));
    WriteEvents events = new WriteEvents(metastore.events(), hadoop);
    CommitSteps steps =
        new CommitSteps(
            hdfs,
            commitLog,
            new MetastoreCommitCatalog(catalog, catalogEditor, statisticsWriter, events),
            faults,
            parallel);
    this.writeTransactions =
        new WriteTransactionService(hdfs, commitLog, steps, locks, work, refusals, faults);
    this.acidWriterTransactions = new WriterTransactions(locks);
    AcidStatisticsWriter acidStatisticsWriter =
        new AcidStatisticsWriter(catalog.metastore(), statisticsWriter);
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
                faults),
            config.write());
    acidWriter.registerRecovery();
    MarkClaimResolver outcomes =
        new MarkClaimResolver(
            commitLog, writeTransactions, acidWriterTransactions, work, catalog.metastore());
    TableMarks tableMarks =
        new TableMarks(steps, outcomes, catalog.metastore(), tableEditor, faults);
    DirectoryMoves directoryMoves =
        new DirectoryMoves(
            hdfs,
            commitLog,
            catalog.metastore(),
            tableEditor,
            locks,
            work,
            deferredDeletions,
            writeTransactions,
            faults);
    this.editors =
        new CatalogEditors(
            databaseEditor,
            catalogEditor,
            tableEditor,
            new ConstraintStore(router),
            new MaterializedViewStore(catalog.metastore(), catalogEditor),
            directoryMoves,
            statisticsWriter,
            acidStatisticsWriter);
    this.commits =
        new CommitServices(
            formats,
            locks,
            acidWriterTransactions,
            tableMarks,
            new UnfinishedCommits(writeTransactions, deferredDeletions),
            new TableCreationRollback.Factory(
                catalog, catalogEditor, tableEditor, hdfs, locks, deferredDeletions));
    this.files =
        new FileServices(
            hdfs,
            locations,
            new LocalDirectories(config.localDirectories()),
            new LocalFileCopies(
                hdfs,
                new Path(commitLog.directory(), "local"),
                coordinator,
                InstantSource.system()),
            new SourceFiles(hdfs, commitLog, parallel),
            new UploadDirectories(
                hdfs,
                (table, hdfsUser) -> UploadZones.destinationOf(table, catalog, hdfsUser),
                commitLog.directory(),
                coordinator,
                config),
            new SmallFileMerger(catalog, writeTransactions, hdfs, config),
            compactionWorkers);
    this.interruptedChanges =
        new InterruptedChanges(
            catalog,
            commits,
            directoryMoves,
            metastore,
            acidWriterTransactions,
            new AbandonedLockSweeper(locks),
            new InterruptedWrites(commitLog, writeTransactions));
    this.providerServices =
        new TableProvider.Services(
            config,
            catalog,
            catalogEditor,
            hdfs,
            locations,
            ioPools,
            locks,
            tableMarks,
            FollowUps.of(writeTransactions));
    formats.register(
        new PlainFormat(splitPlanner, new PlainWrites(writeTransactions, catalog, tableMarks)));
    formats.register(new ForeignFormat(tableMarks));
    formats.register(new AcidFormat(splitPlanner, new AcidWrites(acidWriter, catalog, tableMarks)));
    TableProviders.ALL.forEach(this::addKind);
  }

  /** Registers the format of a kind of table. */
  public void addKind(TableProvider provider) {
    formats.register(provider.createFormat(providerServices));
  }

  /** Returns how long a listing is used without asking the file system. */
  public Duration listingFreshness() {
    return Duration.ofMillis(listingMaxAgeMillis);
  }

  /** Returns a runner for many short calls to the file system. */
  public ParallelCalls parallelCalls() {
    return new ParallelCalls(ioPools.executorForHost(""), CommitSteps.CONCURRENT_CALLS);
  }

  public CatalogEditors editors() {
    return editors;
  }

  public CommitServices commits() {
    return commits;
  }

  public FileServices files() {
    return files;
  }

  /**
   * Returns the service that resolves the unfinished changes of statements that failed, or that
   * moved to another coordinator.
   */
  public InterruptedChanges interruptedChanges() {
    return interruptedChanges;
  }

  /**
   * Returns the directory with the audit files of all coordinators; empty if audit files are not
   * stored in HDFS.
   */
  public Optional<Path> auditDirectory() {
    return auditDirectory;
  }

  public HdfsAccess hdfs() {
    return files.hdfs();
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

  public ConnectorStore connectors() {
    return connectors;
  }

  /** Returns the store of user-defined functions. */
  public FunctionStore functions() {
    return functions;
  }

  /** Returns the scheduled queries of one namespace of the metastore. */
  public ScheduledQueryStore scheduledQueries(String namespace) {
    return metastore.schedules(namespace);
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
   * Completes or undoes the unfinished writes, directory moves and deletions of dead coordinators.
   * The coordinator calls this method at startup and then periodically.
   *
   * <p>A step that fails stops no other step. The first failure is thrown at the end.
   */
  public void recover() {
    List<Runnable> steps = new ArrayList<>();
    formats.all().forEach(format -> steps.add(format::recover));
    steps.addAll(
        List.of(
            commits.locks()::releaseLocksOfPreviousRun,
            // Moves come before writes, because a write may need a directory that is being moved.
            editors.directoryMoves()::recover,
            writeTransactions::recover,
            catalog.commitLog()::deleteAbandonedTemporaryFiles,
            deferredDeletions::retryDeletions,
            temporaryMetastore::removeUnusedDirectories,
            files.uploads()::removeUnused,
            interruptedChanges.outcomeNoteFiles()::purgeOldNotes,
            catalog.metastore().constraints()::recover,
            managedTables::run));
    RuntimeException failure = null;
    for (Runnable step : steps) {
      try {
        step.run();
      } catch (RuntimeException e) {
        if (failure == null) {
          failure = e;
        } else if (!failure.equals(e)) {
          failure.addSuppressed(e);
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Returns the Hive that shares the tables' files. Only the first call asks the metastore, so that
   * an outage does not stop queries of cached tables.
   */
  public SiteHive siteHive() {
    SiteHive known = siteHive;
    if (known == null) {
      known = new SiteHive(readersOf(catalog.metastore().version()), fileZone);
      siteHive = known;
    }
    return known;
  }

  private static SiteHive.Readers readersOf(MetastoreVersion version) {
    return switch (version) {
      case HIVE_1_2, HIVE_2_1 -> SiteHive.Readers.HIVE_1_2;
      case HIVE_2_3 -> SiteHive.Readers.HIVE_2_3;
      case HIVE_3 -> SiteHive.Readers.HIVE_3;
      case HIVE_4 -> SiteHive.Readers.HIVE_4;
    };
  }

  @Override
  public void close() {
    files.compactionWorkers().close();
    acidWriterTransactions.close();
    commits.locks().close();
    catalog.readerTransactions().close();
    catalog.metastore().close();
    metastore.close();
    restCatalogs.close();
    formats.all().forEach(TableFormat::close);
    ioPools.close();
  }

  /** Permits the servers and paths that tenants declare, from now on. */
  public void followTenants(Tenants tenants) {
    formats.get(RemoteFormat.class).remoteStorage().tables().follow(tenants);
    files().uploads().follow(tenants);
    tenants.watch(all -> {
      List<String> paths = all.stream().flatMap(tenant -> tenant.paths().stream()).toList();
      Map<String, String> tenantsByPath = new HashMap<>();
      all.forEach(tenant -> tenant.paths().forEach(path -> tenantsByPath.put(path, tenant.name())));
      Map<String, String> tenantsByDatabase = new HashMap<>();
      all.forEach(
          tenant -> tenant.databases().forEach(name -> tenantsByDatabase.put(name, tenant.name())));
      catalog.metastore().tablesByLocation().replaceTenants(tenantsByPath, tenantsByDatabase);
      hdfs().fileSystems().replaceTenantDirectories(paths);
      files().locations().fileSystems().replaceTenantDirectories(paths);
    });
  }
}
