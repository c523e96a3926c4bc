package io.nyala.transport.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.rpc.RpcChannel;
import io.nyala.spi.rpc.RpcClient;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.testing.KerberosRealm;
import io.nyala.transport.testing.TamperingProxy;
import io.nyala.transport.testing.TestCertificate;
import io.nyala.transport.tls.ServerTls;
import io.nyala.transport.tls.TlsConfigKeys;
import io.nyala.transport.tls.TrustedCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.security.auth.Subject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The internal port behind TLS, and who tries to come in otherwise. */
final class RpcTlsTest {
  private static final String EXECUTOR = "nyala-exec1/localhost";
  private static final String MARKER = "a marker that nobody on the wire may read";

  /** Longer than {@link #LIMIT_SECONDS}: a refusal must not wait for it. */
  private static final RpcOptions OPTIONS =
      new RpcOptions(
          8 << 20, Duration.ofSeconds(600), Duration.ofSeconds(60), Duration.ofSeconds(120), 2, 64);

  private static final int LIMIT_SECONDS = 120;

  private final Subject coordinator = KerberosRealm.shared().login("nyala/localhost");
  private final Subject executor = KerberosRealm.shared().login(EXECUTOR);
  private final Queue<String> refused = new ConcurrentLinkedQueue<>();

  @TempDir private Path directory;
  private Path store;
  private Path trust;

  @BeforeEach
  void makeCertificate() throws IOException, GeneralSecurityException {
    store = TestCertificate.write(directory.resolve("server.p12"));
    trust = TestCertificate.trust(store, directory.resolve("trust.pem"));
  }

  private ServerTls identity(Path keys) throws IOException {
    return new ServerTls(
        keys, TestCertificate.passwordFile(directory).toString(), InstantSource.system());
  }

  private TrustedCertificates trusted() {
    return TrustedCertificates.of(
        TlsConfigKeys.INTERNAL_TRUST_STORE, trust.toString(), InstantSource.system());
  }

  private Optional<RpcTls> tls() throws IOException {
    return Optional.of(new RpcTls(Optional.of(identity(store)), trusted()));
  }

  private NettyRpcServer server(Optional<RpcTls> tls, String host) throws IOException {
    return NettyRpcServer.start(
        new InetSocketAddress(host, 0),
        OPTIONS,
        tls,
        () -> executor,
        ServicePrincipal.parse(EXECUTOR),
        "nyala/localhost@NYALA.TEST"::equals,
        (address, reason) -> refused.add(address + " " + reason),
        (caller, method, request) -> CompletableFuture.completedFuture(request));
  }

  private static String echo(RpcClient client, RpcChannel channel, String text) throws Exception {
    return UTF_8
        .decode(
            client
                .call(channel, "echo", ByteBuffer.wrap(text.getBytes(UTF_8)))
                .get(LIMIT_SECONDS, TimeUnit.SECONDS))
        .toString();
  }

  /** What comes of a call to a port. */
  private NyalaException refusal(Optional<RpcTls> tls, Subject subject, String host, int port)
      throws Exception {
    try (NettyRpcClientFactory clients = new NettyRpcClientFactory(OPTIONS, tls, () -> subject);
        RpcClient client =
            clients.createClient(new RpcAddress(host, port, EXECUTOR + "@NYALA.TEST"))) {
      echo(client, RpcChannel.CONTROL, MARKER);
    } catch (ExecutionException e) {
      return (NyalaException) e.getCause();
    }
    throw new AssertionError("the call succeeded");
  }

  @Test
  @Tag("ci")
  void callsWorkAndTamperingEndsTheConnection() throws Exception {
    byte[] large = new byte[6 << 20];
    new Random(1).nextBytes(large);
    try (NettyRpcServer server = server(tls(), "127.0.0.1");
        TamperingProxy proxy = new TamperingProxy(server.address().getPort());
        NettyRpcClientFactory clients =
            new NettyRpcClientFactory(OPTIONS, tls(), () -> coordinator);
        RpcClient client =
            clients.createClient(
                new RpcAddress("localhost", proxy.port(), EXECUTOR + "@NYALA.TEST"))) {
      assertThat(echo(client, RpcChannel.CONTROL, MARKER)).isEqualTo(MARKER);
      assertThat(
              client
                  .call(RpcChannel.DATA, "echo", ByteBuffer.wrap(large))
                  .get(LIMIT_SECONDS, TimeUnit.SECONDS))
          .isEqualTo(ByteBuffer.wrap(large));
      assertThat(proxy.captured()).doesNotContain(MARKER);
      proxy.tamperWithNextBytes();
      assertThatThrownBy(() -> echo(client, RpcChannel.DATA, "changed on its way"))
          .cause()
          .isInstanceOfSatisfying(
              NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.EXECUTOR_LOST));
      assertThat(echo(client, RpcChannel.DATA, "again")).isEqualTo("again");
    }
  }

  @Test
  void aStrangerWithATicketIsRefused() throws Exception {
    Subject alice = KerberosRealm.shared().login("alice");
    try (NettyRpcServer server = server(tls(), "127.0.0.1")) {
      NyalaException error = refusal(tls(), alice, "127.0.0.1", server.address().getPort());
      assertThat(error.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
      assertThat(error).hasMessageContaining("alice@NYALA.TEST may not call");
      assertThat(refused).anyMatch(entry -> entry.startsWith("127.0.0.1 alice@NYALA.TEST"));
    }
  }

  /** Ends TLS with a certificate, begins it anew and hands on what comes, both ways. */
  private TamperingProxy relay(Path keys, int target) throws Exception {
    SSLContext towardsClient =
        RpcTls.createContext(identity(keys).keyManagers(), new RpcTls.AnyClientTrustManager());
    SSLServerSocket listener =
        (SSLServerSocket)
            towardsClient
                .getServerSocketFactory()
                .createServerSocket(0, 10, InetAddress.getLoopbackAddress());
    listener.setNeedClientAuth(true);
    SSLContext towardsServer =
        RpcTls.createContext(
            new KeyManager[] {new OneTimeCertificateKeyManager()}, trusted().trustManagers());
    return new TamperingProxy(
        listener, () -> towardsServer.getSocketFactory().createSocket("127.0.0.1", target));
  }

  @Test
  @Tag("ci")
  void nobodyGetsInBetweenWithACertificateThatIsTrusted() throws Exception {
    Path other = TestCertificate.write(directory.resolve("other.p12"));
    TestCertificate.trust(other, trust);
    try (NettyRpcServer server = server(tls(), "127.0.0.1")) {
      for (Path keys : new Path[] {other, store}) {
        refused.clear();
        try (TamperingProxy relay = relay(keys, server.address().getPort())) {
          NyalaException error = refusal(tls(), coordinator, "127.0.0.1", relay.port());
          assertThat(error.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
          assertThat(error).hasMessageContaining("possible man in the middle");
          assertThat(relay.captured()).contains("NYALA.TEST").doesNotContain(MARKER);
          assertThat(refused).anyMatch(entry -> entry.contains("possible man in the middle"));
        }
      }
    }
  }

  @Test
  @Tag("ci")
  void sidesThatDisagreeOnTlsSayWhatToChange() throws Exception {
    try (NettyRpcServer secure = server(tls(), "127.0.0.1");
        NettyRpcServer plain = server(Optional.empty(), "127.0.0.1")) {
      NyalaException withoutTls =
          refusal(Optional.empty(), coordinator, "127.0.0.1", secure.address().getPort());
      assertThat(withoutTls.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
      assertThat(withoutTls)
          .hasMessageContaining(
              "requires TLS, which the caller does not use: nyala.tls.listeners must");
      assertThat(refused).anyMatch(entry -> entry.contains("nyala.tls.listeners"));
      refused.clear();
      NyalaException withTls = refusal(tls(), coordinator, "127.0.0.1", plain.address().getPort());
      assertThat(withTls.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
      assertThat(withTls).hasMessageContaining("does not use TLS: nyala.tls.listeners must");
      assertThat(refused).anyMatch(entry -> entry.contains("nyala.tls.listeners"));
    }
  }

  @Test
  void aCertificateMustBeTrustedAndNameTheHost() throws Exception {
    try (NettyRpcServer server = server(tls(), "127.0.0.9")) {
      NyalaException misnamed =
          refusal(tls(), coordinator, "127.0.0.9", server.address().getPort());
      assertThat(misnamed.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
      assertThat(misnamed)
          .hasMessageContaining("127.0.0.9 found")
          .hasMessageContaining("truststore");
    }
    try (NettyRpcServer server = server(tls(), "127.0.0.1")) {
      Path other = TestCertificate.write(directory.resolve("other.p12"));
      trust = TestCertificate.trust(other, directory.resolve("others.pem"));
      NyalaException unknown = refusal(tls(), coordinator, "127.0.0.1", server.address().getPort());
      assertThat(unknown.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
      assertThat(unknown).hasMessageContaining("nyala.internal.tls.truststore");
    }
  }

  @Test
  @Tag("ci")
  void aRenewedCertificateNeedsNoRestartOfEitherSide() throws Exception {
    try (NettyRpcServer server = server(tls(), "127.0.0.1");
        NettyRpcClientFactory clients =
            new NettyRpcClientFactory(OPTIONS, tls(), () -> coordinator)) {
      RpcAddress address =
          new RpcAddress("127.0.0.1", server.address().getPort(), EXECUTOR + "@NYALA.TEST");
      try (RpcClient before = clients.createClient(address)) {
        assertThat(echo(before, RpcChannel.DATA, "old")).isEqualTo("old");
        TestCertificate.write(store);
        Files.setLastModifiedTime(store, FileTime.from(Instant.now().plusSeconds(10)));
        try (RpcClient untrusting = clients.createClient(address)) {
          assertThatThrownBy(() -> echo(untrusting, RpcChannel.DATA, "new"))
              .hasMessageContaining("nyala.internal.tls.truststore");
        }
        Files.delete(trust);
        TestCertificate.trust(store, trust);
        Files.setLastModifiedTime(trust, FileTime.from(Instant.now().plusSeconds(10)));
        try (RpcClient after = clients.createClient(address)) {
          assertThat(echo(after, RpcChannel.DATA, "new")).isEqualTo("new");
        }
        assertThat(echo(before, RpcChannel.DATA, "old")).isEqualTo("old");
      }
    }
  }

  @Test
  void onlyVersion13IsSpoken() throws Exception {
    SSLContext client = SSLContext.getInstance("TLS");
    client.init(
        new KeyManager[] {new OneTimeCertificateKeyManager()}, trusted().trustManagers(), null);
    try (NettyRpcServer server = server(tls(), "127.0.0.1")) {
      for (String version : new String[] {"TLSv1.2", "TLSv1.3"}) {
        try (SSLSocket socket =
            (SSLSocket)
                client.getSocketFactory().createSocket("127.0.0.1", server.address().getPort())) {
          socket.setSoTimeout(LIMIT_SECONDS * 1000);
          socket.setEnabledProtocols(new String[] {version});
          if (version.equals("TLSv1.3")) {
            socket.startHandshake();
            assertThat(socket.getSession().getProtocol()).isEqualTo(version);
          } else {
            assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
          }
        }
      }
    }
  }

  @Test
  @Tag("ci")
  void aPortNeedsACertificateAndCallersDoNot() {
    SiteConfiguration named =
        new SiteConfiguration(Map.of("nyala.tls.listeners", "thrift, internal"));
    assertThatThrownBy(() -> RpcTls.forServerAndClient(named))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
        .hasMessageContaining("nyala.tls.keystore must be set");
    assertThat(RpcTls.forClientOnly(named)).isPresent();
    SiteConfiguration defaults = new SiteConfiguration(Map.of());
    assertThat(RpcTls.forServerAndClient(defaults)).isEmpty();
    assertThat(RpcTls.forClientOnly(defaults)).isEmpty();
    for (Path file : new Path[] {store, directory}) {
      assertThatThrownBy(
              () ->
                  RpcTls.forClientOnly(
                      new SiteConfiguration(
                          Map.of(
                              "nyala.tls.listeners",
                              "internal",
                              "nyala.internal.tls.truststore",
                              file.toString()))))
          .isInstanceOf(NyalaException.class)
          .hasMessageContaining("nyala.internal.tls.truststore: " + file + " cannot be used");
    }
  }
}
