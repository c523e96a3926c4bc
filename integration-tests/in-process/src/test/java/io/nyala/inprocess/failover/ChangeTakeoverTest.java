package io.nyala.inprocess.failover;

import static io.nyala.inprocess.failover.ObservedStatement.BEFORE_SECOND_GATE;
import static io.nyala.server.takeover.MovingClient.assertSuccess;
import static io.nyala.server.takeover.MovingClient.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.session.Session;
import io.nyala.server.takeover.MovingClient;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.storage.metastore.lock.TableLock;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.hive.service.rpc.thrift.TCancelOperationReq;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.TCloseSessionReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusReq;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusResp;
import org.apache.hive.service.rpc.thrift.THandleIdentifier;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationState;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.thrift.TException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement takes effect once, and its client gets the right answer, wherever it is stopped. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
final class ChangeTakeoverTest {
  private static final String ALTER = "alter_table_with_environment_context";
  private static final String INSERT = "insert into $t values (2), (3)";
  private static final Map<String, String> CREATE =
      Map.of(
          "plain", "create table $t as select 1 a",
          "acid", "create transactional table $t stored as orc as select 1 a",
          "iceberg", "create table $t stored by iceberg as select 1 a",
          "partitioned", "create table $t (a int) partitioned by (p int)");

  private static Path directory;
  private static FreezableCoordinators pair;
  private static int caseNumber;

  private MovingClient client;

  @BeforeAll
  static void start(@TempDir Path temporary, @TempDir Path policyDirectory) throws Exception {
    directory = temporary;
    pair = new FreezableCoordinators(directory, policyDirectory);
  }

  @AfterAll
  static void stop() throws Exception {
    pair.close();
  }

  @BeforeEach
  void openSession() throws Exception {
    caseNumber++;
    client = pair.openSession();
  }

  @AfterEach
  void leavesNothingBehind() throws Exception {
    pair.thaw(false);
    var unused = client.close();
    awaitThat(() -> {
      pair.first.housekeeping.cleanUpRecords();
      pair.second.housekeeping.cleanUpRecords();
      return pair.records.namesBelow("changes").isEmpty();
    });
    pair.assertNothingIsLeft();
  }

  /**
   * Skips a case unless its point is next to a commit, or the system property asks for all points.
   */
  private static void assumeSelected(String point) {
    assumeTrue(
        Boolean.getBoolean("nyala.test.all.steps")
            || !point.matches(
                "after lock|.*(staging|moves|metastore|applied|finished|take|commit_txn)"));
  }

  /** Gives each case a table of its own. */
  private static String sql(String text) {
    return text.replace("$t", "t" + caseNumber);
  }

  private static String run(String text) {
    return pair.run(sql(text));
  }

  private static String rows() {
    return run("select a from $t order by a");
  }

  private TExecuteStatementResp send(String text, String operationId) throws TException {
    TExecuteStatementReq request = new TExecuteStatementReq(client.session, sql(text));
    request.setRunAsync(true);
    request.putToConfOverlay(StatementRequest.OPERATION_ID_KEY, operationId);
    return client.thrift.ExecuteStatement(request);
  }

  private TOperationHandle begin(String text, String operationId) throws TException {
    TExecuteStatementResp response = send(text, operationId);
    assertSuccess(response.getStatus());
    return response.getOperationHandle();
  }

  /** Returns the row count of a statement, or its SQLSTATE and message. */
  private String answer(TOperationHandle operation) throws TException {
    while (true) {
      TGetOperationStatusResp status =
          client.thrift.GetOperationStatus(new TGetOperationStatusReq(operation));
      assertSuccess(status.getStatus());
      TOperationState state = status.getOperationState();
      if (state == TOperationState.FINISHED_STATE) {
        return status.getNumModifiedRows() + " rows";
      } else if (state == TOperationState.ERROR_STATE || state == TOperationState.CANCELED_STATE) {
        return status.getSqlState() + " " + status.getErrorMessage();
      }
    }
  }

  /** Starts a statement at the first coordinator, and returns when that one is frozen. */
  private TOperationHandle beginAndFreeze(String text, String point) throws Exception {
    CompletableFuture<Boolean> frozen = pair.freezeAt(point);
    TOperationHandle operation = begin(text, "id");
    FreezableCoordinators.await(frozen);
    pair.first.zooKeeper.expire();
    client.at(pair.second.endpoint);
    return operation;
  }

  /**
   * Freezes a statement, lets the second coordinator end it, and then lets the first one go on. The
   * cases alternate between a client that asks with the handle and one that repeats its request,
   * and between a coordinator that wakes up with ZooKeeper and one that wakes up without.
   */
  private void assertEndsOnce(String text, String point, int count, String check, String expected)
      throws Exception {
    TOperationHandle operation = beginAndFreeze(text, point);
    assertThat(answer(caseNumber % 2 == 0 ? operation : begin(text, "id")))
        .isEqualTo(count + " rows");
    assertThat(run(check)).as("after a crash").contains(sql(expected));
    pair.assertNothingIsLeft();
    if (caseNumber % 3 != 0) {
      pair.reconnectFirst();
    }
    pair.thaw(true);
    assertThat(run(check)).as("after a pause").contains(sql(expected));
  }

  @ParameterizedTest
  @CsvSource({
    "plain, after lock",
    "plain, storage.commit.before-staging",
    "plain, storage.commit.before-decision",
    "plain, storage.commit.after-decision",
    "plain, storage.commit.before-metastore",
    "plain, storage.commit.before-applied",
    "plain, storage.commit.before-finished",
    "acid, storage.commit.before-staging",
    "acid, storage.transaction.before-moves",
    "acid, storage.transaction.before-commit",
    "acid, before commit_txn",
    "acid, storage.transaction.after-commit",
    "iceberg, after lock",
    "iceberg, before " + ALTER,
    "iceberg, after " + ALTER
  })
  void anInsertAddsItsRowsOnce(String kind, String point) throws Exception {
    assumeSelected(point);
    run(CREATE.get(kind));
    assertEndsOnce(INSERT, point, 2, "select a from $t order by a", "[[1], [2], [3]]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "plain | insert overwrite table $t select a + 1 from $t | storage.commit.before-decision | [[2]]",
        "plain | insert overwrite table $t select a + 1 from $t | storage.commit.before-moves | [[2]]",
        "acid | update $t set a = a + 1 | storage.transaction.before-commit | [[2]]",
        "acid | delete from $t | after commit_txn | []",
        "acid | merge into $t using (select 5 b) s on a = b when not matched then insert values (b)"
            + " | after commit_txn | [[1], [5]]",
        "iceberg | update $t set a = a + 1 | before " + ALTER + " | [[2]]",
        "iceberg | update $t set a = a + 1 | after " + ALTER + " | [[2]]"
      })
  void rowsChangeOnce(String kind, String text, String point, String expected) throws Exception {
    assumeSelected(point);
    run(CREATE.get(kind));
    assertEndsOnce(text, point, 1, "select a from $t order by a", expected);
  }

  @ParameterizedTest
  @CsvSource({
    "plain, before create_table",
    "plain, after create_table",
    "plain, storage.commit.before-decision",
    "plain, storage.commit.after-decision",
    "acid, storage.transaction.before-commit",
    "acid, after commit_txn",
    "iceberg, before create_table",
    "iceberg, after create_table"
  })
  void aTableIsCreatedAndFilledOnce(String kind, String point) throws Exception {
    assumeSelected(point);
    assertEndsOnce(CREATE.get(kind), point, 1, "select a from $t", "[[1]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "storage.commit.take",
        "storage.commit.before-decision",
        "storage.commit.after-decision"
      })
  void aFileIsLoadedOnce(String point) throws Exception {
    assumeSelected(point);
    run(CREATE.get("plain"));
    Path file = Files.writeString(directory.resolve(sql("$t.txt")), "2\n");
    String load = "load data inpath '" + file + "' into table $t";
    assertEndsOnce(load, point, 0, "select a from $t order by a", "[[1], [2]]");
    assertThat(file).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "alter table $t add columns (b int) | " + ALTER + " | select b from $t | []",
        "alter table $t add if not exists columns (b int) | " + ALTER + " | select b from $t | []",
        "alter table $t add partition (p=1) uncached | add_partitions_req | show partitions $t | [[p=1]]",
        "alter table $t rename to $tx | " + ALTER + " | show tables like '$tx' | [[$tx]]",
        "alter table $t add partition (p=1) | add_partitions_req | show partitions $t | [[p=1]]",
        "create view $tv as select 7 | create_table | select * from $tv | [[7]]",
        "drop table $t | drop_table_with_environment_context | show tables like '$t' | []"
      })
  void aDefinitionChangesOnce(String text, String call, String ask, String rows) throws Exception {
    for (String moment : new String[] {"before ", "after "}) {
      run(CREATE.get("partitioned"));
      assertThat(answer(beginAndFreeze(text, moment + call))).as(moment).isEqualTo("0 rows");
      pair.thaw(false);
      assertThat(run(ask)).isEqualTo(sql(rows));
      assertSuccess(client.close());
      openSession();
    }
  }

  @Test
  void aPausedCoordinatorDoesNotDropATableThatWasCreatedAgain() throws Exception {
    run(CREATE.get("plain"));
    assertThat(answer(beginAndFreeze("drop table $t", "after lock"))).isEqualTo("0 rows");
    run(CREATE.get("plain"));
    pair.thaw(true);
    assertThat(rows()).isEqualTo("[[1]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {ObservedStatement.AFTER_GATE, ObservedStatement.AFTER_RUN})
  void aRoleIsCreatedAndDroppedOnce(String point) throws Exception {
    assertThat(answer(beginAndFreeze("create role $t", point))).isEqualTo("0 rows");
    pair.thaw(true);
    assertThat(run("show roles")).contains(sql("[$t]"));
    assertSuccess(client.close());
    client = pair.openSession();

    assertThat(answer(beginAndFreeze("drop role $t", point))).isEqualTo("0 rows");
    run("create role $t");
    pair.thaw(true);
    assertThat(run("show roles")).as("after the late DROP").contains(sql("[$t]"));
  }

  @Test
  void aTakeoverDoesNotReportAnExistingRoleAsCreated() throws Exception {
    run("create role $t");
    assertThat(answer(beginAndFreeze("create role $t", ObservedStatement.AFTER_GATE)))
        .contains("already exists");
  }

  @Test
  void aGrantOfAPausedCoordinatorDoesNotUndoARevoke() throws Exception {
    run("create role $t");
    assertThat(answer(beginAndFreeze("grant role $t to user bob", ObservedStatement.AFTER_GATE)))
        .isEqualTo("0 rows");
    assertThat(run("show principals $t")).contains("bob");
    run("revoke role $t from user bob");
    pair.thaw(true);
    assertThat(run("show principals $t")).doesNotContain("bob");
  }

  @Test
  void aCompleteGrantDoesNotRunAgainAfterARevoke() throws Exception {
    run("create role $t");
    TOperationHandle grant =
        beginAndFreeze("grant role $t to user bob", ObservedStatement.AFTER_RUN);
    run("revoke role $t from user bob");
    assertThat(answer(grant)).isEqualTo("0 rows");
    assertThat(run("show principals $t")).doesNotContain("bob");
  }

  @Test
  void aGrantOnSeveralColumnsIsCompletedAfterItsFirstRequest() throws Exception {
    run("create table $t (a int, b int)");
    String grant = "grant select (a, b) on $t to user bob";
    assertThat(answer(beginAndFreeze(grant, BEFORE_SECOND_GATE))).isEqualTo("0 rows");
    assertThat(run("show grant user bob on table $t")).contains(", a, ", ", b, ");
  }

  @Test
  void aMaskSurvivesATakeover() throws Exception {
    run("create table $t (a string)");
    String mask = "create mask on $t (a) to user bob using mask";
    assertThat(answer(beginAndFreeze(mask, ObservedStatement.AFTER_GATE))).isEqualTo("0 rows");
    assertThat(run("show masks on $t")).containsOnlyOnce("bob");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGrantThatMayHaveTakenEffectIsNotReportedAsFailed(boolean isCancelled) throws Exception {
    run("create table $t (a int, b int)");
    TOperationHandle grant =
        beginAndFreeze("grant select (a, b) on $t to user bob", BEFORE_SECOND_GATE);
    if (isCancelled) {
      assertSuccess(client.thrift.CancelOperation(new TCancelOperationReq(grant)).getStatus());
    } else {
      pair.second.server.atFaultPoint(ObservedStatement.AFTER_GATE, ChangeTakeoverTest::fail);
    }
    assertThat(answer(grant)).startsWith("40003").doesNotContain("did not take effect");
  }

  @Test
  void aStatementOfSeveralStepsHasAnUnknownOutcome() throws Exception {
    run("create table $t (a int)");
    assertThat(
            answer(
                beginAndFreeze("alter table $t clustered by (a) into 2 buckets", "after " + ALTER)))
        .startsWith("40003 It is not known whether the statement took effect");
  }

  @Test
  void aRepeatGetsTheSameAnswerAtBothCoordinators() throws Exception {
    run(CREATE.get("plain"));
    TOperationHandle operation = begin(INSERT, "one");
    assertThat(begin(INSERT, "one").getOperationId().getGuid())
        .isEqualTo(operation.getOperationId().getGuid());
    assertThat(answer(operation)).isEqualTo("2 rows");
    assertSuccess(client.thrift.CloseOperation(new TCloseOperationReq(operation)).getStatus());
    pair.first.housekeeping.cleanUpRecords();
    assertThat(answer(begin(INSERT, "one"))).as("after the close").isEqualTo("2 rows");
    client.at(pair.second.endpoint);
    assertThat(answer(begin(INSERT, "one"))).as("elsewhere").isEqualTo("2 rows");
    assertThat(answer(begin(INSERT, "two"))).isEqualTo("2 rows");
    assertThat(rows()).isEqualTo("[[1], [2], [2], [3], [3]]");
  }

  /** Hive's driver sends no id, but repeats the bytes of its call with their sequence number. */
  @Test
  void aRepeatOfHivesDriverRunsOnce() throws Exception {
    run(CREATE.get("plain"));
    TExecuteStatementReq request = new TExecuteStatementReq(client.session, sql(INSERT));
    request.setRunAsync(true);
    MovingClient repeater =
        new MovingClient(pair.second.endpoint, TestAccessControl.ADMIN, "127.0.0.1");
    // This call uses up the sequence number that OpenSession had.
    var unused =
        repeater.thrift.CloseSession(
            new TCloseSessionReq(
                new TSessionHandle(
                    new THandleIdentifier(ByteBuffer.allocate(16), ByteBuffer.allocate(16)))));
    CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.after-decision");
    assertSuccess(client.thrift.ExecuteStatement(request).getStatus());
    FreezableCoordinators.await(frozen);
    repeater.session = client.session;
    client = repeater;
    assertThat(answer(client.thrift.ExecuteStatement(request).getOperationHandle()))
        .isEqualTo("2 rows");
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
    assertThat(answer(client.thrift.ExecuteStatement(request).getOperationHandle()))
        .isEqualTo("2 rows");
    assertThat(rows()).as("a new call").isEqualTo("[[1], [2], [2], [3], [3]]");
  }

  /** Sends a statement as PyHive and impyla do: with the sequence number 0, and without an id. */
  private TExecuteStatementResp sendUnnumbered(String text) throws TException {
    TExecuteStatementReq request = new TExecuteStatementReq(client.session, sql(text));
    request.setRunAsync(true);
    return client.copyAtCall(0).thrift.ExecuteStatement(request);
  }

  @ParameterizedTest
  @ValueSource(strings = {"storage.commit.after-decision", ObservedStatement.AFTER_RUN, "ended"})
  void aCopyOfAnUnnumberedRequestIsRefusedAfterAMove(String point) throws Exception {
    run(CREATE.get("plain"));
    CompletableFuture<Boolean> frozen = pair.freezeAt(point);
    TOperationHandle first = sendUnnumbered(INSERT).getOperationHandle();
    if (point.equals("ended")) {
      assertThat(answer(first)).isEqualTo("2 rows");
    } else {
      FreezableCoordinators.await(frozen);
    }
    pair.first.zooKeeper.expire();
    client.at(pair.second.endpoint);

    TStatus refusal = sendUnnumbered(INSERT).getStatus();
    assertThat(refusal.getSqlState()).isEqualTo("40003");
    assertThat(refusal.getErrorMessage()).contains("may have taken effect");
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
    assertThat(answer(first)).isEqualTo("2 rows");
    assertThat(answer(sendUnnumbered(INSERT).getOperationHandle())).isEqualTo("2 rows");
    assertThat(rows()).as("sent again on purpose").isEqualTo("[[1], [2], [2], [3], [3]]");
  }

  @Test
  void aCopyOfAnUnnumberedRequestReplacesAnUnfinishedAttempt() throws Exception {
    run(CREATE.get("plain"));
    CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.before-decision");
    TOperationHandle first = sendUnnumbered(INSERT).getOperationHandle();
    FreezableCoordinators.await(frozen);
    pair.first.zooKeeper.expire();
    client.at(pair.second.endpoint);

    assertThat(answer(sendUnnumbered(INSERT).getOperationHandle())).isEqualTo("2 rows");
    pair.thaw(true);
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
    assertThat(answer(first)).startsWith("40000");
  }

  @Test
  void closingAnUnnumberedStatementAfterItsTakeoverDeletesItsRecord() throws Exception {
    run(CREATE.get("plain"));
    TOperationHandle insert = sendUnnumbered(INSERT).getOperationHandle();
    assertThat(answer(insert)).isEqualTo("2 rows");
    client.at(pair.second.endpoint);
    assertThat(answer(insert)).isEqualTo("2 rows");
    assertSuccess(client.thrift.CloseOperation(new TCloseOperationReq(insert)).getStatus());
    assertThat(pair.records.namesBelow("changes")).isEmpty();
  }

  @Test
  void anUnnumberedClientMayRunAClosedStatementAgainAfterAMove() throws Exception {
    run(CREATE.get("plain"));
    TOperationHandle first = sendUnnumbered(INSERT).getOperationHandle();
    assertThat(answer(first)).isEqualTo("2 rows");
    assertSuccess(client.thrift.CloseOperation(new TCloseOperationReq(first)).getStatus());
    client.at(pair.second.endpoint);

    assertThat(answer(sendUnnumbered(INSERT).getOperationHandle())).isEqualTo("2 rows");
    assertThat(answer(sendUnnumbered(INSERT).getOperationHandle())).isEqualTo("2 rows");
    assertThat(run("select count(*) from $t")).isEqualTo("[[7]]");
  }

  @Test
  void aLateCopyOfARequestDoesNotRunAfterItsRecordWasDeleted() throws Exception {
    run(CREATE.get("plain"));
    assertSuccess(client.close());
    client = pair.openSession(Map.of("use:database", "default"));
    TExecuteStatementReq request = new TExecuteStatementReq(client.session, sql(INSERT));
    request.setRunAsync(true);
    finishAndSendLaterChange(client.thrift.ExecuteStatement(request).getOperationHandle());
    assertThat(pair.records.namesBelow("changes")).hasSize(1);
    pair.first.zooKeeper.expire();

    TExecuteStatementResp late =
        client.copyAtCall(2).at(pair.second.endpoint).thrift.ExecuteStatement(request);
    client.at(pair.second.endpoint);
    if (late.isSetOperationHandle()) {
      var unused = answer(late.getOperationHandle());
    }
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
    assertThat(late.getStatus().getErrorMessage()).contains("was ignored");
  }

  @Test
  void aLateCopyAtTheFormerOwnerDoesNotRunWithoutAnOrderOfCalls() throws Exception {
    run(CREATE.get("plain"));
    client.at(pair.second.endpoint);
    finishAndSendLaterChange(begin(INSERT, "id"));
    client.at(pair.first.endpoint);
    assertThat(answer(begin(INSERT, "id"))).isEqualTo("2 rows");
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
  }

  @Test
  void aRefusedRequestDoesNotRunIfItsRecordCannotBeDeleted() throws Exception {
    assertSuccess(client.at(pair.second.endpoint).ping());
    assertSuccess(client.at(pair.first.endpoint).ping());
    run(CREATE.get("plain"));
    var unused = client.run("show databases"); // The first request after a move takes another path.
    Session session = pair.sessionAtFirst(client);
    // Call 2 was admitted, and then paused until call 100 had arrived.
    session.callOrder().advanceTo(100);
    client = client.copyAtCall(101);
    StatementRequest late = new StatementRequest(sql(INSERT), Map.of(), true, Duration.ZERO, 2, 2);
    pair.first.zooKeeper.cutAtNextDelete();

    // The second attempt cannot even create the record.
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> pair.first.endpoint.operations.start(session, late))
          .hasMessageContaining("was ignored");
    }
    assertThat(rows()).isEqualTo("[[1]]");
  }

  private void finishAndSendLaterChange(TOperationHandle insert) throws TException {
    assertThat(answer(insert)).isEqualTo("2 rows");
    assertSuccess(client.thrift.CloseOperation(new TCloseOperationReq(insert)).getStatus());
    assertThat(answer(begin("use default", "later"))).endsWith("rows");
    pair.first.housekeeping.cleanUpRecords();
    pair.second.housekeeping.cleanUpRecords();
  }

  @Test
  void aTakeoverThatLosesToACopyOfItsCallCanBeRepeated() throws Exception {
    run(CREATE.get("plain"));
    TOperationHandle operation = beginAndFreeze(INSERT, "storage.commit.before-decision");
    TGetOperationStatusReq poll = new TGetOperationStatusReq(operation);
    ByteBuffer guid = ByteBuffer.wrap(operation.getOperationId().getGuid());
    UUID id = new UUID(guid.getLong(0), guid.getLong(Long.BYTES));
    pair.second.server.atFaultPoint(
        "storage.commit.after-rollback",
        () ->
            assertThatCode(
                    () -> {
                      pair.thaw(true);
                      awaitThat(() -> pair.first.endpoint.operations.find(id).isEmpty());
                      MovingClient copy = client.copyAtCall(0).at(pair.first.endpoint);
                      awaitThat(() -> copy.thrift.GetOperationStatus(poll).isSetOperationState());
                    })
                .doesNotThrowAnyException());

    var refused = client.copyAtCall(0).thrift.GetOperationStatus(poll);

    assertThat(refused.getStatus().getSqlState()).isEqualTo("08S02");
    assertThat(refused.getStatus().getErrorMessage()).contains("at the same time");
    assertThat(answer(operation)).isEqualTo("2 rows");
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
  }

  @Test
  void aRunningInsertSurvivesAMoveThereAndBack() throws Exception {
    run(CREATE.get("plain"));
    CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.before-staging");
    TOperationHandle operation = begin(INSERT, "id");
    FreezableCoordinators.await(frozen);
    assertSuccess(client.at(pair.second.endpoint).ping());
    assertSuccess(client.at(pair.first.endpoint).ping());
    pair.thaw(true);
    assertThat(answer(operation)).isEqualTo("2 rows");
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
  }

  @Test
  void statementsOfNewSessionsAreForgottenDuringAnOutage() throws Exception {
    pair.first.zooKeeper.cut();
    for (int i = 0; i < 5; i++) {
      client.run("use default");
    }
    awaitThat(pair::opensUnsharedSession);
    for (int i = 0; i < 50; i++) {
      MovingClient other =
          MovingClient.open(pair.first.endpoint, TestAccessControl.ADMIN, Map.of());
      other.run("use default");
      assertSuccess(other.close());
    }
    assertThatThrownBy(pair.first.housekeeping::cleanUpRecords).hasMessageContaining("ZooKeeper");
    assertThat(pair.first.housekeeping)
        .extracting("changeRecords.trackedStatements", InstanceOfAssertFactories.MAP)
        .hasSizeLessThan(15);
  }

  @Test
  void anOutcomeIsStoredWhenZooKeeperAnswersAgain() throws Exception {
    run(CREATE.get("plain"));
    pair.first.zooKeeper.cut();
    TOperationHandle operation = begin(INSERT, "id");
    assertThat(answer(operation)).isEqualTo("2 rows");
    pair.reconnectFirst();
    pair.first.housekeeping.cleanUpRecords();
    client.at(pair.second.endpoint);
    assertThat(answer(operation)).isEqualTo("2 rows");
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
  }

  @Test
  void aStatementThatWasReportedAsFailedDoesNotRunAgain() throws Exception {
    run(CREATE.get("plain"));
    pair.first.server.atFaultPoint("storage.commit.before-decision", ChangeTakeoverTest::fail);
    TOperationHandle operation = begin(INSERT, "id");
    String error = answer(operation);
    assertThat(error).contains("injected");
    client.at(pair.second.endpoint);
    assertThat(answer(operation)).isEqualTo(error);
    assertThat(rows()).isEqualTo("[[1]]");
  }

  @Test
  void aFailureAfterTheCommitPointIsNoFailureOfTheStatement() throws Exception {
    run(CREATE.get("plain"));
    pair.first.server.atFaultPoint("storage.commit.before-metastore", ChangeTakeoverTest::fail);
    assertThat(answer(begin(INSERT, "id"))).isEqualTo("2 rows");
    assertThat(rows()).isEqualTo("[[1], [2], [3]]");
  }

  private static void fail() {
    throw new NyalaException(ErrorCode.STORAGE_ERROR, "injected");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"before-decision | 01000 | [[1]]", "after-decision | 2 rows | [[1], [2], [3]]"})
  void aCancelElsewhereTellsTheTruth(String point, String answer, String expected)
      throws Exception {
    run(CREATE.get("plain"));
    TOperationHandle operation = beginAndFreeze(INSERT, "storage.commit." + point);
    assertSuccess(client.thrift.CancelOperation(new TCancelOperationReq(operation)).getStatus());
    assertThat(answer(operation)).startsWith(answer);
    pair.thaw(true);
    assertThat(rows()).isEqualTo(expected);
  }

  @Test
  void aStatementDoesNotRunAgainWithOtherSettings() throws Exception {
    run(CREATE.get("plain"));
    TOperationHandle operation = beginAndFreeze(INSERT, "storage.commit.before-staging");
    var unused = client.run("set hivevar:x=1");
    assertThat(answer(operation)).startsWith("40000 The statement did not take effect");
    pair.thaw(true);
    assertThat(rows()).isEqualTo("[[1]]");
  }

  @Test
  void anotherUserCannotTakeAStatementOver() throws Exception {
    run(CREATE.get("plain"));
    CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.before-staging");
    TOperationHandle operation = begin(INSERT, "id");
    FreezableCoordinators.await(frozen);
    MovingClient other = new MovingClient(pair.second.endpoint, "bob", "127.0.0.1");
    assertThat(
            other.thrift.GetOperationStatus(new TGetOperationStatusReq(operation))
                .getStatus()
                .getErrorMessage())
        .contains("Invalid OperationHandle");
    pair.thaw(true);
    assertThat(answer(operation)).isEqualTo("2 rows");
  }

  @Test
  void withoutZooKeeperAStatementGoesOnButNeverRunsTwice() throws Exception {
    CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.before-staging");
    TOperationHandle operation = begin(CREATE.get("plain"), "id");
    FreezableCoordinators.await(frozen);
    pair.first.zooKeeper.cut();
    pair.thaw(true);
    client.at(pair.second.endpoint);
    assertThat(answer(operation)).startsWith("40003").contains("without ZooKeeper");
    assertSuccess(client.close());
    pair.second.housekeeping.cleanUpRecords();
    assertThat(rows()).isEqualTo("[[1]]");
  }

  /** Runs first, because background threads may still write for an earlier case. */
  @Test
  @Order(1)
  void aQueryCausesNoRecord() throws Exception {
    int writes = pair.records.writeCount();
    assertThat(client.run("select 1")).containsExactly("1");
    assertThat(pair.records.writeCount()).isEqualTo(writes);
  }

  /** The session of a binary connection of Hive's driver ends with its coordinator. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "plain | insert into $t values (2) | storage.commit.before-decision | [[1]]",
        "plain | insert into $t values (2) | storage.commit.after-decision | [[1], [2]]",
        "acid | update $t set a = 2 | storage.transaction.before-commit | [[1]]",
        "plain | create table $tx as select 2 a | storage.commit.before-decision | [[1]]"
      })
  void aSurvivorCleansUpWithoutAClient(String kind, String text, String point, String expected)
      throws Exception {
    run(CREATE.get(kind));
    CompletableFuture<Boolean> frozen = pair.freezeAt(point);
    Operation operation = beginWithoutClient(text);
    FreezableCoordinators.await(frozen);
    cleanUpAtSecond();
    assertThat(run("show locks")).as("while the owner is live").contains("ACQUIRED");
    pair.first.zooKeeper.expire();
    cleanUpAtSecond();
    pair.assertNothingIsLeft();
    assertThat(run("show tables like '$tx'")).isEqualTo("[]");
    assertThat(rows()).isEqualTo(expected);

    pair.thaw(true);
    awaitThat(() -> operation.state().isTerminal());
    assertThat(operation.failure().isEmpty()).as("success").isEqualTo(!expected.equals("[[1]]"));
    assertThat(rows()).isEqualTo(expected);
  }

  @Test
  void aCoordinatorThatHasOnlyLostZooKeeperCompletesItsCreateTableAs() throws Exception {
    CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.before-decision");
    Operation operation = beginWithoutClient("create table $t as select 2 a");
    FreezableCoordinators.await(frozen);
    pair.first.zooKeeper.expire();
    for (int round = 0; round < 10; round++) {
      pair.second.housekeeping.cleanUpRecords();
    }

    pair.thaw(true);
    awaitThat(() -> operation.state().isTerminal());
    assertThat(operation.failure()).isEmpty();
    assertThat(rows()).isEqualTo("[[2]]");
  }

  private static Operation beginWithoutClient(String text) {
    Session session =
        Session.withoutClient(
            new UserIdentity(TestAccessControl.ADMIN, "admin@TEST", Set.of(), "127.0.0.1"),
            "default",
            Clock.systemUTC());
    return pair.first.endpoint.operations.start(
        session, StatementRequest.of(sql(text), true, Duration.ZERO));
  }

  @ParameterizedTest
  @CsvSource({"plain, commit.before-decision", "acid, transaction.before-moves"})
  void aLateCleanupKeepsATableThatOthersHaveFilled(String kind, String point) throws Exception {
    var unused = beginAndFreeze(CREATE.get(kind), "storage." + point);
    pair.ignoreUnfilledMark(sql("$t"));
    run("insert into $t values (7)");
    assertSuccess(client.close());
    awaitThat(() -> {
      pair.second.housekeeping.cleanUpRecords();
      return pair.records.namesBelow("changes").isEmpty();
    });
    pair.thaw(true);
    assertThat(rows()).isEqualTo("[[7]]");
  }

  /** An older version never registers in ZooKeeper, and sends heartbeats only rarely. */
  @Test
  void aLockThatIsTakenAfterTheCleanupOfItsCoordinatorStays() {
    run(CREATE.get("plain"));
    cleanUpAtSecond();
    pair.first.zooKeeper.expire();
    cleanUpAtSecond();
    cleanUpAtSecond(); // a heartbeat of an earlier reader may have delayed the cleanup
    pair.first.server.whileLocked(
        sql("$t"),
        TableLock.EXCLUSIVE,
        () -> {
          cleanUpAtSecond();
          assertThat(run("show locks")).contains("ACQUIRED");
        });
  }

  private static void cleanUpAtSecond() {
    for (int round = 0; round < 5; round++) {
      pair.second.housekeeping.cleanUpStorage();
      pair.second.housekeeping.cleanUpRecords();
    }
  }
}
