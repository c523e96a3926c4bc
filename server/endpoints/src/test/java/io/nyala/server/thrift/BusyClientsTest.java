package io.nyala.server.thrift;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.config.Pools;
import io.nyala.security.authentication.NegotiateScheme;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.thrift.http.ThriftHttpServer;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.session.CancellationToken;
import io.nyala.transport.framed.SaslFrameServer;
import io.nyala.transport.framed.SaslFrameServerOptions;
import io.nyala.transport.framed.WireClient;
import io.nyala.transport.sasl.GssapiAcceptor;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.security.auth.Subject;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionResp;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.transport.TIOStreamTransport;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.apache.thrift.transport.TTransportException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients that wait, stall or overload the server do not keep it from serving others. The ports
 * have a single worker thread, so that one call which holds its thread would block the test.
 */
final class BusyClientsTest {
  private static final ServicePrincipal SERVICE = ServicePrincipal.parse(TestEndpoint.SERVICE);
  private static final String LONG_TEXT = "x".repeat(12_000_000);
  private static final Map<String, Subject> LOGINS = new HashMap<>();

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final TestEndpoint endpoint;

  /** Runs a query twice, which overfills the result buffer, and once more after a pause. */
  private record Pausing(CompiledStatement query, CompletableFuture<Void> resumed)
      implements CompiledStatement {
    @Override
    public Optional<ResultSchema> schema() {
      return query.schema();
    }

    @Override
    public long run(ResultConsumer consumer, CancellationToken cancellation) {
      long unused = query.run(consumer, cancellation) + query.run(consumer, cancellation);
      resumed.join();
      return query.run(consumer, cancellation);
    }
  }

  BusyClientsTest() throws IOException {
    ScriptedExecutor scripted = new ScriptedExecutor();
    SqlCompiler compiler =
        (session, queryId, text, listener) ->
            text.equals("pause")
                ? new Pausing(
                    scripted.compile(session, queryId, "text " + LONG_TEXT, listener), resumed)
                : scripted.compile(
                    session, queryId, text.startsWith("kill") ? "insert" : text, listener);
    Pools pools = new Pools(Map.of(), Set.of("admin"));
    endpoint =
        closeLater(
            new TestEndpoint(
                compiler,
                new TestEndpoint.SmallCatalog(),
                new OperationLimits(16 << 20, 1 << 20, 6, 2, 100, Duration.ofDays(1), pools)));
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void stop() throws Exception {
    resumed.complete(null);
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private static Subject login(String name) {
    return LOGINS.computeIfAbsent(name, TestEndpoint.REALM::login);
  }

  private SaslFrameServer port(int maxConnections) throws IOException {
    Subject service = login(TestEndpoint.SERVICE);
    Duration patience = Duration.ofMinutes(3);
    return closeLater(
        SaslFrameServer.start(
            new SaslFrameServerOptions(
                "127.0.0.1",
                0,
                1 << 16,
                1 << 20,
                patience,
                patience,
                patience,
                maxConnections,
                1,
                1),
            List.of(
                new GssapiAcceptor(
                    () -> service, SERVICE, EnumSet.allOf(QualityOfProtection.class))),
            Optional.empty(),
            endpoint.calls,
            "busy"));
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline).as("the wait ends in time").isNegative();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
    }
  }

  /** A connection whose {@code send_} methods do not wait for the answer. */
  private final class Client {
    final WireClient wire;
    final TCLIService.Client thrift;
    final TOpenSessionResp opening;

    Client(SaslFrameServer port, String user) throws IOException, TException {
      wire = closeLater(new WireClient(port.address().getPort(), login(user)));
      wire.authenticate(QualityOfProtection.AUTHENTICATION, SERVICE);
      ByteArrayOutputStream request =
          new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
              wire.write(toByteArray());
              wire.out.flush();
              reset();
            }
          };
      TMemoryInputTransport reply = new TMemoryInputTransport();
      TBinaryProtocol in =
          new TBinaryProtocol(reply) {
            @Override
            public TMessage readMessageBegin() throws TException {
              try {
                reply.reset(wire.read());
              } catch (IOException e) {
                throw new TTransportException(e);
              }
              return super.readMessageBegin();
            }
          };
      thrift = new TCLIService.Client(in, new TBinaryProtocol(new TIOStreamTransport(request)));
      opening =
          thrift.OpenSession(new TOpenSessionReq(TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10));
    }

    TSessionHandle session() {
      return opening.getSessionHandle();
    }

    TExecuteStatementResp execute(String text, boolean async) throws TException {
      TExecuteStatementReq request = new TExecuteStatementReq(session(), text);
      request.setRunAsync(async);
      return thrift.ExecuteStatement(request);
    }

    TOperationHandle run(String text) throws TException {
      TExecuteStatementResp response = execute(text, false);
      assertThat(response.getStatus().getStatusCode()).isEqualTo(TStatusCode.SUCCESS_STATUS);
      return response.getOperationHandle();
    }

    String value(String text) throws TException {
      return thrift.FetchResults(fetch(run(text)))
          .getResults()
          .getColumns()
          .get(0)
          .getStringVal()
          .getValues()
          .get(0);
    }
  }

  private static TFetchResultsReq fetch(TOperationHandle handle) {
    return new TFetchResultsReq(handle, TFetchOrientation.FETCH_NEXT, 1_000_000);
  }

  @Test
  void callsThatWaitForTheirStatementsHoldNoThread() throws Exception {
    SaslFrameServer port = port(100);
    List<Client> waiting = new ArrayList<>();
    for (String text : List.of("slow", "slow", "select forever")) {
      Client client = new Client(port, "alice");
      client.thrift.send_ExecuteStatement(new TExecuteStatementReq(client.session(), text));
      waiting.add(client);
    }
    await(() -> endpoint.operations.unclosedOperations().size() == 3);
    var statements = endpoint.operations.unclosedOperations();
    assertThat(new Client(port, "alice").value("user")).isEqualTo("alice");
    statements.forEach(endpoint.operations::cancel);
    for (Client client : waiting) {
      assertThat(client.thrift.recv_ExecuteStatement().getStatus().getErrorMessage())
          .contains("cancelled");
    }
  }

  @Test
  @Tag("ci")
  void aFetchThatWaitsForRowsHoldsNoThread() throws Exception {
    SaslFrameServer port = port(100);
    Client reader = new Client(port, "alice");
    TFetchResultsReq next = fetch(reader.run("pause"));
    for (int page = 0; page < 2; page++) {
      assertThat(reader.thrift.FetchResults(next).getResults().getStartRowOffset()).isEqualTo(page);
    }
    reader.thrift.send_FetchResults(next);
    assertThat(new Client(port, "alice").value("user")).isEqualTo("alice");
    resumed.complete(null);
    assertThat(
            reader
                .thrift
                .recv_FetchResults()
                .getResults()
                .getColumns()
                .get(0)
                .getStringVal()
                .getValues())
        .hasSize(1);
  }

  @Test
  void anOverloadedServerRefusesAtOnceAndStillServesAdministratorsAndKill() throws Exception {
    SaslFrameServer port = port(100);
    Client alice = new Client(port, "alice");
    for (int i = 0; i < 8; i++) {
      assertThat(alice.execute("slow", true).isSetOperationHandle()).isTrue();
    }
    TExecuteStatementResp refused = alice.execute("broken", true);
    assertThat(refused.getStatus().getSqlState())
        .as("refused before its compilation")
        .isEqualTo("53300");
    assertThat(refused.getStatus().getErrorMessage()).contains("Try again later");
    assertThat(new Client(port, "admin").value("user")).isEqualTo("admin");
    assertThat(alice.run("kill query 'q'")).isNotNull();
    endpoint.operations.unclosedOperations().forEach(endpoint.operations::close);
    assertThat(alice.value("user")).isEqualTo("alice");
  }

  @Test
  void aFullPortExplainsItsRefusalAndLetsAdministratorsIn() throws Exception {
    SaslFrameServer port = port(1);
    Client first = new Client(port, "alice");
    Client refused = new Client(port, "alice");
    assertThat(refused.opening.getStatus().getSqlState()).isEqualTo("53300");
    assertThat(refused.opening.getStatus().getErrorMessage())
        .contains("nyala.thrift.connection.limit");
    assertThatThrownBy(refused.wire::read).isInstanceOf(IOException.class);
    assertThat(new Client(port, "admin").value("user")).isEqualTo("admin");
    first.wire.close();
    await(() -> endpoint.sessions.openSessions().size() == 1);
    assertThat(new Client(port, "alice").value("user")).isEqualTo("alice");
  }

  @Test
  void theFirstClientsOfTwoPortsAreNotTakenForEachOther() throws Exception {
    Client alice = new Client(port(10), "alice");
    Client admin = new Client(port(10), "admin");
    assertThat(alice.value("user")).isEqualTo("alice");
    assertThat(admin.value("user")).isEqualTo("admin");
  }

  @Test
  void halfARequestAndAnUnreadReplyAreCountedAndHoldNoThread() throws Exception {
    SaslFrameServer port = port(100);
    Client sender = new Client(port, "alice");
    sender.wire.out.writeInt(200_000);
    sender.wire.out.write(new byte[100_000]);
    sender.wire.out.flush();
    await(() -> port.bufferedTransferBytes() > 100_000);
    Client reader = new Client(port, "alice");
    reader.thrift.send_FetchResults(fetch(reader.run("pause")));
    await(() -> port.bufferedTransferBytes() > 10_000_000);
    assertThat(new Client(port, "alice").value("user")).isEqualTo("alice");
    sender.wire.close();
    reader.wire.close();
    await(() -> port.bufferedTransferBytes() == 0);
  }

  @Test
  void idleSessionsCostNoThread() throws Exception {
    SaslFrameServer port = port(100);
    for (int i = 0; i < 19; i++) {
      assertThat(new Client(port, "alice").session()).isNotNull();
    }
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().startsWith("busy-"))
        .hasSizeLessThanOrEqualTo(8);
  }

  @Test
  void httpRequestsWithHalfABodyHoldNoThread() throws Exception {
    KerberosLogin service = keytab("HTTP/localhost");
    KerberosLogin alice = keytab("alice");
    ThriftHttpServer server =
        closeLater(
            ThriftHttpServer.start(
                new SiteConfiguration(
                    Map.of("nyala.bind.host", "localhost", "nyala.thrift.http.port", "0")),
                new ThriftHttpServer.Limits(1 << 16, 1, 100),
                List.of(new NegotiateScheme(List.of(new SpnegoAcceptor(service)))),
                Optional.empty(),
                TestEndpoint.identities(),
                endpoint.calls,
                Optional.empty()));
    ByteArrayOutputStream call = new ByteArrayOutputStream();
    new TCLIService.Client(new TBinaryProtocol(new TIOStreamTransport(call)))
        .send_OpenSession(new TOpenSessionReq(TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10));
    byte[] body = call.toByteArray();
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      Socket socket = closeLater(new Socket("localhost", server.port()));
      socket.setSoTimeout(120_000);
      String head =
          "POST /cliservice HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-thrift\r\n"
              + ("Content-Length: " + body.length + "\r\nAuthorization: ")
              + (SpnegoToken.authorizationHeader(alice, "localhost") + "\r\n\r\n");
      socket.getOutputStream().write(head.getBytes(US_ASCII));
      socket.getOutputStream().write(body, 0, 5);
      sockets.add(0, socket);
    }
    for (Socket newestFirst : sockets) {
      newestFirst.getOutputStream().write(body, 5, body.length - 5);
      assertThat(new String(newestFirst.getInputStream().readNBytes(12), US_ASCII))
          .isEqualTo("HTTP/1.1 200");
    }
    assertThat(endpoint.sessions.openSessions()).hasSize(16);
  }

  private KerberosLogin keytab(String name) {
    return closeLater(
        KerberosLogin.logInAsInitiator(name + "@NYALA.TEST", TestEndpoint.REALM.keytab(name)));
  }
}
