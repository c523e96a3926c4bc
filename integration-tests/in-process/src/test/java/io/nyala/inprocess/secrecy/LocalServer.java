package io.nyala.inprocess.secrecy;

import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.config.Pools;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.testing.RowLists;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.inprocess.differential.RowComparison;
import io.nyala.planner.Planner;
import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.security.audit.AuditLog;
import io.nyala.security.ranger.PrivilegeStore;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionRegistry;
import io.nyala.server.access.OwnerAwareAccess;
import io.nyala.server.access.RemoteTableAccess;
import io.nyala.server.access.TenantAwareAccess;
import io.nyala.server.ddl.AccessStatements;
import io.nyala.server.ddl.CatalogStatements;
import io.nyala.server.delta.DeltaStatements;
import io.nyala.server.function.UserFunctions;
import io.nyala.server.iceberg.IcebergStatements;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.metadata.MetastoreListing;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.query.execution.DistributedQueryRunner;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.remote.RemoteStatements;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.RunningQueries;
import io.nyala.server.system.SystemFormat;
import io.nyala.server.testing.LocalEventLog;
import io.nyala.server.testing.LocalMetastore;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.server.write.StorageLimits;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.function.UserFunctionWorkers;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.tenant.Tenants;
import io.nyala.spi.type.DataType;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.ExecutorStorage;
import io.nyala.storage.commit.AcidWriter;
import io.nyala.storage.commit.WriteTransaction;
import io.nyala.storage.commit.WriteTransactionService;
import io.nyala.storage.commit.log.DirectoryMove;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.iceberg.table.IcebergFormat;
import io.nyala.storage.marks.WriteMarks;
import io.nyala.storage.metastore.lock.TableLock;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.metastore.model.StoredFunction;
import io.nyala.storage.metastore.transaction.WriterTransactions.WriteOperation;
import io.nyala.storage.service.TableProvider;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.table.TableIoRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.LockState;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator and an executor in this process, over files of a directory: everything between a
 * client's statement and the disk is the real thing, but for the metastore and the policies.
 */
public final class LocalServer implements AutoCloseable {
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2026-01-02T03:04:05Z"), ZoneOffset.UTC);

  private static final int SETTLED = 100;

  /** The setting that holds the number of executors. */
  public static final String EXECUTORS_KEY = "local.server.executors";

  /** The setting that holds the coordinator's name. */
  private static final String NAME_KEY = "local.server.name";

  private final String directory;
  private final LocalMetastore metastore;
  private final CoordinatorStorage storage;
  private final IoPools pools;
  private final StorageConfig config;
  private final TableIoRegistry tables;
  private final TestCluster cluster;
  private final long planCacheBytes;
  private final Map<String, Runnable> faults = new ConcurrentHashMap<>();
  private final AtomicInteger clients = new AtomicInteger();
  private final Supplier<CoordinatorStorage> secondStorage;
  private StorageLimits storageLimits = StorageLimits.NONE;
  private volatile FaultPoints executorFaults = FaultPoints.NONE;
  private volatile Optional<RunningQueries> runningQueries = Optional.empty();
  private volatile AuditLog killAudit = entry -> {};
  private AccessStatements accessStatements = new AccessStatements(null);
  private volatile Function<UserIdentity, Set<String>> tenantMembership = user -> Set.of();
  private final Tenants tenants = new Tenants(user -> tenantMembership.apply(user));
  private final SessionRegistry sessions =
      new SessionRegistry(new SessionLimits(100, 100, Duration.ZERO, Set.of()), CLOCK, ended -> {});

  /**
   * @param directory for all of its files
   * @param databases that there are
   */
  public LocalServer(Path directory, List<String> databases) throws TException {
    this(directory, databases, "file", LocalFiles.class, false, Map.of(), 0);
  }

  /** A server that acts for users in a file system which knows them. */
  public static LocalServer ofUsers(Path directory) throws TException {
    return ofUsers(directory, Map.of());
  }

  public static LocalServer ofUsers(Path directory, Map<String, String> keys) throws TException {
    return new LocalServer(
        directory, List.of("default"), "users", FilesOfUser.class, false, keys, 0);
  }

  /** A server with further keys of nyala-site.xml or of Hadoop's site files. */
  public static LocalServer withSettings(Path directory, Map<String, String> settings)
      throws TException {
    return withSettings(directory, List.of("default"), settings);
  }

  /** A server with further keys, whose metastore has the given databases. */
  public static LocalServer withSettings(
      Path directory, List<String> databases, Map<String, String> settings) throws TException {
    return new LocalServer(directory, databases, "file", LocalFiles.class, true, settings, 1 << 24);
  }

  /** A server whose statements wait for each other. */
  public static LocalServer withLocks(Path directory) throws TException {
    return new LocalServer(
        directory, List.of("default"), "file", LocalFiles.class, true, Map.of(), 0);
  }

  /** A server that uses a real metastore. Its own metastore in memory stays unused. */
  public static LocalServer withMetastore(Path directory, String uri) throws TException {
    Map<String, String> settings = Map.of("hive.metastore.uris", uri);
    return new LocalServer(directory, List.of(), "file", LocalFiles.class, true, settings, 0);
  }

  /**
   * A server that caches plans, and finds a directory of the cluster hdfs://nyala in a local one.
   */
  public static LocalServer mounting(Path directory, String path, Path local) throws TException {
    Map<String, String> mount =
        Map.of(
            "fs.hdfs.impl",
            "org.apache.hadoop.fs.viewfs.ViewFileSystemOverloadScheme",
            "fs.hdfs.impl.disable.cache",
            "true",
            "fs.viewfs.overload.scheme.target.file.impl",
            "org.apache.hadoop.fs.RawLocalFileSystem",
            "fs.viewfs.mounttable.nyala.link." + path,
            "file://" + local);
    return new LocalServer(
        directory, List.of("default"), "file", LocalFiles.class, false, mount, 1 << 24);
  }

  private LocalServer(
      Path directory,
      List<String> databases,
      String scheme,
      Class<? extends LocalFiles> files,
      boolean locks,
      Map<String, String> settings,
      long planCacheBytes)
      throws TException {
    this.planCacheBytes = planCacheBytes;
    this.directory = directory.toString();
    String warehouse = scheme + ":" + directory.resolve("warehouse");
    this.metastore = new LocalMetastore(warehouse, databases);
    metastore.eventLog().setOn(settings.containsKey(LocalEventLog.KEY));
    var hadoop = new org.apache.hadoop.conf.Configuration(false);
    hadoop.set("fs.defaultFS", scheme + ":///");
    hadoop.set("fs." + scheme + ".impl", files.getName());
    hadoop.set("hive.server2.enable.doAs", Boolean.toString(files == FilesOfUser.class));
    hadoop.set("hive.metastore.warehouse.dir", warehouse);
    hadoop.set("hive.metastore.uris", metastore.uri());
    settings.forEach(hadoop::set);
    LocalFiles.evictOtherClass(hadoop);
    Map<String, String> site =
        new HashMap<>(
            Map.of(
                "nyala.storage.commit.directory",
                directory.resolve("commits").toString(),
                "nyala.storage.impersonation.temporary.directory",
                directory.resolve(FilesOfUser.SHARED).toString(),
                "nyala.storage.cache.bytes",
                "" + (16 << 20),
                "nyala.metastore.locks",
                Boolean.toString(locks),
                "nyala.metastore.retry.duration",
                "0",
                "nyala.catalog.freshness",
                "86400000",
                "nyala.catalog.listing.freshness",
                "86400000",
                "nyala.catalog.events.poll.interval",
                "0"));
    site.putAll(settings);
    this.config = StorageConfig.from(new SiteConfiguration(site));
    this.storage =
        new CoordinatorStorage(hadoop, config, hadoop.get(NAME_KEY, "local"), "nyala", this::reach);
    storage
        .commits()
        .formats()
        .register(new SystemFormat(storage.systemTables(), storage.splitPlanner()));
    storage.followTenants(tenants);
    this.secondStorage =
        () -> new CoordinatorStorage(hadoop, config, "second", "nyala", point -> {});
    this.pools = new IoPools(4, 4);

    this.tables =
        ExecutorStorage.create(
            new HdfsAccess(hadoop, config.fileSystems()),
            config.withHive(SiteHive.DEFAULT), // Executors get the site's Hive with each plan.
            pools,
            MemoryPool.root("the caches", Long.MAX_VALUE, ""));
    this.cluster =
        new TestCluster(
            hadoop.getInt(EXECUTORS_KEY, 1),
            TestCluster.config(1024, 1L << 28),
            tables,
            tables,
            new ExecutorFaults());
  }

  private final class ExecutorFaults implements FaultPoints {
    @Override
    public void reach(String name) {
      executorFaults.reach(name);
    }

    @Override
    public void reach(String name, CancellationToken cancellation) {
      executorFaults.reach(name, cancellation);
    }
  }

  /** Starts further executors over this server's files. The caller closes them. */
  public TestCluster newCluster(int executors, FaultPoints injected) {
    return newCluster(executors, TestCluster.config(1024, 1L << 28), injected);
  }

  public TestCluster newCluster(int executors, EngineConfig engine, FaultPoints injected) {
    return new TestCluster(executors, engine, tables, tables, injected);
  }

  /** Registers a kind of table with the coordinator and the executor. */
  public void addKind(TableProvider provider) {
    storage.addKind(provider);
    tables.register(provider.kind(), provider.createIo(storage.hdfs(), config, pools));
  }

  /** Sets the faults of the executor's operators, sources and sinks. */
  public void injectIntoExecutor(FaultPoints injected) {
    executorFaults = injected;
  }

  /** A session of a user, whose statements run one after another. */
  public Client client(String user, AccessControl policies) {
    UserIdentity identity = new UserIdentity(user, user + "@TEST", Set.of(), "127.0.0.1");
    return new Client(driver(policies), sessions.open(identity, 1));
  }

  /** A session whose statements are compiled by a result of {@link #driver}. */
  public Client client(UserIdentity identity, QueryDriver driver) {
    return new Client(driver, sessions.open(identity, 1));
  }

  /** A session that counts toward no limit on sessions. */
  public Client unregisteredClient(String user, String database, QueryDriver driver) {
    UserIdentity identity = new UserIdentity(user, user + "@TEST", Set.of(), "127.0.0.1");
    return new Client(driver, Session.withoutClient(identity, database, CLOCK));
  }

  /** As coordinators answer the policy admin what a statement comes to. */
  public String compileUnder(
      AccessControl drafts, UserIdentity identity, String database, String sql) {
    return driver(new TestAccessControl())
        .compileWithTrialPolicies(
            owned(drafts), Session.withoutClient(identity, database, CLOCK), sql);
  }

  /** What metadata calls are answered by. */
  public MetadataService metadata(AccessControl policies) {
    return new MetadataService(
        new MetastoreListing(storage.catalog().metastore(), storage.editors().constraints()),
        owned(policies),
        List.of());
  }

  /** Opens a port with Kerberos, at which drivers reach this server. The caller closes it. */
  public TestEndpoint endpoint(AccessControl policies) throws IOException {
    return new TestEndpoint(
        driver(policies),
        new MetastoreListing(storage.catalog().metastore(), storage.editors().constraints()),
        new OperationLimits(
            1 << 20, 256 << 10, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER));
  }

  private AccessControl owned(AccessControl policies) {
    return new TenantAwareAccess(
        new OwnerAwareAccess(policies, storage.catalog().metastore().owners()),
        tenants,
        policies::signRecord);
  }

  /** Creates a compiler of statements that decides by the given policies. */
  public QueryDriver driver(AccessControl policies) {
    return driver(policies, runner());
  }

  /** Starts further executors, which read this server's tables. The caller closes them. */
  public TestCluster startCluster(int executors, EngineConfig engine) {
    return new TestCluster(
        executors,
        engine,
        FaultPoints.NONE,
        new CompiledExpressions(),
        Optional.of(tables),
        tables,
        Duration.ofSeconds(TestCluster.LIMIT_SECONDS));
  }

  /** Returns a runner of plans on this server's executor. */
  public DistributedQueryRunner runner() {
    DistributedQueryRunner runner =
        new DistributedQueryRunner(cluster.coordinator(), cluster.members());
    runner.sendSite(storage.hdfs().fileSystems()::tenantFileSystems, storage::siteHive);
    return runner;
  }

  /** Creates a compiler of statements whose plans go to the given runner. */
  public QueryDriver driver(AccessControl policies, QueryRunner runner) {
    FunctionRegistry functions = BuiltInFunctions.registry();
    UserFunctions userFunctions =
        new UserFunctions(storage.functions(), storage.files(), UserFunctionWorkers.DISABLED);
    CatalogStatements statements =
        new CatalogStatements(
            storage.catalog(),
            storage.editors(),
            storage.commits(),
            storage.files(),
            functions,
            userFunctions,
            accessStatements,
            storageLimits,
            () ->
                runningQueries.orElseThrow(
                    () -> new UnsupportedOperationException("nothing to kill")),
            entry -> killAudit.record(entry));
    IcebergStatements.register(
        storage.catalog(),
        storage.editors(),
        storage.commits().formats(),
        storage.hdfs(),
        statements);
    DeltaStatements.register(storage.commits().formats(), statements);
    RemoteStatements.register(
        storage.catalog().metastore(),
        storage.commits().formats(),
        storage.files().locations(),
        storage.connectors(),
        statements);
    return new QueryDriver(
        new Planner(functions, GrammarLimits.DEFAULT),
        storage.catalog(),
        storage.editors(),
        storage.commits(),
        storage.files(),
        owned(policies),
        statements,
        userFunctions,
        runner,
        planCacheBytes,
        Clock.offset(CLOCK, Duration.ofNanos(789)), // as on Linux; current_timestamp drops these
        new Random(1));
  }

  /** Runs an action when the coordinator next passes a fault point. */
  public void atFaultPoint(String name, Runnable action) {
    faults.put(name, action);
  }

  /** Sets the queries that KILL QUERY finds. */
  public void useRunningQueries(RunningQueries queries) {
    runningQueries = Optional.of(queries);
  }

  /** Sets the log in which KILL QUERY records the decisions that no policy makes. */
  public void auditKillsIn(AuditLog audit) {
    killAudit = audit;
  }

  /** Lets later compilers run GRANT, REVOKE and the statements about roles. */
  public void usePrivilegeStore(PrivilegeStore store) {
    accessStatements = new AccessStatements(store);
  }

  /** Holds later compilers to storage limits. */
  public void useStorageLimits(StorageLimits limits) {
    storageLimits = limits;
  }

  /** Runs the action of a fault point, if it has one. */
  public void reach(String faultPoint) {
    Runnable action = faults.remove(faultPoint);
    if (action != null) {
      action.run();
    }
  }

  /** Returns this server's tenants. There are none until a test replaces them. */
  public Tenants tenants() {
    return tenants;
  }

  /** Sets the policies whose roles say who belongs to the {@link #tenants}. */
  public void readTenantRolesFrom(AccessControl policies) {
    tenantMembership = policies::activeRoles;
  }

  public void readTenantRolesFrom(Function<UserIdentity, Set<String>> roles) {
    tenantMembership = roles;
  }

  public CoordinatorStorage storage() {
    return storage;
  }

  /** Sets the policies under which the tables of remote databases are looked up. */
  public void serveRemoteDatabases(AccessControl policies) {
    new RemoteTableAccess(storage.commits().formats(), storage.files().locations())
        .installRemoteTableSource(storage.catalog().metastore(), storage.connectors(), policies);
    storage.catalog().metastore().invalidateAll();
  }

  /** Returns what metadata calls list, before policies filter it. */
  public MetastoreListing listing() {
    return new MetastoreListing(storage.catalog().metastore(), storage.editors().constraints());
  }

  public TestCluster cluster() {
    return cluster;
  }

  public LocalMetastore metastore() {
    return metastore;
  }

  /** Opens the storage of a second coordinator with the same tables. The caller closes it. */
  public CoordinatorStorage openSecondCoordinator() {
    return secondStorage.get();
  }

  /**
   * Starts a whole second coordinator, named "second", with the same tables. The caller closes it.
   */
  public LocalServer startSecondServer(String metastoreUri) throws TException {
    return withSettings(
        Path.of(directory), Map.of("hive.metastore.uris", metastoreUri, NAME_KEY, "second"));
  }

  /** Completes or undoes unfinished writes, as every coordinator does periodically. */
  public void recover() {
    storage.writeTransactions().recover();
  }

  /** Changes a table as another server might. */
  public void alter(String table, Map<String, String> parameters) {
    storage
        .editors()
        .tableEditor()
        .alterParameters(new TableName("default", table), "somebody", parameters);
  }

  /**
   * Adds a transactional table over files that Hive has written.
   *
   * @param visible the writes that readers see, in the text form of Hive's list
   */
  public void addTransactional(
      String name, String location, List<FieldSchema> columns, String visible) throws TException {
    StorageDescriptor descriptor = StorageFormats.toStorageDescriptor(StorageFormats.orc(Map.of()));
    descriptor.setCols(columns);
    descriptor.setLocation(location);
    Table table = new Table();
    table.setDbName("default");
    table.setTableName(name);
    table.setOwner(TestAccessControl.ADMIN);
    table.setTableType("MANAGED_TABLE");
    table.setSd(descriptor);
    table.setPartitionKeys(List.of());
    table.setParameters(
        new HashMap<>(Map.of("transactional", "true", "transactional_properties", "default")));
    metastore.create(table);
    metastore.setWrites("default." + name, visible);
  }

  /** Aborts the transactions of all running writes, as an administrator or a time limit does. */
  public void abortWriters() {
    metastore.abortWriters();
  }

  /** Adds an Iceberg table as its Hive catalog does, but with outdated columns. */
  public void addIceberg(String name, String location, Map<String, String> parameters)
      throws TException {
    StorageDescriptor descriptor =
        StorageFormats.toStorageDescriptor(StorageFormats.text(Map.of()));
    descriptor.setCols(List.of(new FieldSchema("outdated", "int", "")));
    descriptor.setLocation(location);
    Table table = new Table();
    table.setDbName("default");
    table.setTableName(name);
    table.setOwner(TestAccessControl.ADMIN);
    table.setTableType("EXTERNAL_TABLE");
    table.setSd(descriptor);
    table.setPartitionKeys(List.of());
    table.setParameters(new HashMap<>(parameters));
    table.putToParameters("EXTERNAL", "TRUE");
    table.putToParameters("table_type", "iceberg");
    metastore.create(table);
  }

  /** Does the first half of what the metastore does to drop the partitions of a table. */
  public void beginToDropPartitions(String table) throws TException {
    metastore.deletePartitionValues("default", table);
    storage.catalog().invalidate(new TableName("default", table));
  }

  /** A function that nobody can call here. */
  public void addFunction(String database, String name) {
    storage.functions().create(new StoredFunction(database, name, "no.Class", "", List.of()));
  }

  /** Does something while the directory of a partition is on its way to another name. */
  public void whileMoving(String user, String table, String from, String to, Runnable meanwhile) {
    TableName name = new TableName("default", table);
    String location = storage.catalog().openSnapshot().table(name).orElseThrow().location();
    boolean unused =
        storage
            .editors()
            .directoryMoves()
            .move(
                new DirectoryMove(
                    "move", 0, user, name, name, location + "/" + from, location + "/" + to),
                meanwhile);
  }

  /** Does something while somebody else has a lock on a table. */
  public void whileLocked(String table, TableLock kind, Runnable meanwhile) {
    long lock =
        storage
            .commits()
            .locks()
            .acquire(
                Map.of(new TableName("default", table), kind), "lock", new CancellationToken(), 0);
    try {
      meanwhile.run();
    } finally {
      storage.commits().locks().release(lock);
    }
  }

  /** Begins and aborts an overwrite of a transactional table. */
  public void beginAndAbortOverwrite(String table, long lockTimeoutMillis) {
    QuerySnapshot snapshot = storage.catalog().openSnapshot();
    TableSnapshot target = snapshot.table(new TableName("default", table)).orElseThrow();
    try {
      storage
          .acidWriter()
          .begin(
              List.of(new AcidWriter.Destination(target, "write", WriteOperation.OVERWRITE, "")),
              snapshot,
              new CancellationToken(),
              lockTimeoutMillis)
          .abort();
    } finally {
      snapshot.endReadTransaction();
    }
  }

  /** Whether a statement waits for a lock. */
  public boolean isWaiting() {
    return storage.commits().locks().list(Optional.empty(), Optional.empty()).stream()
        .anyMatch(lock -> lock.getState() == LockState.WAITING);
  }

  /** Does something while a write of a table has begun. */
  public void whileWriting(String user, String table, Runnable meanwhile) {
    TableSnapshot written =
        storage.catalog().openSnapshot().table(new TableName("default", table)).orElseThrow();
    WriteTransactionService writes = storage.writeTransactions();
    var target =
        new WriteTransactionService.Target(written, "write", false, List.of(), written.location());
    WriteTransaction write =
        writes.begin(List.of(target), Set.of(), user, new CancellationToken(), 0);
    meanwhile.run();
    write.abort();
  }

  /** Opens an Iceberg table with Iceberg's library, to read or change it as another engine does. */
  public org.apache.iceberg.Table icebergTable(String table) {
    return storage
        .commits()
        .formats()
        .get(IcebergFormat.class)
        .catalog()
        .load("", new TableName("default", table));
  }

  public Path location(String table) {
    TableName name = new TableName("default", table);
    return Path.of(
        URI.create(storage.catalog().metastore().table(name).orElseThrow().location()).getPath());
  }

  public List<Column> columns(String table) {
    return storage
        .catalog()
        .openSnapshot()
        .table(new TableName("default", table))
        .orElseThrow()
        .columns();
  }

  /** Asks statements. */
  public final class Client {
    private final QueryDriver driver;
    private final Session session;
    private final int number = clients.incrementAndGet();
    private int asked;

    private Client(QueryDriver driver, Session session) {
      this.driver = driver;
      this.session = session;
    }

    /** Makes this session a rehearsal, and returns it. */
    public Client rehearsing() {
      session.beginRehearsal(false);
      return this;
    }

    public StatementOutcome ask(String sql) {
      return ask(sql, () -> {});
    }

    /**
     * Asks while others do something.
     *
     * @param meanwhile happens after the statement was allowed and before it reads
     */
    public StatementOutcome ask(String sql, Runnable meanwhile) {
      return ask(sql, meanwhile, () -> {});
    }

    /** Asks while others do something after the statement has chosen its files. */
    public StatementOutcome askDuring(String sql, Runnable meanwhile) {
      return ask(sql, () -> {}, meanwhile);
    }

    /** Compiles a statement without running it. */
    public CompiledStatement compile(String sql) {
      return driver.compile(
          session, "query_" + number + "_" + asked++, sql, new OutcomeLog(() -> {}));
    }

    /** Runs an INSERT or LOAD DATA that commits the given write marks together with its rows. */
    public StatementOutcome askWithMarks(String sql, WriteMarks marks) {
      return ask(sql, () -> {}, () -> {}, marks);
    }

    /** Returns the write marks of a table in the database {@code default}. */
    public Map<String, String> marks(String table) {
      return driver.readMarks(
          session, "marks", new TableName("default", table), new CancellationToken());
    }

    private StatementOutcome ask(String sql, Runnable meanwhile, Runnable atFirstLine) {
      return ask(sql, meanwhile, atFirstLine, WriteMarks.NONE);
    }

    private StatementOutcome ask(
        String sql, Runnable meanwhile, Runnable atFirstLine, WriteMarks marks) {
      List<String> columns = new ArrayList<>();
      List<List<@Nullable Object>> rows = new ArrayList<>();
      if (asked % SETTLED == 0) {
        storage.writeTransactions().recover(); // else what is known of finished writes piles up
      }
      OutcomeLog log = new OutcomeLog(atFirstLine);
      long written = -1;
      String error = "";
      try {
        CompiledStatement statement =
            driver.compile(session, "query_" + number + "_" + asked++, sql, log, marks);
        List<DataType> types = new ArrayList<>();
        for (ResultSchema.ResultColumn column :
            statement.schema().map(ResultSchema::columns).orElse(List.of())) {
          types.add(column.type());
          columns.add(column.toString());
        }
        meanwhile.run();
        written =
            statement.run(
                batch ->
                    rows.addAll(
                        RowComparison.of(
                            new QueryLab.Answer(types, RowLists.of(types, List.of(batch))))),
                new CancellationToken());
      } catch (NyalaException e) {
        error = e.code() + " " + e.getMessage();
      } catch (IllegalStateException e) {
        error = "internal error"; // as the endpoint answers what is our own mistake
      }
      NeutralText text = new NeutralText(directory);
      List<String> told = log.all(error.isEmpty());
      return new StatementOutcome(
          columns, text.neutral(rows), written, text.neutralLog(told), text.neutral(error));
    }
  }

  @Override
  public void close() {
    cluster.close();
    storage.close();
    tables.close();
    pools.close();
    metastore.close();
  }
}
