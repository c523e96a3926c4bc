package io.nyala.transport.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.rpc.RpcChannel;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.testing.KerberosRealm;
import io.nyala.transport.testing.LoopbackProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many daemons open their first connections at the same time. */
final class ColdClusterTest {
  private static final KerberosRealm REALM = KerberosRealm.shared();
  private static final int PEERS = Integer.getInteger("nyala.test.peers", 220);
  private static final int MESH_HOSTS = Integer.getInteger("nyala.test.mesh.hosts", 4);

  /** The shipped options if a size is given; otherwise patient enough for a busy machine. */
  private static final RpcOptions OPTIONS =
      System.getProperty("nyala.test.peers", System.getProperty("nyala.test.mesh.hosts")) != null
          ? RpcOptions.defaults()
          : new RpcOptions(
              1 << 20,
              Duration.ofSeconds(120),
              Duration.ofSeconds(60),
              Duration.ofSeconds(120),
              2,
              64);

  private final List<Runnable> closers = new ArrayList<>();
  private final List<String> refusals = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    closers.forEach(Runnable::run);
  }

  private RpcAddress startServer(String principal, Subject subject) throws IOException {
    NettyRpcServer server =
        NettyRpcServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            OPTIONS,
            Optional.empty(),
            () -> subject,
            ServicePrincipal.parse(principal),
            caller -> true,
            (address, reason) -> refusals.add(reason),
            (caller, method, request) -> CompletableFuture.completedFuture(request));
    closers.add(server::close);
    return new RpcAddress("127.0.0.1", server.address().getPort(), principal);
  }

  private NettyRpcClientFactory startClients(Supplier<Subject> subject) {
    NettyRpcClientFactory clients = new NettyRpcClientFactory(OPTIONS, Optional.empty(), subject);
    closers.add(0, clients::close);
    return clients;
  }

  private static CompletableFuture<ByteBuffer> connectAndCall(
      NettyRpcClientFactory clients, RpcAddress server) {
    return clients.createClient(server).call(RpcChannel.DATA, "echo", ByteBuffer.allocate(3));
  }

  private void assertAllAnswered(List<CompletableFuture<ByteBuffer>> calls) throws Exception {
    for (CompletableFuture<ByteBuffer> call : calls) {
      assertThat(call.get(10, TimeUnit.MINUTES).remaining()).isEqualTo(3);
    }
    assertThat(refusals).as("refused logins, such as replays").isEmpty();
  }

  @Test
  @Tag("ci")
  void hundredsOfPeersConnectToOneServerAtOnce() throws Exception {
    RpcAddress server = startServer("cold0/localhost", REALM.login("cold0/localhost"));
    List<NettyRpcClientFactory> hosts = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Subject subject = REALM.login("cold1/localhost");
      hosts.add(startClients(() -> subject));
    }
    List<CompletableFuture<ByteBuffer>> calls = new ArrayList<>();
    for (int i = 0; i < PEERS; i++) {
      calls.add(connectAndCall(hosts.get(i % hosts.size()), server));
    }
    assertAllAnswered(calls);
  }

  /** Each host has its own principal, so each connection needs a ticket from the KDC. */
  @Test
  void everyHostConnectsToEveryHostAtOnce() throws Exception {
    List<RpcAddress> servers = new ArrayList<>();
    List<NettyRpcClientFactory> hosts = new ArrayList<>();
    for (int i = 0; i < MESH_HOSTS; i++) {
      String principal = "cold" + i + "/localhost";
      Subject subject = REALM.login(principal);
      servers.add(startServer(principal, subject));
      hosts.add(startClients(() -> subject));
    }
    List<CompletableFuture<ByteBuffer>> calls = new ArrayList<>();
    servers.forEach(server -> hosts.forEach(host -> calls.add(connectAndCall(host, server))));
    assertAllAnswered(calls);
  }

  @Test
  void aClosedHandshakeStartsAgainAndAsksTheKdcBeforeItConnects() throws Exception {
    Subject subject = REALM.login("cold0/localhost");
    RpcAddress server = startServer("cold0/localhost", subject);
    AtomicInteger connections = new AtomicInteger();
    List<Integer> connectionsAtLogin = new CopyOnWriteArrayList<>();
    try (LoopbackProxy closesTwo =
        new LoopbackProxy(
            server.port(),
            () -> {
              boolean passes = connections.incrementAndGet() > 2;
              return (buffer, length, fromClient) -> passes;
            })) {
      NettyRpcClientFactory clients =
          startClients(
              () -> {
                connectionsAtLogin.add(connections.get());
                return subject;
              });
      assertAllAnswered(
          List.of(
              connectAndCall(
                  clients, new RpcAddress(server.host(), closesTwo.port(), server.principal()))));
    }
    assertThat(connectionsAtLogin).containsExactly(0, 1, 2);
  }

  @Test
  void threadsFollowTheProcessors() {
    assertThat(RpcThreads.forProcessors(1)).isEqualTo(new RpcThreads(2, 2, 4));
    assertThat(RpcThreads.forProcessors(64)).isEqualTo(new RpcThreads(32, 64, 32));
  }
}
