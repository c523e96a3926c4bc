package io.nyala.transport.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.rpc.InterruptedConnection;
import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.rpc.RpcChannel;
import io.nyala.spi.rpc.RpcClient;
import io.nyala.spi.rpc.RpcHandler;
import io.nyala.spi.security.TicketTimeErrors;
import io.nyala.transport.sasl.GssapiInitiator;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.testing.KerberosRealm;
import io.nyala.transport.testing.TamperingProxy;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NettyRpcTest {
  private static final KerberosRealm REALM = KerberosRealm.shared();
  private static final String EXECUTOR = "nyala-exec1/localhost";

  /**
   * Patient enough for handshakes on a busy machine, and without pings of their own accord: a test
   * counts what passes.
   */
  private static final RpcOptions OPTIONS = options(60, Duration.ofSeconds(60), 120);

  /** A second for a handshake. */
  private static final RpcOptions IMPATIENT = options(1, Duration.ofSeconds(60), 120);

  /** Longer than {@link #DEAD_AFTER_SECONDS}, so that only the pings keep the connection. */
  private static final int SILENCE_SECONDS = 8;

  private static final int DEAD_AFTER_SECONDS = 5;
  private static final RpcOptions PINGING = options(60, Duration.ofMillis(200), DEAD_AFTER_SECONDS);

  /** For a test to end rather than to hang. */
  private static final int LIMIT_SECONDS = 120;

  private static final ConcurrentMap<String, CompletableFuture<ByteBuffer>> HELD =
      new ConcurrentHashMap<>();

  private static final Queue<String> REFUSED = new ConcurrentLinkedQueue<>();

  private static Subject coordinator;
  private static Subject alice;
  private static Subject executor;
  private static NettyRpcServer server;
  private static NettyRpcClientFactory clients;

  private static RpcOptions options(
      int connectSeconds, Duration pingInterval, int deadAfterSeconds) {
    return new RpcOptions(
        8 << 20,
        Duration.ofSeconds(connectSeconds),
        pingInterval,
        Duration.ofSeconds(deadAfterSeconds),
        2,
        64);
  }

  /** The reply of a held call, whichever of the handler and the test asks for it first. */
  private static CompletableFuture<ByteBuffer> held(String name) {
    return HELD.computeIfAbsent(name, absent -> new CompletableFuture<>());
  }

  @BeforeAll
  static void start() throws IOException {
    HELD.clear();
    coordinator = REALM.login("nyala/localhost");
    alice = REALM.login("alice");
    executor = REALM.login(EXECUTOR);
    REALM.keytab("nyala-exec2/localhost");
    server = server(OPTIONS, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    clients = new NettyRpcClientFactory(OPTIONS, Optional.empty(), () -> coordinator);
  }

  private static NettyRpcServer server(RpcOptions options, InetSocketAddress bind)
      throws IOException {
    RpcHandler handler =
        (caller, method, request) ->
            switch (method) {
              case "echo" -> CompletableFuture.completedFuture(request);
              case "whoami" ->
                  CompletableFuture.completedFuture(
                      ByteBuffer.wrap(caller.principal().getBytes(UTF_8)));
              case "hold" -> held(UTF_8.decode(request).toString());
              case "block" ->
                  CompletableFuture.completedFuture(
                      held(UTF_8.decode(request).toString()).join().duplicate());
              case "known" ->
                  CompletableFuture.failedFuture(
                      new NyalaException(ErrorCode.MEMORY_LIMIT, "too much"));
              case "inView" ->
                  CompletableFuture.failedFuture(
                      new NyalaException(ErrorCode.SEMANTIC_ERROR, "secret")
                          .withOrigin("view d.grün"));
              case "huge" ->
                  CompletableFuture.completedFuture(ByteBuffer.allocate(OPTIONS.maxRecordBytes()));
              default -> throw new IllegalStateException("secret detail");
            };
    return NettyRpcServer.start(
        bind,
        options,
        Optional.empty(),
        () -> executor,
        ServicePrincipal.parse(EXECUTOR),
        "nyala/localhost@NYALA.TEST"::equals,
        (address, reason) -> REFUSED.add(address + " " + reason),
        handler);
  }

  @AfterAll
  static void stop() {
    clients.close();
    server.close();
  }

  private static RpcAddress address(int port) {
    return new RpcAddress("127.0.0.1", port, EXECUTOR + "@NYALA.TEST");
  }

  private static RpcClient client() {
    return clients.createClient(address(server.address().getPort()));
  }

  private static String call(RpcClient client, RpcChannel channel, String method, String request)
      throws Exception {
    return UTF_8
        .decode(
            client
                .call(channel, method, ByteBuffer.wrap(request.getBytes(UTF_8)))
                .get(LIMIT_SECONDS, TimeUnit.SECONDS))
        .toString();
  }

  private static NyalaException failure(Supplier<CompletableFuture<ByteBuffer>> call)
      throws Exception {
    try {
      call.get().get(LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      return (NyalaException) e.getCause();
    }
    throw new AssertionError("the call succeeded");
  }

  @Test
  void authenticatesBothSidesAndAnswers() throws Exception {
    try (RpcClient client = client()) {
      assertThat(call(client, RpcChannel.CONTROL, "whoami", ""))
          .isEqualTo("nyala/localhost@NYALA.TEST");
      assertThat(call(client, RpcChannel.DATA, "echo", "hello")).isEqualTo("hello");
    }
  }

  @Test
  @Tag("ci")
  void carriesLargePayloadsBothWays() throws Exception {
    byte[] large = new byte[6 << 20];
    new Random(1).nextBytes(large);
    try (RpcClient client = client()) {
      ByteBuffer reply =
          client
              .call(RpcChannel.DATA, "echo", ByteBuffer.wrap(large))
              .get(LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(reply).isEqualTo(ByteBuffer.wrap(large));
    }
  }

  @Test
  void callsThatWaitForAnEventDoNotBlockTheConnection() throws Exception {
    try (RpcClient client = client()) {
      List<CompletableFuture<ByteBuffer>> waiting = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        waiting.add(client.call(RpcChannel.DATA, "hold", UTF_8.encode("many")));
      }
      assertThat(call(client, RpcChannel.DATA, "echo", "overtakes")).isEqualTo("overtakes");
      held("many").complete(ByteBuffer.allocate(0));
      CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new))
          .get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Test
  @Tag("ci")
  void aConnectionThatIsNotReadIsNotTakenForDead() throws Exception {
    try (NettyRpcServer busy =
            server(PINGING, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        NettyRpcClientFactory pinging =
            new NettyRpcClientFactory(PINGING, Optional.empty(), () -> coordinator);
        RpcClient client = pinging.createClient(address(busy.address().getPort()))) {
      List<CompletableFuture<ByteBuffer>> calls = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        calls.add(client.call(RpcChannel.DATA, "block", UTF_8.encode("threads")));
      }
      var unused =
          held("threads")
              .completeOnTimeout(ByteBuffer.allocate(0), SILENCE_SECONDS, TimeUnit.SECONDS);
      CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
          .get(LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(call(client, RpcChannel.DATA, "echo", "again")).isEqualTo("again");
    }
  }

  @Test
  void repliesComeInAnyOrder() throws Exception {
    try (RpcClient client = client()) {
      CompletableFuture<ByteBuffer> held =
          client.call(RpcChannel.CONTROL, "hold", ByteBuffer.wrap("order".getBytes(UTF_8)));
      assertThat(call(client, RpcChannel.CONTROL, "echo", "overtakes")).isEqualTo("overtakes");
      assertThat(held).isNotDone();
      held("order").complete(ByteBuffer.wrap("late".getBytes(UTF_8)));
      assertThat(UTF_8.decode(held.get(LIMIT_SECONDS, TimeUnit.SECONDS)).toString())
          .isEqualTo("late");
    }
  }

  @Test
  @Tag("ci")
  void manyCallsBeyondTheServersLimitAllFinish() throws Exception {
    try (RpcClient client = client()) {
      List<CompletableFuture<ByteBuffer>> calls = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        calls.add(client.call(RpcChannel.DATA, "echo", ByteBuffer.allocate(i)));
      }
      for (int i = 0; i < calls.size(); i++) {
        assertThat(calls.get(i).get(LIMIT_SECONDS, TimeUnit.SECONDS).remaining()).isEqualTo(i);
      }
    }
  }

  @Test
  @Tag("ci")
  void outlivesALongSilenceOfTheHandler() throws Exception {
    InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (NettyRpcServer pinged = server(PINGING, bind);
        NettyRpcClientFactory pinging =
            new NettyRpcClientFactory(PINGING, Optional.empty(), () -> coordinator);
        RpcClient client = pinging.createClient(address(pinged.address().getPort()))) {
      CompletableFuture<ByteBuffer> held =
          client.call(RpcChannel.DATA, "hold", ByteBuffer.wrap("silence".getBytes(UTF_8)));
      CompletableFuture<Void> later =
          CompletableFuture.runAsync(
              () -> held("silence").complete(ByteBuffer.allocate(3)),
              CompletableFuture.delayedExecutor(SILENCE_SECONDS, TimeUnit.SECONDS));
      assertThat(held.get(LIMIT_SECONDS, TimeUnit.SECONDS).remaining()).isEqualTo(3);
      later.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** The coordinator redacts an error by its origin, also if a failed fetch of pages reports it. */
  @Test
  void carriesTheViewFromWhichAnErrorComes() throws Exception {
    try (RpcClient client = client()) {
      assertThat(failure(() -> client.call(RpcChannel.DATA, "inView", ByteBuffer.allocate(0))))
          .hasMessage("secret")
          .hasFieldOrPropertyWithValue("origin", "view d.grün");
      assertThat(failure(() -> client.call(RpcChannel.DATA, "known", ByteBuffer.allocate(0))))
          .hasFieldOrPropertyWithValue("origin", "");
    }
  }

  @Test
  void carriesKnownErrorsAndHidesOthers() throws Exception {
    try (RpcClient client = client()) {
      NyalaException known =
          failure(() -> client.call(RpcChannel.CONTROL, "known", ByteBuffer.allocate(0)));
      assertThat(known.code()).isEqualTo(ErrorCode.MEMORY_LIMIT);
      assertThat(known).hasMessage("too much");
      NyalaException unknown =
          failure(() -> client.call(RpcChannel.CONTROL, "nonsense", ByteBuffer.allocate(0)));
      assertThat(unknown.code()).isEqualTo(ErrorCode.INTERNAL_ERROR);
      assertThat(unknown).hasMessageNotContaining("secret");
      NyalaException huge =
          failure(() -> client.call(RpcChannel.CONTROL, "huge", ByteBuffer.allocate(0)));
      assertThat(huge).hasMessageContaining("too large");
      assertThat(huge.code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
      NyalaException request =
          failure(
              () ->
                  client.call(
                      RpcChannel.CONTROL, "echo", ByteBuffer.allocate(OPTIONS.maxRecordBytes())));
      assertThat(request).hasMessageContaining("too large");
      assertThat(request.code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
    }
  }

  @Test
  void refusesUsersThatAreNotDaemons() throws Exception {
    try (NettyRpcClientFactory users =
            new NettyRpcClientFactory(OPTIONS, Optional.empty(), () -> alice);
        RpcClient client = users.createClient(address(server.address().getPort()))) {
      NyalaException refused =
          failure(() -> client.call(RpcChannel.CONTROL, "whoami", ByteBuffer.allocate(0)));
      assertThat(refused.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
      assertThat(refused).hasMessageContaining("alice@NYALA.TEST may not call");
      assertThat(REFUSED)
          .anyMatch(entry -> entry.startsWith("127.0.0.1 alice@NYALA.TEST may not call"));
    }
  }

  /** The coordinator restarts a query only after this reason. */
  @Test
  void aRefusalBecauseOfTheClocksNamesItsReason() throws Exception {
    try (KerberosRealm.StrictClocks clocks = REALM.strictClocks();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
      byte[] token =
          new GssapiInitiator(() -> coordinator, QualityOfProtection.of("auth-conf"))
              .begin(ServicePrincipal.parse(EXECUTOR))
              .evaluate(new byte[0]);
      clocks.outlast();
      byte startStatus = 1;
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(5 + token.length)
                  .put(startStatus)
                  .putInt(token.length)
                  .put(token)
                  .array());

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .matches(TicketTimeErrors::isReportedIn);
    }
  }

  @Test
  void refusesAServerThatIsNotTheOneMeant() throws Exception {
    try (RpcClient client =
        clients.createClient(
            new RpcAddress("127.0.0.1", server.address().getPort(), "nyala-exec2/localhost"))) {
      NyalaException refused =
          failure(() -> client.call(RpcChannel.CONTROL, "whoami", ByteBuffer.allocate(0)));
      assertThat(refused.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
    }
  }

  @Test
  void failsCallsWhenTheServerDiesAndConnectsAgain() throws Exception {
    // connections to elsewhere take ports of 127.0.0.1 only: nobody gets this one in between
    InetAddress host = InetAddress.getByName("127.0.0.9");
    NettyRpcServer first = server(OPTIONS, new InetSocketAddress(host, 0));
    InetSocketAddress bound = first.address();
    try (RpcClient client =
        clients.createClient(
            new RpcAddress("127.0.0.9", bound.getPort(), EXECUTOR + "@NYALA.TEST"))) {
      CompletableFuture<ByteBuffer> held =
          client.call(RpcChannel.CONTROL, "hold", ByteBuffer.wrap("death".getBytes(UTF_8)));
      assertThat(call(client, RpcChannel.CONTROL, "echo", "x")).isEqualTo("x");
      first.close();
      assertThat(failure(() -> held))
          .hasFieldOrPropertyWithValue("code", ErrorCode.EXECUTOR_LOST)
          .matches(InterruptedConnection::isCauseOf);
      assertThat(failure(() -> client.call(RpcChannel.CONTROL, "echo", ByteBuffer.allocate(0))))
          .as("a refused connection")
          .hasFieldOrPropertyWithValue("code", ErrorCode.EXECUTOR_LOST)
          .matches(refusal -> !InterruptedConnection.isCauseOf(refusal));
      try (NettyRpcServer second = server(OPTIONS, bound)) {
        assertThat(second.address()).isEqualTo(bound);
        assertThat(call(client, RpcChannel.CONTROL, "echo", "again")).isEqualTo("again");
      }
    }
  }

  @Test
  void givesUpOnAServerThatNeverAnswers() throws Exception {
    try (java.net.ServerSocket silent = new java.net.ServerSocket(0);
        NettyRpcClientFactory impatient =
            new NettyRpcClientFactory(IMPATIENT, Optional.empty(), () -> coordinator);
        RpcClient client = impatient.createClient(address(silent.getLocalPort()))) {
      assertThat(failure(() -> client.call(RpcChannel.CONTROL, "echo", ByteBuffer.allocate(0))))
          .hasFieldOrPropertyWithValue("code", ErrorCode.EXECUTOR_LOST)
          .matches(InterruptedConnection::isCauseOf);
    }
  }

  @Test
  void aClosedClientRefuses() {
    RpcClient client = client();
    client.close();
    client.close();
    assertThatThrownBy(() -> client.call(RpcChannel.DATA, "echo", ByteBuffer.allocate(0)).join())
        .hasMessageContaining("closed");
  }

  @Test
  void payloadsAreEncryptedAndTamperingEndsTheConnection() throws Exception {
    try (TamperingProxy proxy = new TamperingProxy(server.address().getPort());
        RpcClient client = clients.createClient(address(proxy.port()))) {
      String marker = "a marker that nobody on the wire may read";
      assertThat(call(client, RpcChannel.DATA, "echo", marker)).isEqualTo(marker);
      assertThat(proxy.captured()).doesNotContain(marker);
      proxy.tamperWithNextBytes();
      assertThat(
              failure(() -> client.call(RpcChannel.DATA, "echo", ByteBuffer.wrap(new byte[1_000])))
                  .code())
          .isEqualTo(ErrorCode.EXECUTOR_LOST);
    }
    assertStillServes();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void survivesGarbageAndImpossibleLengths(long seed) throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
      socket.setSoTimeout(LIMIT_SECONDS * 1000);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      if (seed == 1) {
        out.writeByte(1);
        out.writeInt(1 << 30);
      } else {
        byte[] garbage = new byte[2_000];
        new Random(seed).nextBytes(garbage);
        if (seed == 2) {
          out.writeByte(1);
          out.writeInt(garbage.length);
        }
        out.write(garbage);
      }
      out.flush();
      expectEnd(socket);
    }
    assertStillServes();
  }

  @Test
  void cutsOffAHalfOpenHandshake() throws Exception {
    InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (NettyRpcServer impatient = server(IMPATIENT, bind);
        Socket socket =
            new Socket(InetAddress.getLoopbackAddress(), impatient.address().getPort())) {
      socket.setSoTimeout(LIMIT_SECONDS * 1000);
      expectEnd(socket);
    }
  }

  private static void expectEnd(Socket socket) throws IOException {
    try {
      while (socket.getInputStream().read() >= 0) {
        // an error frame may precede the end
      }
    } catch (SocketException e) {
      // a reset is an end too
    }
  }

  private static void assertStillServes() throws Exception {
    try (RpcClient client = client()) {
      assertThat(call(client, RpcChannel.CONTROL, "echo", "still here")).isEqualTo("still here");
    }
  }
}
