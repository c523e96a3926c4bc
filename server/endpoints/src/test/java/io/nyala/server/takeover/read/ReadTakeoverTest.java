package io.nyala.server.takeover.read;

import static io.nyala.server.takeover.read.BalancedClient.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.server.session.Session;
import io.nyala.server.takeover.read.BalancedClient.Cookies;
import io.nyala.server.takeover.read.BalancedClient.Fault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.hive.service.rpc.thrift.TCancelOperationReq;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TGetColumnsReq;
import org.apache.hive.service.rpc.thrift.TGetQueryIdReq;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationState;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client over HTTP whose session moves between coordinators while it reads. */
@Timeout(300)
final class ReadTakeoverTest {
  /** The rows of a result of this size are stored. */
  private static final int SMALL = 30;

  /** A result of this size does not fit the spool, so its query runs while the client fetches. */
  private static final int LARGE = 40_000;

  private static final ShuffledRows QUERIES = new ShuffledRows();
  private static ReadingCoordinators coordinators;
  private BalancedClient client;

  @BeforeAll
  static void startCoordinators() throws Exception {
    coordinators = ReadingCoordinators.scripted(QUERIES);
  }

  @AfterAll
  static void stopCoordinators() {
    coordinators.close();
  }

  @BeforeEach
  void connect() throws Exception {
    client = new BalancedClient(coordinators, "alice");
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    coordinators.files.isFull = false;
    client.close();
    coordinators.files.awaitEmpty();
  }

  private static void assertAllRows(List<String> rows, int count) {
    assertThat(rows.stream().sorted().toList().equals(ShuffledRows.expected(count)))
        .as("each of %d rows comes once, but %d rows came", count, rows.size())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, SMALL, LARGE})
  @Tag("ci")
  void aFaultAtAnyCallIsInvisible(int count) throws Exception {
    int pageRows = count == LARGE ? 15_000 : 12;
    for (Fault fault : List.of(Fault.BEFORE_CALL, Fault.BEFORE_ANSWER)) {
      int position = 0;
      do {
        int faultyCall = position;
        client.setFaults(call -> call == faultyCall ? fault : Fault.NONE);
        assertAllRows(client.query("select " + count, pageRows), count);
      } while (++position < client.calls());
      assertThat(position).isGreaterThanOrEqualTo(6);
    }
  }

  @Test
  void twoOpenResultsSurviveRandomFaults() throws Exception {
    for (int seed = 0; seed < Integer.getInteger("nyala.test.seeds", 2); seed++) {
      Random random = new Random(seed);
      List<Fault> faults = List.of(Fault.BEFORE_CALL, Fault.BEFORE_ANSWER, Fault.LOST_ANSWER);
      client.setFaults(call -> random.nextInt(3) == 0 ? faults.get(random.nextInt(3)) : Fault.NONE);
      TOperationHandle large = client.execute("select " + LARGE);
      TOperationHandle small = client.execute("select " + SMALL);
      List<String> largeRows = new ArrayList<>();
      List<String> smallRows = new ArrayList<>();
      for (int page = 0; page < 4; page++) {
        largeRows.addAll(client.fetch(large, 1 + random.nextInt(9_000)));
        smallRows.addAll(client.fetch(small, 1 + random.nextInt(9)));
      }
      largeRows.addAll(client.fetchRest(large, 20_000));
      smallRows.addAll(client.fetchRest(small, 20));
      assertAllRows(largeRows, LARGE);
      assertAllRows(smallRows, SMALL);
    }
  }

  @Test
  void aResultOfOnePageWritesNothingAndIsNotRunAgainAfterItsPage() throws Exception {
    int files = coordinators.files.created.get();
    long writes = coordinators.pair.records.writeCount();
    TOperationHandle handle = client.execute("select 3");
    assertAllRows(client.fetch(handle, 10), 3);
    assertThat(coordinators.pair.records.writeCount()).isEqualTo(writes);
    assertThat(coordinators.files.created).hasValue(files);
    int compilations = QUERIES.compilations.get();
    client.move();
    assertThat(client.fetchRest(handle, 10)).isEmpty();
    assertThat(QUERIES.compilations).hasValue(compilations);
  }

  @Test
  void theFileIsEncryptedAndGoesWithTheOperation() throws Exception {
    TOperationHandle handle = client.execute("select " + SMALL);
    assertThat(client.fetch(handle, 5)).hasSize(5);
    assertThat(coordinators.files.contents.values())
        .singleElement()
        .satisfies(file -> assertThat(new String(file, ISO_8859_1)).doesNotContain("confidential"));
    coordinators.stores.get(0).deleteFilesOfEndedSessions(client.coordinator().takeover::hasRecord);
    assertThat(coordinators.files.contents).hasSize(1);
    client.move();
    check(client.thrift.CloseOperation(new TCloseOperationReq(handle)).getStatus());
    coordinators.files.awaitEmpty();
    assertThatThrownBy(() -> client.fetch(handle, 5)).hasMessageContaining("Invalid Operation");
  }

  @Test
  void theSweepRemovesTheFilesOfEndedSessions() {
    coordinators.files.contents.put("0123456789abcdef/1/1", new byte[1]);
    coordinators.stores.get(0).deleteFilesOfEndedSessions(client.coordinator().takeover::hasRecord);
    assertThat(coordinators.files.contents).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void withoutAnIntactFileTheErrorSaysWhy(boolean isFull) throws Exception {
    coordinators.files.isFull = isFull;
    TOperationHandle handle = client.execute("select " + SMALL);
    assertThat(client.fetch(handle, 10)).hasSize(10);
    coordinators.files.contents.values().forEach(file -> file[40] ^= 1);
    client.move();
    assertThatThrownBy(() -> client.fetch(handle, 10))
        .hasMessageContaining("50246", "had fetched 10 rows", "no record of them");
  }

  @ParameterizedTest
  @EnumSource(names = {"KEEPS_FIRST", "IGNORES"})
  void aClientWithoutCurrentCookiesGetsAnErrorInsteadOfRowsTwice(Cookies cookies) throws Exception {
    client.cookies = cookies;
    TOperationHandle handle = client.execute("select " + SMALL);
    assertThat(client.fetch(handle, 10)).doesNotContainAnyElementsOf(client.fetch(handle, 10));
    client.move();
    assertThatThrownBy(() -> client.fetch(handle, 10))
        .hasMessageContaining("has not said which rows", PositionCookie.NAME);
  }

  @Test
  void anOutdatedPositionIsNotReturnedUnderACurrentNumber() throws Exception {
    TOperationHandle handle = client.execute("select " + SMALL);
    client.cookies = Cookies.IGNORES;
    List<String> firstPage = client.fetch(handle, 10);
    client.cookies = Cookies.KEEPS_LATEST;
    client.thrift.GetQueryId(new TGetQueryIdReq(handle));
    assertThat(client.fetch(handle, 10)).hasSize(10).doesNotContainAnyElementsOf(firstPage);
  }

  @Test
  void idLogAndCancellationNeedNoSecondRun() throws Exception {
    TOperationHandle handle = client.execute("select " + SMALL);
    String queryId = client.thrift.GetQueryId(new TGetQueryIdReq(handle)).getQueryId();
    int compilations = QUERIES.compilations.get();
    client.move();
    assertThat(client.thrift.GetQueryId(new TGetQueryIdReq(handle)).getQueryId())
        .isEqualTo(queryId);
    TFetchResultsReq log = new TFetchResultsReq(handle, TFetchOrientation.FETCH_NEXT, 100);
    log.setFetchType((short) 1);
    check(client.thrift.FetchResults(log).getStatus());
    check(client.thrift.CancelOperation(new TCancelOperationReq(handle)).getStatus());
    assertThat(client.awaitEnd(handle).getOperationState())
        .isEqualTo(TOperationState.CANCELED_STATE);
    assertThatThrownBy(() -> client.fetch(handle, 1)).hasMessageContaining("cancelled");
    assertThat(QUERIES.compilations).hasValue(compilations);
  }

  @Test
  void theTimeoutAppliesAtTheNextCoordinator() throws Exception {
    TOperationHandle handle = client.start("select forever", 1);
    client.move();
    assertThat(client.awaitEnd(handle).getOperationState())
        .isEqualTo(TOperationState.TIMEDOUT_STATE);
  }

  @Test
  void aReadReturnsToACoordinatorThatStillHasItsSession() throws Exception {
    TOperationHandle handle = client.execute("select " + SMALL);
    Session session = client.coordinator().operations.find(guidOf(handle)).orElseThrow().session();
    List<String> rows = new ArrayList<>();
    session.operationStarted(); // like a running write, this keeps the session in memory
    try {
      for (int page = 0; page < 4; page++) {
        rows.addAll(client.fetch(handle, 5));
        client.move();
      }
      rows.addAll(client.fetchRest(handle, 5));
    } finally {
      session.operationEnded();
    }
    assertAllRows(rows, SMALL);
    assertThatThrownBy(() -> client.awaitEnd(handle)).hasMessageContaining("Invalid Operation");
  }

  private static UUID guidOf(TOperationHandle handle) {
    ByteBuffer guid = ByteBuffer.wrap(handle.getOperationId().getGuid());
    return new UUID(guid.getLong(), guid.getLong());
  }

  @Test
  void aClosedHandleDoesNotRunAgain() throws Exception {
    client.move();
    TOperationHandle own = client.execute("select 3");
    assertAllRows(client.fetchRest(own, 10), 3);
    assertThatThrownBy(() -> client.awaitEnd(own)).hasMessageContaining("Invalid OperationHandle");
    TOperationHandle moved = client.execute("select 3");
    client.move();
    assertAllRows(client.fetchRest(moved, 10), 3);
    assertThatThrownBy(() -> client.awaitEnd(moved)).hasMessageContaining("Invalid Operation");
  }

  @Test
  void neitherAnotherUserNorAChangedHandleGetsRows() throws Exception {
    TOperationHandle handle = client.execute("select " + SMALL);
    assertThat(client.fetch(handle, 10)).hasSize(10);
    try (BalancedClient bob = new BalancedClient(coordinators, "bob")) {
      bob.move();
      assertThatThrownBy(() -> bob.fetch(handle, 10)).hasMessageContaining("Invalid Operation");
    }
    client.move();
    TOperationHandle changed = handle.deepCopy();
    byte[] secret = changed.getOperationId().getSecret().clone();
    secret[secret.length - 20] ^= 1;
    changed.getOperationId().setSecret(secret);
    assertThatThrownBy(() -> client.fetch(changed, 10)).hasMessageContaining("Invalid Operation");
    assertThat(client.fetchRest(handle, 10)).hasSize(SMALL - 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 20_000})
  void aLongStatementIsTakenOver(int words) throws Exception {
    String comment =
        new Random(1).ints(words).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    TOperationHandle handle = client.start("select 3 -- " + comment, 0);
    assertThat(handle.getOperationId().getSecret()).hasSizeLessThan(4_000);
    client.move();
    assertAllRows(client.fetchRest(handle, 10), 3);
  }

  @Test
  void aMetadataCallContinues() throws Exception {
    TGetColumnsReq request = new TGetColumnsReq(client.session);
    request.setTableName("orders");
    List<String> expected =
        client.fetchRest(client.thrift.GetColumns(request).getOperationHandle(), 9);
    assertThat(expected).hasSizeGreaterThan(2);
    client.setFaults(call -> Fault.BEFORE_ANSWER);
    assertThat(client.fetchRest(client.thrift.GetColumns(request).getOperationHandle(), 2))
        .isEqualTo(expected);
  }
}
