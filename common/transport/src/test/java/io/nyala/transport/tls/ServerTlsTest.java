package io.nyala.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.transport.framed.MessageHandler;
import io.nyala.transport.framed.Peer;
import io.nyala.transport.framed.SaslFrameServer;
import io.nyala.transport.framed.SaslFrameServerOptions;
import io.nyala.transport.sasl.PlainAcceptor;
import io.nyala.transport.testing.TestCertificate;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocket;
import javax.security.sasl.SaslException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The frame server behind TLS, with passwords, over real sockets. */
final class ServerTlsTest {
  @TempDir private Path directory;
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);

  private static final class Echo implements MessageHandler {
    @Override
    public ByteBuffer handle(Peer peer, ByteBuffer message) {
      return ByteBuffer.wrap(
          (peer.mechanism() + " " + peer.principal()).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void onClosed(Peer peer) {}
  }

  private SaslFrameServer server(Path store) throws IOException {
    return server(store, SaslFrameServerOptions.defaults("127.0.0.1", 0));
  }

  private SaslFrameServer server(Path store, SaslFrameServerOptions options) throws IOException {
    InstantSource clock = now::get;
    ServerTls tls = new ServerTls(store, TestCertificate.passwordFile(directory).toString(), clock);
    PlainAcceptor passwords =
        new PlainAcceptor(
            (name, password) -> {
              if (!password.equals("right")) {
                throw new SaslException("wrong password");
              }
              return name;
            });
    return SaslFrameServer.start(options, List.of(passwords), Optional.of(tls), new Echo(), "tls");
  }

  private static SSLSocket connect(SaslFrameServer server, Path trust, String... protocols)
      throws Exception {
    SSLSocket socket =
        (SSLSocket)
            TestCertificate.trusting(trust)
                .getSocketFactory()
                .createSocket("127.0.0.1", server.address().getPort());
    socket.setSoTimeout(60_000);
    if (protocols.length > 0) {
      socket.setEnabledProtocols(protocols);
    }
    socket.startHandshake();
    return socket;
  }

  private static X509Certificate shown(SSLSocket socket) throws IOException {
    return (X509Certificate) socket.getSession().getPeerCertificates()[0];
  }

  private static String login(Socket socket, String message) throws IOException {
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    frame(out, 1, PlainAcceptor.MECHANISM);
    frame(out, 5, message);
    int status = in.readByte();
    String answer = new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    if (status != 5) {
      return status + " " + answer;
    }
    out.writeInt(1);
    out.writeByte('?');
    out.flush();
    return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
  }

  private static void frame(DataOutputStream out, int status, String payload) throws IOException {
    byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
    out.writeByte(status);
    out.writeInt(bytes.length);
    out.write(bytes);
    out.flush();
  }

  @Test
  void passwordsAreCheckedAndNobodyActsForAnother() throws Exception {
    Path store = TestCertificate.write(directory.resolve("a.p12"));
    try (SaslFrameServer server = server(store)) {
      try (SSLSocket socket = connect(server, store)) {
        assertThat(login(socket, "\0alice\0right")).isEqualTo("PLAIN alice");
      }
      for (String message :
          List.of("\0alice\0wrong", "\0alice\0", "\0\0right", "bob\0alice\0right", "alice", "")) {
        try (SSLSocket socket = connect(server, store)) {
          assertThat(login(socket, message)).isEqualTo("4 Error validating the login");
        }
      }
      try (SSLSocket socket = connect(server, store)) {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        frame(out, 1, "GSSAPI");
        assertThat(socket.getInputStream().read()).isEqualTo(4);
      }
    }
  }

  @Test
  void clearTextAndOldVersionsAreCutOff() throws Exception {
    Path store = TestCertificate.write(directory.resolve("a.p12"));
    try (SaslFrameServer server = server(store)) {
      try (Socket plain =
          new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
        plain.setSoTimeout(60_000);
        DataOutputStream out = new DataOutputStream(plain.getOutputStream());
        frame(out, 1, PlainAcceptor.MECHANISM);
        byte[] answer = plain.getInputStream().readAllBytes();
        assertThat(new String(answer, StandardCharsets.ISO_8859_1)).doesNotContain("PLAIN");
      }
      assertThatThrownBy(() -> connect(server, store, "TLSv1.1")).isInstanceOf(IOException.class);
      try (SSLSocket socket = connect(server, store, "TLSv1.2")) {
        assertThat(socket.getSession().getCipherSuite()).contains("_GCM_");
      }
    }
  }

  @Test
  void aClientThatNeverBeginsWithTlsIsCutOff() throws Exception {
    SaslFrameServerOptions options =
        new SaslFrameServerOptions(
            "127.0.0.1",
            0,
            64 << 10,
            64 << 20,
            Duration.ofMillis(100),
            Duration.ofHours(24),
            Duration.ofMinutes(5),
            10_000,
            200,
            4);
    try (SaslFrameServer server =
            server(TestCertificate.write(directory.resolve("a.p12")), options);
        Socket silent = new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
      silent.setSoTimeout(60_000);
      // The server may send TLS alerts before it closes the connection.
      assertThat(silent.getInputStream().readAllBytes()).hasSizeLessThan(100);
    }
  }

  @Test
  @Tag("ci")
  void aRenewedCertificateIsUsedAndABrokenOneIsNot() throws Exception {
    Path store = TestCertificate.write(directory.resolve("a.p12"));
    Path first = Files.copy(store, directory.resolve("first.p12"));
    try (SaslFrameServer server = server(store)) {
      X509Certificate old;
      try (SSLSocket socket = connect(server, first)) {
        old = shown(socket);
      }
      TestCertificate.write(store);
      Files.setLastModifiedTime(store, FileTime.from(Instant.now().plusSeconds(10)));
      Path second = Files.copy(store, directory.resolve("second.p12"));
      try (SSLSocket socket = connect(server, second)) {
        assertThat(shown(socket)).isNotEqualTo(old);
      }
      Files.writeString(store, "no key store");
      try (SSLSocket socket = connect(server, second)) {
        assertThat(shown(socket)).isNotEqualTo(old);
      }
      Files.copy(first, store, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
      now.set(now.get().plusSeconds(60));
      try (SSLSocket socket = connect(server, first)) {
        assertThat(shown(socket)).isEqualTo(old);
      }
    }
  }

  @Test
  void aStoreThatCannotServeIsRefusedAtTheStart() throws Exception {
    Path none = directory.resolve("none.p12");
    Path empty = Files.writeString(directory.resolve("empty.p12"), "");
    for (Path store : List.of(none, empty)) {
      assertThatThrownBy(() -> new ServerTls(store, "", Clock.systemUTC()))
          .isInstanceOfSatisfying(
              NyalaException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
          .hasMessageContaining("nyala.tls.keystore");
    }
  }
}
