package io.nyala.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.hive.service.rpc.thrift.TCancelOperationResp;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionResp;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TMemoryBuffer;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.apache.thrift.transport.TTransportFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The driver moves to another coordinator, and repeats only what that coordinator recognizes. */
@Timeout(120)
class DriverFailoverTest {
  private static final String TAKEOVER_KEY = "nyala.session.takeover";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<TExecuteStatementReq> executions = new CopyOnWriteArrayList<>();
  private final List<String> cookies = new CopyOnWriteArrayList<>();
  private final Queue<Integer> httpErrors = new ConcurrentLinkedQueue<>();

  /** What happens at the next call of a name. A result other than null is the answer. */
  private final Map<String, Supplier<Object>> events = new ConcurrentHashMap<>();

  private volatile boolean knowsTakeover = true;
  private FakeServer server;
  private HttpServer httpServer;
  private volatile String refusalReason = "";
  private FaultyRelay first;
  private FaultyRelay second;

  @BeforeEach
  void startServer() throws Exception {
    server = new FakeServer(new TTransportFactory());
    server.interceptor = this::intercept;
    httpServer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    httpServer.createContext("/cliservice", this::answerHttp);
    httpServer.setExecutor(threads);
    httpServer.start();
  }

  @AfterEach
  void stopServer() {
    first.close();
    second.close();
    httpServer.stop(0);
    server.close();
    threads.shutdownNow();
  }

  private Object intercept(String call, Object request) {
    if (request instanceof TExecuteStatementReq execution) {
      executions.add(execution);
    }
    Supplier<Object> event = events.remove(call);
    Object answer = event == null ? null : event.get();
    if (answer == null
        && request instanceof TOpenSessionReq open
        && open.getConfiguration().containsKey(TAKEOVER_KEY)) {
      if (!knowsTakeover) {
        return refusedSession("42000", "hive configuration " + TAKEOVER_KEY + " does not exists.");
      }
      TOpenSessionResp opened = (TOpenSessionResp) server.answer(call, request);
      opened.setConfiguration(Map.of(TAKEOVER_KEY, "true"));
      return opened;
    }
    return answer;
  }

  private static TOpenSessionResp refusedSession(String state, String message) {
    return new TOpenSessionResp(
        FakeServer.error(state, message), TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10);
  }

  private void answerHttp(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] request = exchange.getRequestBody().readAllBytes();
      cookies.add(String.valueOf(exchange.getRequestHeaders().getFirst("Cookie")));
      Integer error = httpErrors.poll();
      if (error != null) {
        exchange.getResponseHeaders().add("X-Nyala-Refusal", refusalReason);
        exchange.sendResponseHeaders(error, -1);
        return;
      }
      TMemoryBuffer reply = new TMemoryBuffer(1024);
      server.processor.process(
          new TBinaryProtocol(new TMemoryInputTransport(request)), new TBinaryProtocol(reply));
      exchange.getResponseHeaders().add("set-cookie", "route=c1; path=/");
      exchange.sendResponseHeaders(200, reply.length());
      exchange.getResponseBody().write(reply.getArray(), 0, reply.length());
    } catch (TException e) {
      throw new IOException(e);
    }
  }

  private String url(String transport) throws IOException {
    int port = transport.equals("http") ? httpServer.getAddress().getPort() : server.port();
    first = new FaultyRelay(port);
    second = new FaultyRelay(port);
    return "jdbc:nyala://%s,%s/;auth=none;hostOrder=listed;transport=%s"
        .formatted(first.address(), second.address(), transport);
  }

  private void onNext(String call, Runnable fault) {
    events.put(
        call,
        () -> {
          fault.run();
          return null;
        });
  }

  private List<String> operationIds() {
    return executions.stream()
        .map(each -> each.getConfOverlay().get("nyala.operation.id"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"binary", "http"})
  void repeatsAStatementWithTheSameHandleAndOperationId(String transport) throws Exception {
    try (Connection connection = DriverManager.getConnection(url(transport));
        Statement statement = connection.createStatement()) {
      onNext("ExecuteStatement", first::close);
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);
    }
    assertThat(executions).hasSize(3);
    assertThat(executions.get(1)).isEqualTo(executions.get(0));
    assertThat(operationIds().get(2)).isNotNull().isNotEqualTo(operationIds().get(0));
    assertThat(server.calls).containsOnlyOnce("OpenSession").endsWith("CloseSession");
  }

  @Test
  void aRefusedRepeatDoesNotSayThatTheStatementHasNotRun() throws Exception {
    try (Connection connection = DriverManager.getConnection(url("binary"));
        Statement statement = connection.createStatement()) {
      onNext(
          "ExecuteStatement",
          () -> {
            events.put(
                "ExecuteStatement",
                () -> new TExecuteStatementResp(FakeServer.error("53300", "Try again later.")));
            first.close();
          });
      assertThatThrownBy(() -> statement.executeUpdate("update 3"))
          .hasFieldOrPropertyWithValue("SQLState", "08S01")
          .hasMessageContaining("whether the call took effect");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"binary", "http"})
  void repeatsNothingIfTheServerHasNotPromisedToRecognizeIt(String transport) throws Exception {
    knowsTakeover = false;
    try (Connection connection = DriverManager.getConnection(url(transport));
        Statement statement = connection.createStatement()) {
      onNext("ExecuteStatement", first::close);
      assertThatThrownBy(() -> statement.executeUpdate("update 3"))
          .hasFieldOrPropertyWithValue("SQLState", "08S01");
      assertThat(connection.isValid(1)).isFalse();
    }
    assertThat(executions).singleElement().matches(request -> !request.isSetConfOverlay());
  }

  @ParameterizedTest
  @ValueSource(strings = {"binary", "http"})
  @Tag("ci")
  void leavesACoordinatorThatFallsSilentInTheMiddleOfAReply(String transport) throws Exception {
    try (Connection connection =
            DriverManager.getConnection(url(transport) + ";livenessTimeout=1");
        Statement statement = connection.createStatement()) {
      onNext("GetOperationStatus", first::pauseInNextReply);
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);
    }
    assertThat(server.calls).filteredOn("GetOperationStatus"::equals).hasSize(2);
  }

  @Test
  @Tag("ci")
  void waitsForAHealthyCoordinatorLongerThanTheLivenessTimeout() throws Exception {
    try (Connection connection = DriverManager.getConnection(url("binary") + ";livenessTimeout=1");
        Statement statement = connection.createStatement()) {
      // One probe precedes the login. The third probe of the call comes after three seconds.
      onNext("ExecuteStatement", () -> first.probes.acquireUninterruptibly(4));
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);
    }
    assertThat(executions).hasSize(1);
    assertThat(second.probes.availablePermits()).isZero();
  }

  @Test
  void skipsPausedAndDrainingCoordinators() throws Exception {
    String url = url("binary") + ";livenessTimeout=1";
    first.pause();
    events.put("OpenSession", () -> refusedSession("08S02", "draining"));
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      first.close();
      events.put(
          "ExecuteStatement",
          () -> new TExecuteStatementResp(FakeServer.error("08S02", "draining")));
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);
    }
    assertThat(server.statements).containsExactly("update 3");
    assertThat(operationIds()).hasSize(2).containsOnly(operationIds().get(0));
  }

  @Test
  void waitsOutABalancersErrorsAndReturnsItsCookie() throws Exception {
    String url = url("http").replace("," + second.address(), "") + ";failover=true";
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      httpErrors.addAll(List.of(502, 503, 504));
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);
      assertThat(cookies).last().isEqualTo("route=c1");
      httpErrors.add(413);
      assertThatThrownBy(() -> statement.executeUpdate("update 4")).hasMessageContaining("413");
    }
    assertThat(server.statements).containsExactly("update 3");
  }

  @Test
  void overHttpALoginIsRepeatedAfterClockSkewButNotAfterAnExpiredTicket() throws Exception {
    refusalReason = "the clocks of client and server differ too much (clock skew)";
    httpErrors.addAll(List.of(401, 401, 401));
    try (Connection connection = DriverManager.getConnection(url("http"));
        Statement statement = connection.createStatement()) {
      httpErrors.addAll(List.of(401, 401, 401));
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);

      refusalReason = "the ticket has expired; run kinit";
      httpErrors.add(401);
      assertThatThrownBy(() -> statement.executeUpdate("update 4")).hasMessageContaining("kinit");
    }
    assertThat(server.statements).containsExactly("update 3");
  }

  @Test
  void givesUpAfterTheFailoverTimeoutAndNamesEachCoordinator() throws Exception {
    try (Connection connection = DriverManager.getConnection(url("binary") + ";failoverTimeout=1");
        Statement statement = connection.createStatement()) {
      second.close();
      onNext("ExecuteStatement", first::close);
      assertThatThrownBy(() -> statement.executeUpdate("update 3"))
          .hasFieldOrPropertyWithValue("SQLState", "08S01")
          .hasMessageContainingAll(first.address(), second.address(), "whether it took effect");
      assertThat(connection.isValid(1)).isFalse();
    }
  }

  @Test
  void saysThatTheOutcomeIsUnknownIfNoCoordinatorKnowsTheSession() throws Exception {
    try (Connection connection =
            DriverManager.getConnection(url("binary") + ";failoverTimeout=999");
        Statement statement = connection.createStatement()) {
      TStatus unknown = FakeServer.error("HY000", "Invalid SessionHandle");
      unknown.setStatusCode(TStatusCode.INVALID_HANDLE_STATUS);
      onNext(
          "ExecuteStatement",
          () -> {
            events.put("ExecuteStatement", () -> new TExecuteStatementResp(unknown));
            first.close();
          });
      assertThatThrownBy(() -> statement.executeUpdate("update 3"))
          .hasMessageContainingAll("Invalid SessionHandle", "whether it took effect");
    }
  }

  @Test
  void neverSkipsRowsAfterALostFetch() throws Exception {
    try (Connection connection = DriverManager.getConnection(url("binary") + ";fetchSize=1");
        Statement statement = connection.createStatement()) {
      ResultSet rows = statement.executeQuery("rows 5");
      assertThat(rows.next()).isTrue();
      onNext("FetchResults", first::close);
      assertThatThrownBy(rows::next).hasFieldOrPropertyWithValue("SQLState", "08S01");
      assertThatThrownBy(rows::next).hasFieldOrPropertyWithValue("SQLState", "08S01");
      assertThat(connection.isValid(10)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"binary", "http"})
  void sendsACancelAgainThatTheFailedCoordinatorHasForgotten(String transport) throws Exception {
    try (Connection connection = DriverManager.getConnection(url(transport));
        Statement statement = connection.createStatement()) {
      CountDownLatch isRunning = new CountDownLatch(1);
      onNext("GetOperationStatus", isRunning::countDown);
      Future<Boolean> execution = threads.submit(() -> statement.execute("slow"));
      isRunning.await();
      // The first coordinator confirms the cancel without effect, and then dies.
      events.put(
          "CancelOperation",
          () -> {
            onNext("CancelOperation", first::close);
            return new TCancelOperationResp(new TStatus(TStatusCode.SUCCESS_STATUS));
          });
      statement.cancel();
      assertThatThrownBy(execution::get).cause().hasFieldOrPropertyWithValue("SQLState", "01000");
    }
    assertThat(server.open).isEmpty();
    assertThat(server.calls).filteredOn("CancelOperation"::equals).hasSizeGreaterThan(2);
  }

  @Test
  void reportsAnUnknownHandleAsItIsOnceTheSessionHasMoved() throws Exception {
    try (Connection connection = DriverManager.getConnection(url("binary"));
        Statement statement = connection.createStatement()) {
      first.close();
      assertThat(statement.executeUpdate("update 3")).isEqualTo(3);
      TStatus unknown = FakeServer.error("HY000", "Invalid SessionHandle");
      unknown.setStatusCode(TStatusCode.INVALID_HANDLE_STATUS);
      events.put("ExecuteStatement", () -> new TExecuteStatementResp(unknown));
      assertThatThrownBy(() -> statement.executeUpdate("update 4"))
          .hasMessage("Invalid SessionHandle");
    }
  }

  @Test
  void cancelEndsTheWaitForACoordinator() throws Exception {
    try (Connection connection =
            DriverManager.getConnection(url("binary") + ";failoverTimeout=9999");
        Statement statement = connection.createStatement()) {
      CountDownLatch isLost = new CountDownLatch(1);
      second.close();
      onNext(
          "GetOperationStatus",
          () -> {
            first.close();
            isLost.countDown();
          });
      Future<Boolean> execution = threads.submit(() -> statement.execute("slow"));
      isLost.await();
      cancelQuietly(statement);
      assertThatThrownBy(execution::get).hasMessageContaining("no coordinator took the session");
    }
  }

  /** The cancel itself may report that no coordinator answers. */
  private static void cancelQuietly(Statement statement) {
    try {
      statement.cancel();
    } catch (SQLException e) {
      assertThat(e.getSQLState()).isEqualTo("08S01");
    }
  }

  @Test
  void refusesInvalidListsAndChecksEachHostForClearText() throws Exception {
    String url = url("binary");
    for (String wrong :
        List.of(
            url.replace(",", ",,"),
            url + ";failover=yes",
            url + ";hostOrder=sorted",
            url + ";serviceDiscoveryMode=zooKeeperHA",
            url + ";livenessTimeout=-1",
            url.replace(first.address(), "alice:secret@localhost"))) {
      assertThatThrownBy(() -> DriverManager.getConnection(wrong))
          .hasFieldOrPropertyWithValue("SQLState", "08001")
          .hasMessageNotContaining("secret");
    }
    // Only the list of servers is built, so nothing connects to the address for documentation.
    ConnectionUrl mixed =
        ConnectionUrl.parse(
            "jdbc:nyala://localhost,192.0.2.1/;auth=password;user=a;password=b", null);
    assertThatThrownBy(mixed::servers).hasMessageContaining("requires ssl=true");
    assertThat(server.calls).isEmpty();
  }
}
