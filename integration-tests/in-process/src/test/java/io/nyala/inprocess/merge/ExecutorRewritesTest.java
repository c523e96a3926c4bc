package io.nyala.inprocess.merge;

import static io.nyala.spi.security.AccessAction.ALTER;
import static io.nyala.spi.security.AccessAction.UPDATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.config.Pools;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.FilesOfUser;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.server.merge.CompactionFileJobs;
import io.nyala.server.query.execution.DistributedQueryRunner;
import io.nyala.server.query.execution.PoolLimitedRunner;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.QueryProgress;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.admission.InMemoryQueue;
import io.nyala.server.workload.admission.PoolQueues;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolDefinitions;
import io.nyala.server.workload.pool.TestPools;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.cost.CostAccount;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.PlanNode.TableScan;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.FileJobScan;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.spi.workload.ExecutorLabels;
import io.nyala.spi.workload.PoolShare;
import io.nyala.storage.compaction.CompactionConfig;
import io.nyala.storage.job.FileJobIo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compactions and merges run on three executors, in pools, and only with a signed decision. */
final class ExecutorRewritesTest {
  private static final String ONE_AT_A_TIME = "'runningQueries':{'wait':1}";
  private static final ActivePools POOLS = new ActivePools(Pools.ONE_PER_USER);
  private static final InMemoryQueue SHARED_QUEUE = new InMemoryQueue();
  private static final PoolQueues QUEUES = PoolQueues.open(SHARED_QUEUE, POOLS);
  private static final CoordinatorCosts COSTS = TestServices.costs(InstantSource.system());
  private static final AtomicInteger FINISHED_JOBS = new AtomicInteger();

  /** The executors' profile of each query of a compaction. */
  private static final Queue<QueryProfile> PROFILES = new ConcurrentLinkedQueue<>();

  @TempDir private static Path directory;
  private static LocalServer server;
  private static TestCluster cluster;
  private static PoolLimitedRunner runner;
  private static LocalServer.Client admin;
  private static volatile Runnable afterJob = () -> {};
  private static volatile UnaryOperator<DistributedPlan> tampering = plan -> plan;

  /** Passes the plans of compactions on, and records their profiles. */
  private static final class ObservedRunner implements QueryRunner {
    @Override
    public int executorCount(PoolShare pool) {
      return runner.executorCount(pool);
    }

    @Override
    public RunReport run(
        DistributedPlan plan,
        Map<Integer, List<Split>> splits,
        RunOptions options,
        ResultConsumer consumer,
        ExecutionListener listener,
        CancellationToken cancellation) {
      ExecutionListener recording =
          new ExecutionListener() {
            @Override
            public void log(String line) {}

            @Override
            public void progress(QueryProgress progress) {}

            @Override
            public Optional<StatementWorkload> workload() {
              return listener.workload();
            }

            @Override
            public void profile(QueryProfile profile) {
              PROFILES.add(profile);
            }
          };
      return runner.run(tampering.apply(plan), splits, options, consumer, recording, cancellation);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withLocks(directory);
    cluster =
        server.newCluster(
            3,
            point -> {
              if (point.equals(FileJobIo.WRITTEN_FAULT_POINT)) {
                FINISHED_JOBS.incrementAndGet();
                afterJob.run();
              }
            });
    runner =
        new PoolLimitedRunner(
            new DistributedQueryRunner(cluster.coordinator(), cluster.members()), POOLS, QUEUES);
    admin = client(TestAccessControl.ADMIN, new TestAccessControl());
    startWorker(server, cluster, new ObservedRunner());
  }

  private static void startWorker(
      LocalServer coordinator, TestCluster executors, QueryRunner queries) {
    coordinator
        .storage()
        .files()
        .compactionWorkers()
        .start(
            new CompactionConfig(1, "nyala", 60_000, "compaction"),
            new CompactionFileJobs(
                queries,
                executors.members(),
                POOLS,
                "compaction",
                new TestAccessControl(),
                "nyala",
                COSTS,
                Duration.ZERO));
  }

  @AfterEach
  void reset() {
    afterJob = () -> {};
    tampering = plan -> plan;
    POOLS.replaceDefinitions(PoolDefinitions.EMPTY);
    FINISHED_JOBS.set(0);
    PROFILES.clear();
    run("drop table if exists t");
    assertThat(cluster.awaitIdle()).isTrue();
  }

  @AfterAll
  static void stop() {
    runner.close();
    cluster.close();
    server.close();
  }

  private static LocalServer.Client client(String user, TestAccessControl policies) {
    return server.client(
        new UserIdentity(user, user + "@TEST", Set.of(), "127.0.0.1"),
        server.driver(policies, runner));
  }

  private static String run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  /** Defines the pool of compactions, and a pool for all statements. */
  private static void definePools(String compactionFields, String statementLimits) {
    POOLS.replaceDefinitions(
        TestPools.definitions(
            "{'name':'compaction',%s},{'name':'all','limits':{%s}}"
                .formatted(compactionFields, statementLimits),
            "{'pool':'all'}"));
  }

  private static void createBucketedTable(String format) {
    run(
        "create transactional table t (id int) clustered by (id) into 6 buckets stored as "
            + format);
    for (int write = 0; write < 2; write++) {
      run("insert into t select pos from (select posexplode(split(space(59), ' '))) q");
    }
  }

  private static void createPlainTable(String properties) {
    run("create table t (id int) partitioned by (p int) " + properties);
    for (int write = 0; write < 2; write++) {
      run("insert into t values (1, 1), (2, 2), (3, 3), (4, 4)");
    }
  }

  /** Returns the files and directories of the table, including hidden directories. */
  private static List<String> paths() {
    Path root = server.location("t");
    try (Stream<Path> all = Files.walk(root)) {
      return all.map(file -> root.relativize(file).toString())
          .filter(name -> !name.endsWith(".crc"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CompletableFuture<String> startAndAwaitQueue(String sql) {
    CompletableFuture<String> error =
        CompletableFuture.supplyAsync(
            () -> client(TestAccessControl.ADMIN, new TestAccessControl()).ask(sql).error());
    assertThat(TestCluster.await(() -> SHARED_QUEUE.entries().size() == 2)).isTrue();
    return error;
  }

  @ParameterizedTest
  @ValueSource(strings = {"orc", "textfile"})
  void bucketsOfOnePartitionAreCompactedOnAllExecutors(String format) {
    createBucketedTable(format);
    String all = "select * from t order by id";
    String before = run(all);

    run("alter table t compact 'major' and wait");

    assertThat(FINISHED_JOBS).hasValue(6);
    assertThat(PROFILES.remove().tasksByExecutor()).hasSize(3);
    assertThat(paths()).filteredOn(path -> path.matches("base_0000002_v\\d+/[^_].*")).hasSize(6);
    assertThat(paths()).noneMatch(path -> path.startsWith("_tmp"));
    assertThat(run(all)).isEqualTo(before);
  }

  @Test
  void compactionIsRefusedAboveAnotherTable() {
    createBucketedTable("orc");
    run(
        "create external table inside (i int) location 'file://"
            + server.location("t")
            + "/inside'");
    String error = admin.ask("alter table t compact 'major' and wait").error();
    run("drop table inside");
    assertThat(error).contains("holds files of another table");
    assertThat(FINISHED_JOBS).hasValue(0);
  }

  @Test
  void compactionContinuesWithoutALostExecutor() {
    createBucketedTable("orc");
    run("delete from t where id % 5 = 0");
    String all = "select row__id, id from t order by id, row__id.writeid";
    String before = run(all);
    ExecutorNode lost = cluster.nodes().get(0);
    AtomicBoolean isFirstJob = new AtomicBoolean(true);
    afterJob =
        () -> {
          if (isFirstJob.getAndSet(false)) {
            cluster.kill(0, false);
          }
        };

    run("alter table t compact 'minor' and wait");
    cluster.rejoin(lost);

    assertThat(FINISHED_JOBS).hasValueGreaterThan(6);
    assertThat(PROFILES.remove().tasksByExecutor()).hasSize(2);
    run("insert into t values (-1)");
    assertThat(run(all.replace("order by", "where id >= 0 order by"))).isEqualTo(before);
    assertThat(run("select count(distinct input__file__name) from t where id >= 0"))
        .isEqualTo("[[6]]");
  }

  @Test
  void compactionWaitsForItsPoolAndIgnoresTheLimitsOfUsers() {
    createBucketedTable("orc");
    definePools(
        "'maxCpuPercent':50,'limits':{'memory':{'wait':'1GB'}," + ONE_AT_A_TIME + "}",
        "'bytesScanned':{'refuse':'0B'}");

    PoolQueues.Ticket other = QUEUES.enqueue("compaction", 0);
    CompletableFuture<String> error = startAndAwaitQueue("alter table t compact 'major' and wait");
    assertThat(FINISHED_JOBS).hasValue(0);
    other.close();

    assertThat(error.join()).isEmpty();
    assertThat(FINISHED_JOBS).hasValue(6);
  }

  @Test
  void workOfTheExecutorsIsChargedToThePoolOfCompactions() {
    createBucketedTable("orc");
    Queue<CostAccount> payers = new ConcurrentLinkedQueue<>();
    COSTS.addListener(
        (account, cost) -> {
          if (cost.memoryByteSeconds() > 0) {
            payers.add(account);
          }
        });

    run("alter table t compact 'major' and wait");

    assertThat(payers).containsOnly(new CostAccount("compaction", "nyala", true));
  }

  @Test
  void poolThatRefusesACompactionIsNoFailureOfTheTable() {
    createBucketedTable("orc");
    List<String> before = paths();
    definePools("'limits':{'runningQueries':{'refuse':1}}", "");

    PoolQueues.Ticket other = QUEUES.enqueue("compaction", 0);
    String error = admin.ask("alter table t compact 'major' and wait").error();
    other.close();

    assertThat(error).contains("no room for the compaction", "pool compaction");
    assertThat(run("show compactions t status 'refused'")).contains("no room");
    assertThat(paths()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"unsigned", "for a query", "for another directory"})
  void executorsRefuseJobsWithoutTheirDecision(String forgery) {
    createBucketedTable("orc");
    List<String> before = paths();
    tampering =
        plan -> {
          TableScan scan = (TableScan) plan.root().root();
          ScanSpec spec = scan.scanSpec();
          AccessDecision real = scan.decision();
          TableScan forged =
              switch (forgery) {
                case "unsigned" -> new TableScan(0, scan.table(), spec, real.withMac(""));
                case "for a query" ->
                    new TableScan(
                        0,
                        scan.table(),
                        new ScanSpec(
                            spec.fileColumns(),
                            List.of(new ScanColumn("id", DataType.BINARY, false, 0)),
                            List.of(),
                            spec.tableParameters(),
                            Optional.empty()),
                        new AccessDecision(
                            real.user(),
                            real.queryId(),
                            real.table(),
                            List.of("id"),
                            "",
                            "",
                            false,
                            "",
                            0,
                            real.expiresAtMillis(),
                            real.mac()));
                default ->
                    new TableScan(
                        0,
                        scan.table(),
                        new FileJobScan(new TableName("default", "t"), directory + "/other")
                            .toScanSpec(spec.fileColumns(), Map.of()),
                        real);
              };
          return new DistributedPlan(plan.constants(), List.of(plan.root().withRoot(forged)));
        };

    assertThat(admin.ask("alter table t compact 'major' and wait").error()).contains("decision");
    assertThat(FINISHED_JOBS).hasValue(0);
    assertThat(paths()).isEqualTo(before);
  }

  @Test
  void executorsCompactAsTheOwnerOfTheDirectory(@TempDir Path root) throws Exception {
    try (LocalServer impersonating = LocalServer.ofUsers(root);
        TestCluster executors = impersonating.newCluster(1, FaultPoints.NONE)) {
      LocalServer.Client owner =
          impersonating.client(TestAccessControl.ADMIN, new TestAccessControl());
      Path warehouse = Files.createDirectories(root.resolve("warehouse"));
      Files.writeString(warehouse.resolve(FilesOfUser.RESERVED), TestAccessControl.ADMIN);
      startWorker(
          impersonating,
          executors,
          new DistributedQueryRunner(executors.coordinator(), executors.members()));

      for (String sql :
          List.of(
              "create transactional table t (id int) stored as orc",
              "insert into t values (1)",
              "alter table t compact 'major' and wait",
              "insert into t values (2)")) {
        assertThat(owner.ask(sql).error()).as(sql).isEmpty();
      }

      assertThat(owner.ask("select input__file__name from t where id = 1").text())
          .contains("/base_");
    }
  }

  @Test
  void concatenateWaitsInThePoolOfItsUserAndCommitsAllPartitionsTogether() {
    createPlainTable("");
    definePools("'weight':1", ONE_AT_A_TIME);
    AtomicInteger jobsBeforeCommit = new AtomicInteger();
    server.atFaultPoint(
        "storage.commit.before-decision", () -> jobsBeforeCommit.set(FINISHED_JOBS.get()));

    PoolQueues.Ticket other = QUEUES.enqueue("all", 0);
    CompletableFuture<String> error = startAndAwaitQueue("alter table t concatenate");
    assertThat(FINISHED_JOBS).hasValue(0);
    other.close();

    assertThat(error.join()).isEmpty();
    assertThat(jobsBeforeCommit).hasValue(4);
    assertThat(paths()).filteredOn(path -> path.contains("/")).hasSize(4);
    assertThat(run("select count(*), sum(id * p) from t")).isEqualTo("[[8, 60]]");
  }

  @Test
  void writeMergesInAPoolWithOneSlotAndTellsNothingAboutTheFiles() {
    run("create table t (id int) tblproperties ('auto.merge'='true')");
    definePools("'weight':1", ONE_AT_A_TIME);
    LocalServer.Client ann =
        client("ann", new TestAccessControl().allow("ann", UPDATE, "default/t"));
    List<String> logWithoutMerge = ann.ask("insert into t values (1)").log();
    for (int i = 0; i < 8; i++) {
      run("insert into t values (1)");
    }

    List<String> log = ann.ask("insert into t values (1)").log();

    assertThat(FINISHED_JOBS).hasValue(1);
    assertThat(log).isEqualTo(logWithoutMerge);
    assertThat(run("select count(*), count(distinct input__file__name) from t"))
        .isEqualTo("[[10, 1]]");
  }

  @Test
  void userWhoMayNotReadTheTableGetsNoProgressOfAMerge() {
    createPlainTable("");
    StatementOutcome outcome =
        client("ann", new TestAccessControl().allow("ann", ALTER, "default/t"))
            .ask("alter table t concatenate");

    assertThat(outcome.error()).isEmpty();
    assertThat(FINISHED_JOBS).hasValue(4);
    assertThat(String.join("", outcome.log())).isEmpty();
  }

  @Test
  void roundOfAMergeIsSizedForTheExecutorsOfItsPool() {
    createPlainTable("");
    run("insert into t values (5, 5)");
    run("insert into t values (5, 5)");
    POOLS.replaceDefinitions(
        TestPools.definitions(
            "{'name':'etl','executorLabels':['etl']}", "{'pool':'etl','statements':['write']}"));
    cluster.label(0, "etl");
    AtomicInteger jobsBeforeCommit = new AtomicInteger();
    server.atFaultPoint(
        "storage.commit.before-decision",
        () -> jobsBeforeCommit.compareAndSet(0, FINISHED_JOBS.get()));

    String error = admin.ask("alter table t concatenate").error();
    cluster.label(0, ExecutorLabels.DEFAULT);

    assertThat(error).isEmpty();
    assertThat(FINISHED_JOBS).hasValue(5);
    assertThat(jobsBeforeCommit).hasValue(4);
  }

  /** The listener of this client has no workload, like that of a batch that is posted by HTTP. */
  @Test
  @Tag("ci")
  void mergeAfterAWriteGivesUpItsLockIfItCannotStart() throws Exception {
    run("create table t (id int) tblproperties ('auto.merge'='true')");
    for (int i = 0; i < 9; i++) {
      run("insert into t values (1)");
    }
    definePools("'weight':1", ONE_AT_A_TIME);
    CompletableFuture<PoolQueues.Ticket> other = new CompletableFuture<>();
    server.atFaultPoint(
        "storage.commit.before-decision", () -> other.complete(QUEUES.enqueue("all", 0)));

    try {
      CompletableFuture.runAsync(() -> run("insert into t values (1)"))
          .get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
    } finally {
      server.atFaultPoint("storage.commit.before-decision", () -> {});
      other.join().close();
    }

    assertThat(FINISHED_JOBS).hasValue(0);
    assertThat(run("select count(*) from t")).isEqualTo("[[10]]");
  }

  @Test
  void costOfAWriteThatMayMergeIsHiddenFromAUserWhoMayNotReadTheTable() {
    run("create table t (id int) tblproperties ('auto.merge'='true')");
    LocalServer.Client ann =
        client("ann", new TestAccessControl().allow("ann", UPDATE, "default/t"));
    CostMeter ofAnn = CostMeter.withoutBudget(IoCounters.NONE);
    CostMeter ofAdmin = CostMeter.withoutBudget(IoCounters.NONE);

    assertThat(ofAnn.call(() -> ann.ask("insert into t values (1)")).error()).isEmpty();
    ofAdmin.run(() -> run("insert into t values (1)"));

    assertThat(ofAnn.isHiddenFromUser()).isTrue();
    assertThat(ofAdmin.isHiddenFromUser()).isFalse();
  }

  @Test
  void cancelledConcatenateLeavesNoFilesAndNoThreads() {
    createPlainTable("");
    List<String> before = paths();
    CancellationToken cancellation = new CancellationToken();
    afterJob = () -> cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "Killed"));

    assertThatThrownBy(
            () -> admin.compile("alter table t concatenate").run(rows -> {}, cancellation))
        .hasMessage("Killed");

    assertThat(
            TestCluster.await(
                () ->
                    Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().contains("file-job"))))
        .isTrue();
    assertThat(paths()).isEqualTo(before);
  }

  /** The limit is half of the time for which a job waits for the memory of others. */
  @Test
  void jobDoesNotWaitForMemoryThatItHoldsItself() throws Exception {
    run(
        "create table t (id int, s string) stored as orc tblproperties"
            + " ('transactional'='true', 'transactional_properties'='insert_only')");
    for (int write = 0; write < 2; write++) {
      run(
          "insert into t select pos, md5(cast(pos as string))"
              + " from (select posexplode(split(space(49999), ' '))) q");
    }
    definePools("'limits':{'queryMemory':{'spill':'1MB'}}", "");

    StatementOutcome outcome =
        CompletableFuture.supplyAsync(() -> admin.ask("alter table t compact 'major' and wait"))
            .get(1, TimeUnit.MINUTES);

    assertThat(outcome.error()).contains("queryMemory of pool compaction");
  }
}
