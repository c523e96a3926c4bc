package io.nyala.inprocess.schedule;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.LoginAudit;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.ResultMemory;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.schedule.LandingTables;
import io.nyala.server.schedule.RunSessions;
import io.nyala.server.schedule.ScheduleConfig;
import io.nyala.server.schedule.ScheduleRunner;
import io.nyala.server.schedule.ScheduleStatements;
import io.nyala.server.schedule.ScheduleStatus;
import io.nyala.server.schedule.ScheduleTables;
import io.nyala.server.schedule.Schedules;
import io.nyala.server.schedule.VisibleSchedules;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.testing.LocalScheduleEntries;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenants;
import io.nyala.storage.metastore.lock.TableLock;
import io.nyala.storage.metastore.store.ScheduledQueryStore.RunState;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled queries with two runners, which stand for two coordinators. */
final class ScheduledQueriesTest {
  private static final AtomicLong pausedSeconds = new AtomicLong();
  private static final Clock CLOCK =
      ((InstantSource) () -> Instant.now().plusSeconds(pausedSeconds.get()))
          .withZone(ZoneOffset.UTC);
  private static final int HISTORY_SIZE = 2;
  private static final int MAX_PER_USER = 12;

  private static final TestAccessControl policies = new TestAccessControl();
  private static final LocalScheduleEntries entries = new LocalScheduleEntries();
  private static final List<AuditRecord> audit = new CopyOnWriteArrayList<>();
  private static final Map<String, Set<String>> groups = new ConcurrentHashMap<>();

  /** Query ids whose writes count as waiting for recovery. */
  private static final Set<String> unsettled = ConcurrentHashMap.newKeySet();

  @TempDir private static Path directory;
  private static LocalServer server;
  private static QueryDriver driver;
  private static OperationService operations;
  private static RunSessions sessions;
  private static List<ScheduleRunner> runners;
  private static Client admin;
  private static Client ann;
  private static Client bob;

  @BeforeAll
  static void start() throws TException {
    server = LocalServer.withSettings(directory, List.of("default", "other"), Map.of());
    driver = server.driver(policies);
    Schedules schedules = schedules(Duration.ofMinutes(10));
    ScheduleStatements.addTo(driver.statements(), schedules, audit::add);
    ScheduleTables.addTo(server.storage().systemTables(), schedules);
    operations =
        new OperationService(
            driver,
            new OperationLimits(1 << 16, 1 << 20, 8, 10, 100, Duration.ZERO, Pools.ONE_PER_USER),
            ResultMemory.of(MemoryPool.root("results", 1 << 26)),
            new ActivePools(Pools.ONE_PER_USER),
            TestServices.costs(CLOCK),
            CLOCK);
    sessions =
        new RunSessions(
            new SessionRegistry(
                new SessionLimits(10, 10, Duration.ZERO, Set.of()),
                CLOCK,
                operations::closeSessionOperations),
            operations,
            user -> user.withGroups(groups.getOrDefault(user.user(), Set.of())),
            new LoginAudit(audit::add, CLOCK),
            id ->
                unsettled.contains(id)
                    || server.storage().commits().unfinished().hasUnsettledWriteOf(id));
    // The site has set this default after the queries were defined, so no run may use it.
    sessions
        .registry()
        .useDefaults((user, database) -> Map.of("hive.datetime.formatter", "SIMPLE"));
    startRunners();
    admin = client(ADMIN);
    ann = client("ann");
    bob = client("bob");
    for (String table : List.of("other.log", "secret", "revoked", "locked")) {
      run(admin, "create table " + table + " (v string)");
    }
    policies
        .allow("ann", AccessAction.ANY, "other")
        .allow("ann", AccessAction.UPDATE, "other/log")
        .allow("ann", "default/revoked")
        .allow("operator", AccessAction.SERVICEADMIN, "nyala");
  }

  private static void startRunners() {
    Schedules schedules = schedules(Duration.ofMinutes(10));
    runners =
        List.of(
            ScheduleRunner.start(schedules, sessions, "one"),
            ScheduleRunner.start(schedules, sessions, "two"));
  }

  /** Waits for a condition while the only runner has a short heartbeat timeout. */
  private static void awaitWithImpatientRunner(BooleanSupplier condition) {
    runners.forEach(ScheduleRunner::close);
    ScheduleRunner runner =
        ScheduleRunner.start(schedules(Duration.ofMillis(200)), sessions, "three");
    try {
      await(condition);
    } finally {
      runner.close();
      startRunners();
    }
  }

  private static Schedules schedules(Duration heartbeatTimeout) {
    return new Schedules(
        server.storage().scheduledQueries("nyala"),
        entries,
        new ScheduleConfig(
            "nyala", Duration.ofMillis(20), heartbeatTimeout, 4, MAX_PER_USER, 100, HISTORY_SIZE),
        server.tenants(),
        CLOCK);
  }

  @AfterAll
  static void stop() {
    runners.forEach(ScheduleRunner::close);
    operations.close();
    server.close();
  }

  private static UserIdentity identity(String user) {
    return new UserIdentity(user, user + "@TEST", Set.of(), "127.0.0.1");
  }

  private static Client client(String user) {
    return server.client(identity(user), driver);
  }

  private static String run(Client client, String sql) {
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  private static void await(BooleanSupplier condition) {
    assertThat(TestCluster.await(condition)).isTrue();
  }

  private static long lastEndedRun(String name) {
    return List.of("finished/", "failed/").stream()
        .flatMap(kind -> entries.childNames(kind + name).stream())
        .mapToLong(Long::parseLong)
        .max()
        .orElse(0);
  }

  /** Causes a run of a query, and waits for its end. */
  private static void awaitRun(String name, Runnable cause) {
    long before = lastEndedRun(name);
    cause.run();
    await(() -> lastEndedRun(name) > before && entries.childNames("active").isEmpty());
  }

  private static void execute(Client client, String name) {
    awaitRun(name, () -> run(client, "alter scheduled query " + name + " execute"));
  }

  private static String runs(Client client, String columns, String name) {
    return run(
        client,
        "select %s from information_schema.scheduled_executions where schedule_name = '%s' order by scheduled_execution_id"
            .formatted(columns, name));
  }

  private static String definition(Client client, String columns, String name) {
    return run(
        client,
        "select %s from information_schema.scheduled_queries where schedule_name = '%s'"
            .formatted(columns, name));
  }

  @Test
  void aTenantsAdministratorsSeeItsSchedulesWithoutTheirTexts() {
    Map<String, Set<String>> roles =
        Map.of(
            "sally", Set.of("sales_administrators", "sales_readers"),
            "seller", Set.of("sales_readers"),
            "henry", Set.of("hr_administrators", "hr_readers"),
            "both", Set.of("sales_readers", "hr_readers"));
    Tenants tenants = new Tenants(user -> roles.getOrDefault(user.user(), Set.of()));
    tenants.replace(
        List.of(TestServices.tenant("sales", "default"), TestServices.tenant("hr", "other")));
    VisibleSchedules visible =
        new VisibleSchedules(
            schedules(Duration.ofMinutes(10)),
            new MonitoringAccess(policies, Set.of("listed"), audit::add, tenants),
            user -> user,
            (viewer, id) ->
                Optional.of(QueryRecord.builder(id, "", 0).pool("hr").errorCode("CODE").build()));
    Function<String, List<ScheduleStatus>> seenBy =
        user ->
            visible.listFor(identity(user)).stream()
                .filter(each -> each.name().startsWith("of_"))
                .toList();
    for (String user : List.of("seller", "both", "outsider")) {
      run(
          client(user),
          "create scheduled query of_"
              + user
              + " every hour as select assert_true('hush' = current_user())");
    }
    assertThat(seenBy.apply("henry")).isEmpty();
    execute(client("seller"), "of_seller");
    execute(client("both"), "of_both");

    assertThat(seenBy.apply("sally")).extracting(ScheduleStatus::name).containsExactly("of_seller");
    assertThat(seenBy.apply("henry")).extracting(ScheduleStatus::name).containsExactly("of_both");
    assertThat(seenBy.apply("sally").toString())
        .contains("FAILED", "CODE")
        .doesNotContain("hush", "assertion");
    assertThat(seenBy.apply("listed")).hasSize(3).asString().doesNotContain("hush", "assertion");
    assertThat(seenBy.apply("seller")).hasSize(1).asString().contains("hush", "assertion");
    assertThat(seenBy.apply("operator")).hasSize(3).asString().contains("hush", "assertion");
    assertThat(seenBy.apply("outsider")).singleElement().matches(own -> own.nextRunMillis() > 0);
    assertThat(metastoreCallsOf(() -> seenBy.apply("outsider"))).isZero();
    run(client("outsider"), "alter scheduled query of_outsider cron '0 0 0 1 1 ? 2037'");
    assertThat(metastoreCallsOf(() -> seenBy.apply("outsider"))).isOne();
    assertThat(seenBy.apply("outsider").get(0).nextRunMillis()).isGreaterThan(2_100_000_000_000L);
    seenBy.apply("operator").forEach(each -> run(admin, "drop scheduled query " + each.name()));
  }

  private static long metastoreCallsOf(Supplier<?> work) {
    CostMeter meter = CostMeter.withoutBudget(IoCounters.NONE);
    var unused = meter.call(work::get);
    return meter.cost().metastoreCalls();
  }

  @Test
  void aLandingIsRecognizedByItsText() {
    assertThat(
            LandingTables.find(
                "-- c\nLAND\nFROM `K`.t BATCH SIZE 9 AS INSERT INTO TABLE u SELECT", "d"))
        .contains(new LandingTables("k.t", "d.u"));
    assertThat(LandingTables.find("select 'land from t as insert into u'", "d")).isEmpty();
  }

  @Test
  void eachRunHappensOnceAsTheOwnerInTheDatabaseAndWithTheSettingsOfItsDefinition() {
    Client author = client("ann");
    run(author, "use other");
    run(author, "set hive.local.time.zone=Asia/Tokyo");
    run(author, "set hivevar:password=s3cret");
    run(author, "set nyala.set.output=impala");
    run(
        author,
        "create scheduled query Logger every hour as insert into log select concat(current_user(),"
            + " ' ', from_unixtime(0, 'uuuu-MM-dd HH:mm:ss'))");
    for (int i = 0; i <= HISTORY_SIZE; i++) {
      execute(ann, "logger");
    }

    assertThat(run(admin, "select v, count(*) from other.log group by v"))
        .isEqualTo("[[ann 1970-01-01 09:00:00, 3]]");
    assertThat(
            runs(ann, "state, attempts, error_message, executor_query_id like 'nyala%'", "logger"))
        .isEqualTo("[[FINISHED, 1, null, true], [FINISHED, 1, null, true]]");
    assertThat(definition(ann, "*", "logger"))
        .contains("logger, true, nyala, 0 0 * * * ? *, ann, insert into log", "Asia/Tokyo")
        .doesNotContain("s3cret", "nyala.set.output");
    assertThat(audit)
        .anyMatch(entry ->
            entry.requester().principal().equals("schedule:logger")
                && entry.requester().user().equals("ann"))
        .anyMatch(entry ->
            entry
                .access()
                .equals(new AuditRecord.Access("create", "logger", "@schedule", List.of())));

    run(ann, "drop scheduled query logger");
    assertThat(definition(admin, "*", "logger")).isEqualTo("[]");
    assertThat(runs(admin, "*", "logger")).isEqualTo("[]");
  }

  @Test
  void policiesAreCheckedAtEachRunAndAFailedRunIsRetriedAsConfigured() {
    Client author = client("ann");
    run(author, "set nyala.schedule.retries=2");
    run(author, "set nyala.schedule.retry.delay=0");
    run(author, "create scheduled query reader every hour as select v from revoked");
    execute(ann, "reader");
    policies.revoke("ann", "default/revoked");
    execute(ann, "reader");

    assertThat(runs(ann, "state, attempts, error_message like '%Permission denied%'", "reader"))
        .isEqualTo("[[FINISHED, 1, null], [FAILED, 3, true]]");
  }

  @Test
  void runsAreListedWithCurrentGroupsAndAKilledRunIsNotRetried() {
    Client author = client(ADMIN);
    run(author, "set nyala.schedule.retries=5");
    run(author, "create scheduled query blocked every hour as insert into locked values ('x')");
    groups.put(ADMIN, Set.of("joined"));
    server.whileLocked(
        "locked",
        TableLock.EXCLUSIVE,
        () ->
            awaitRun(
                "blocked",
                () -> {
                  run(admin, "alter scheduled query blocked execute");
                  await(server::isWaiting);
                  Operation running = operations.unclosedOperations().get(0);
                  assertThat(running.session().identity().groups()).containsExactly("joined");
                  await(() -> !runs(admin, "executor_query_id", "blocked").contains("null"));
                  assertThat(runs(admin, "state, executor_query_id", "blocked"))
                      .isEqualTo("[[EXECUTING, " + running.queryId() + "]]");
                  assertThat(definition(admin, "active_execution_id > 0", "blocked"))
                      .isEqualTo("[[true]]");
                  operations.kill(running.queryId(), "somebody");
                }));

    assertThat(runs(admin, "state, attempts, error_message", "blocked"))
        .isEqualTo("[[FAILED, 1, Query was killed by somebody]]");
  }

  @Test
  void resultsLargerThanTheSpoolAreDiscardedAndLongTextsRun() {
    String text = "select explode(split(space(50000), ' '))";
    run(
        bob,
        "create scheduled query big every hour as " + text + " /* " + "x".repeat(5000) + " */");
    execute(bob, "big");

    assertThat(runs(bob, "state", "big")).isEqualTo("[[FINISHED]]");
    assertThat(definition(bob, "length(query) > 5000", "big")).isEqualTo("[[true]]");
  }

  @Test
  void usersSeeAndChangeOnlyTheirOwnQueries() {
    run(ann, "create scheduled query private every hour as select 'hidden'");
    execute(ann, "private");

    assertThat(definition(bob, "*", "private")).isEqualTo("[]");
    assertThat(runs(bob, "*", "private")).isEqualTo("[]");
    assertThat(
            run(
                bob,
                "select 1 from information_schema.scheduled_queries where assert_true(query not like '%hidden%') is not null"))
        .isEqualTo("[]");
    assertThat(definition(client("operator"), "`user`", "private")).isEqualTo("[[ann]]");
    for (String form :
        List.of(
            "drop scheduled query %s",
            "alter scheduled query %s execute",
            "alter scheduled query %s disable",
            "alter scheduled query %s every minute",
            "alter scheduled query %s executed as 'bob'",
            "alter scheduled query %s as select 2")) {
      assertThat(bob.ask(form.replace("%s", "private")).error())
          .startsWith("ACCESS_DENIED")
          .isEqualTo(bob.ask(form.replace("%s", "missing")).error().replace("missing", "private"));
    }
    for (String sql :
        List.of(
            "insert into information_schema.scheduled_queries select * from information_schema.scheduled_queries",
            "drop table information_schema.scheduled_queries",
            "alter table information_schema.scheduled_executions rename to x")) {
      assertThat(admin.ask(sql).error()).as(sql).startsWith("ACCESS_DENIED");
    }
  }

  @Test
  void onlyAdministratorsMakeAStatementRunAsAnotherUser() {
    String create =
        "create scheduled query lent every hour executed as 'bob' as select * from secret";
    assertThat(ann.ask(create).error()).startsWith("ACCESS_DENIED");
    assertThat(client("operator").ask(create).error()).startsWith("ACCESS_DENIED");
    assertThat(admin.ask(create.replace("bob", "o\\'x")).error()).contains("not a valid user name");
    run(admin, create);
    execute(bob, "lent");

    assertThat(runs(bob, "error_message", "lent")).contains("user [bob]");
    for (Client other : List.of(admin, client("operator"))) {
      assertThat(other.ask("alter scheduled query lent defined as select 1").error())
          .contains("runs as another user");
    }
    assertThat(bob.ask("alter scheduled query lent executed as 'admin'").error())
        .startsWith("ACCESS_DENIED");
    run(admin, "alter scheduled query lent executed as 'admin'");
    execute(admin, "lent");
    assertThat(runs(admin, "`user`, state", "lent"))
        .isEqualTo("[[bob, FAILED], [admin, FINISHED]]");
    assertThat(runs(bob, "state", "lent")).isEqualTo("[[FAILED]]");
  }

  @Test
  void whatWasWrittenDirectlyToTheMetastoreDoesNotRunUntilItsOwnerConfirmsIt() {
    String text = "insert into secret values ('direct')";
    run(bob, "create scheduled query changed every hour as select 1");
    awaitRun(
        "changed",
        () -> {
          server.metastore().schedules().writeDirectly("added", ADMIN, text);
          server.metastore().schedules().writeDirectly("changed", ADMIN, text);
        });

    assertThat(runs(bob, "state, error_message", "changed")).contains("FAILED", "was refused");
    assertThat(runs(admin, "state, error_message", "added")).contains("FAILED", "was refused");
    assertThat(run(admin, "select * from secret")).isEqualTo("[]");

    run(admin, "alter scheduled query added defined as select 1");
    execute(admin, "added");
    execute(bob, "changed");
    assertThat(runs(admin, "state", "added")).isEqualTo("[[FAILED], [FINISHED]]");
    assertThat(runs(bob, "state", "changed")).isEqualTo("[[FAILED], [FINISHED]]");
  }

  @Test
  void aRunWhoseCoordinatorDiedStopsBlockingItsQuery() {
    run(bob, "create scheduled query orphan every hour as select 1");
    long id = server.metastore().schedules().startRun("orphan");
    // The entry also is a fixture of the stored format.
    entries.put(
        "active/" + id,
        """
        format=1
        id=%d
        name=orphan
        user=bob
        coordinator=dead\\:10000
        state=EXECUTING
        query=nyala_1
        attempts=1
        started=1000
        updated=2000
        error=
        """
            .formatted(id));
    awaitWithImpatientRunner(() -> entries.childNames("active").isEmpty());
    execute(bob, "orphan");

    assertThat(runs(bob, "state, error_message like '%dead:10000%'", "orphan"))
        .isEqualTo("[[TIMED_OUT, true], [FINISHED, null]]");
  }

  @ParameterizedTest
  @CsvSource({
    "late_plain, '', false",
    "late_iceberg, stored by iceberg, false",
    "late_acid, stored as orc tblproperties ('transactional'='true'), false",
    "late_in_metastore, '', true"
  })
  void aRunThatWasDeclaredLostDoesNotCommit(String name, String format, boolean byMetastore) {
    run(admin, "create table " + name + " (v string) " + format);
    run(
        admin,
        "create scheduled query %s every hour as insert into %s values ('x')"
            .formatted(name, name));
    // No heartbeat is due during this test, as in a coordinator that has just resumed.
    Runnable declareLost =
        () -> {
          run(admin, "alter scheduled query " + name + " execute");
          await(server::isWaiting);
          await(() -> !runs(admin, "executor_query_id", name).contains("null"));
          String id = entries.childNames("active").get(0);
          if (byMetastore) {
            pausedSeconds.set(121);
            assertThat(
                    server
                        .storage()
                        .scheduledQueries("nyala")
                        .reportRunState(Long.parseLong(id), RunState.TIMED_OUT, "", ""))
                .isTrue();
          } else {
            entries.remove("active/" + id);
          }
        };
    awaitRun(name, () -> server.whileLocked(name, TableLock.EXCLUSIVE, declareLost));
    pausedSeconds.set(0);

    assertThat(runs(admin, "state, error_message", name))
        .contains("FAILED", byMetastore ? "the metastore has ended it" : "declared it lost");
    execute(admin, name);
    assertThat(run(admin, "select v from " + name)).isEqualTo("[[x]]");
    run(admin, "drop scheduled query " + name);
  }

  @Test
  void noRunStartsWhileALostRunCanStillCommit() {
    run(admin, "create table frozen (v string) stored by iceberg");
    run(
        admin,
        "create scheduled query frozen every hour as insert into frozen select 'x'"
            + " from (select count(*) n from frozen) c where n = 0");
    CompletableFuture<Void> isFrozen = new CompletableFuture<>();
    CompletableFuture<Void> resume = new CompletableFuture<>();
    server
        .metastore()
        .beforeCall(
            "alter_table_with_environment_context",
            () -> {
              if (isFrozen.complete(null)) {
                resume.join();
              }
            });
    try {
      run(admin, "alter scheduled query frozen execute");
      await(isFrozen::isDone);
      // This runner does not know the run, and sees no heartbeat.
      ScheduleRunner other =
          ScheduleRunner.start(schedules(Duration.ofMillis(200)), sessions, "three");
      other.stopTakingRuns();
      try {
        await(() -> entries.childNames("active").isEmpty());
      } finally {
        other.close();
      }
      execute(admin, "frozen");
      assertThat(runs(admin, "state, error_message", "frozen"))
          .containsSubsequence("TIMED_OUT", "FAILED", "may still complete", "frozen ENABLE");
    } finally {
      resume.complete(null);
    }
    await(() -> !entries.childNames("finished/frozen").isEmpty());
    execute(admin, "frozen");

    assertThat(entries.childNames("finished/frozen")).hasSize(2);
    assertThat(run(admin, "select v from frozen")).isEqualTo("[[x]]");
    run(admin, "drop scheduled query frozen");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartOrTheOwnerEndsTheWaitForALostCommit(boolean restarts) {
    run(bob, "create scheduled query held every hour as select 1");
    // The entry also is a fixture of the stored format.
    entries.put(
        "committing/1000000",
        """
        format=1
        id=1000000
        name=held
        user=bob
        coordinator=dead
        state=EXECUTING
        query=nyala_1
        attempts=1
        started=1000
        updated=2000
        error=
        """);
    assertThat(ann.ask("alter scheduled query held enable").error()).startsWith("ACCESS_DENIED");
    if (restarts) {
      unsettled.add("nyala_1");
      try (ScheduleRunner restarted =
          ScheduleRunner.start(schedules(Duration.ofSeconds(16)), sessions, "dead")) {
        restarted.stopTakingRuns();
        execute(bob, "held");
        unsettled.clear();
        await(() -> entries.childNames("committing").isEmpty());
      }
    } else {
      execute(bob, "held");
      run(bob, "alter scheduled query held enable");
    }
    execute(bob, "held");

    assertThat(runs(bob, "state, error_message like '%coordinator dead if%'", "held"))
        .isEqualTo("[[FAILED, true], [FINISHED, null]]");
    run(bob, "drop scheduled query held");
  }

  @Test
  void aRunThatNoCoordinatorKnowsStopsBlockingItsQuery() {
    run(bob, "create scheduled query stuck every hour as select 1");
    long unusedId = server.metastore().schedules().startRun("stuck");
    run(bob, "alter scheduled query stuck execute");
    awaitWithImpatientRunner(
        () -> lastEndedRun("stuck") > 0 && entries.childNames("active").isEmpty());

    assertThat(runs(bob, "`user`", "stuck")).isEqualTo("[[bob]]");
  }

  @Test
  void statementsThatCannotWorkAreRefusedWhenTheyAreDefined() {
    Client carl = client("carl");
    Map.of(
            "cron '* * * * *' as select 1", "is not valid",
            "cron '0 0 3 1 * ? 2020' as select 1", "matches no time",
            "cron '0 0 3 1 * ? 2040' as select 1", "matches no time",
            "every hour as select * from secret", "Permission denied",
            "every hour as set a=b", "about the session",
            "every hour as drop scheduled query x", "creates, changes or drops")
        .forEach((clauses, error) ->
            assertThat(carl.ask("create scheduled query bad " + clauses).error())
                .as(clauses)
                .contains(error));
    String create = "create scheduled query `a/b` every hour disabled as select 1";
    assertThat(carl.ask(create).error()).contains("name of the scheduled query is not valid");
    assertThat(
            server
                .client(identity("carl").asTokenLogin(), driver)
                .ask(create.replace("a/b", "c"))
                .error())
        .contains("delegation token");
    for (int i = 0; i < MAX_PER_USER; i++) {
      run(carl, create.replace("a/b", "c" + i));
    }
    assertThat(carl.ask(create.replace("a/b", "c")).error()).contains("limit of 12");
    run(admin, create.replace("a/b", "handed"));
    assertThat(admin.ask("alter scheduled query handed executed as 'carl'").error())
        .contains("limit of 12");
    run(admin, "drop scheduled query handed");
    assertThat(bob.ask(create.replace("a/b", "c0")).error()).contains("already exists");
    assertThat(carl.ask("alter scheduled query c0 execute").error()).contains("is disabled");
    assertThat(definition(carl, "enabled, next_execution", "c0")).isEqualTo("[[false, null]]");
  }

  @Test
  void aQueryThatHasHadItsLastRunCanBeListedChangedAndDropped() {
    run(bob, "create scheduled query once cron '0 0 0 1 1 ? 2037' as select 1");
    server.metastore().schedules().passLastRun("once");

    assertThat(definition(bob, "enabled, next_execution", "once")).isEqualTo("[[true, null]]");
    run(bob, "alter scheduled query once every hour");
    run(bob, "drop scheduled query once");
  }

  @Test
  void aMetastoreOfHive3GivesAClearError() {
    server.metastore().schedules().answerAsHive3(true);
    try {
      assertThat(bob.ask("create scheduled query old every hour as select 1").error())
          .contains("NOT_SUPPORTED", "need a metastore of Hive 4");
    } finally {
      server.metastore().schedules().answerAsHive3(false);
    }
    assertThat(definition(bob, "*", "old")).isEqualTo("[]");
  }

  @Test
  void aChangeKeepsADueRun() {
    runners.forEach(ScheduleRunner::close);
    try {
      run(admin, "create scheduled query kept every 1 hours as select 1");
      run(admin, "alter scheduled query kept execute");
      run(admin, "alter scheduled query kept defined as select 2");
    } finally {
      startRunners();
    }
    await(() -> lastEndedRun("kept") > 0);
    run(admin, "drop scheduled query kept");
  }
}
