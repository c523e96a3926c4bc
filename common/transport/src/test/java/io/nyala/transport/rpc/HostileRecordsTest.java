package io.nyala.transport.rpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.rpc.RpcChannel;
import io.nyala.transport.sasl.GssapiInitiator;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.SaslSession;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.testing.Damage;
import io.nyala.transport.testing.Holdings;
import io.nyala.transport.testing.KerberosRealm;
import io.nyala.transport.testing.TestCertificate;
import io.nyala.transport.tls.ServerTls;
import io.nyala.transport.tls.TlsConfigKeys;
import io.nyala.transport.tls.TrustedCertificates;
import io.nyala.transport.wire.SaslFrame;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.security.auth.Subject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The internal port under attack, from outside and by a daemon that has been taken over: each
 * record is answered or ends the connection, and nothing stays. {@code
 * -Dnyala.hostile.records=1000000} sends more, {@code -Dnyala.hostile.seed=N} begins elsewhere.
 */
@Tag("ci")
final class HostileRecordsTest {
  private static final int RECORDS = Integer.getInteger("nyala.hostile.records", 6_000);
  private static final long SEED = Long.getLong("nyala.hostile.seed", 13);
  private static final String EXECUTOR = "nyala-exec1/localhost";

  private static final int PER_LOGIN = 2_000;
  private static final int AT_ONCE = 100;
  private static final int STRANGERS = 20;

  private final Subject coordinator = KerberosRealm.shared().login("nyala/localhost");
  private final Subject alice = KerberosRealm.shared().login("alice");
  private final SecureRandom randomness = new SecureRandom();
  private final Random random = new Random(SEED);
  private int beforeLogin;
  private int afterLogin;
  private Optional<SSLContext> tls = Optional.empty();

  @Test
  void areAnsweredOrCutOff() throws Exception {
    attack(Optional.empty());
  }

  @Test
  void areAnsweredOrCutOffBehindTls(@TempDir Path directory) throws Exception {
    Path store = TestCertificate.write(directory.resolve("server.p12"));
    ServerTls identity =
        new ServerTls(
            store, TestCertificate.passwordFile(directory).toString(), InstantSource.system());
    TrustedCertificates trusted =
        TrustedCertificates.of(
            TlsConfigKeys.INTERNAL_TRUST_STORE,
            TestCertificate.trust(store, directory.resolve("trust.pem")).toString(),
            InstantSource.system());
    tls =
        Optional.of(
            RpcTls.createContext(
                new KeyManager[] {new OneTimeCertificateKeyManager()}, trusted.trustManagers()));
    attack(Optional.of(new RpcTls(Optional.of(identity), trusted)));
  }

  private void attack(Optional<RpcTls> spoken) throws Exception {
    Subject executor = KerberosRealm.shared().login(EXECUTOR);
    try (NettyRpcServer server =
        NettyRpcServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            RpcOptions.defaults(),
            spoken,
            () -> executor,
            ServicePrincipal.parse(EXECUTOR),
            "nyala/localhost@NYALA.TEST"::equals,
            (address, reason) -> {},
            (caller, method, request) -> {
              if (method.length() % 2 == 0) {
                return CompletableFuture.completedFuture(request);
              }
              throw new IllegalStateException("secret detail");
            })) {
      int port = server.address().getPort();
      round(port);
      Holdings before = Holdings.now();
      while (beforeLogin + afterLogin < RECORDS) {
        round(port);
      }
      before.awaitAgain();
    }
    System.out.println(beforeLogin + " frames before and " + afterLogin + " records after logins");
    assertThat(afterLogin).isGreaterThan(beforeLogin);
  }

  private void round(int port) throws IOException, GeneralSecurityException {
    byte[] token =
        new GssapiInitiator(() -> alice, QualityOfProtection.PRIVACY)
            .begin(ServicePrincipal.parse(EXECUTOR))
            .evaluate(new byte[0]);
    for (int i = 0; i < STRANGERS; i++) {
      stranger(port, token);
    }
    daemon(port);
  }

  /** A login that is damaged, or that of a user, who may not come in; with or without TLS. */
  private void stranger(int port, byte[] token) throws IOException {
    byte[] frame =
        ByteBuffer.allocate(5 + token.length)
            .put((byte) SaslFrame.Status.START.code())
            .putInt(token.length)
            .put(token)
            .array();
    beforeLogin += 2;
    Optional<SSLContext> attempted = random.nextBoolean() ? tls : Optional.empty();
    try (Connection connection = new Connection(port, attempted)) {
      connection.out.write(random.nextInt(4) == 0 ? frame : Damage.of(frame, random));
      connection.out.write(Damage.of(frame, random));
      connection.out.flush();
      connection.socket.shutdownOutput();
      assertThat(new String(connection.in.readAllBytes(), ISO_8859_1))
          .doesNotContain("\tat ")
          .doesNotContain("java.")
          .doesNotContain("Exception");
    } catch (SocketException | SSLException e) {
      assertThat(e).isNotNull(); // a reset is as good as an orderly end
    }
  }

  private void daemon(int port) throws IOException, GeneralSecurityException {
    try (Connection connection = new Connection(port, tls)) {
      Optional<RecordCipher.CipherPair> ciphers = connection.login();
      for (int i = 0; i < PER_LOGIN; i += AT_ONCE) {
        int answers = 0;
        for (int each = 0; each < AT_ONCE; each++) {
          byte[] record = record();
          answers += record[0] == 1 || record[0] == 4 ? 1 : 0; // requests and pings
          connection.send(ciphers, record);
        }
        connection.out.flush();
        for (int each = 0; each < answers; each++) {
          requireHarmless(connection.receive(ciphers));
        }
      }
      byte[] last = Damage.of(record(), random);
      if (random.nextBoolean()) {
        connection.send(ciphers, last);
      } else {
        connection.out.write(last); // not encrypted
      }
      connection.out.flush();
      connection.socket.shutdownOutput();
      connection.expectEnd();
    }
    afterLogin += PER_LOGIN + 1;
  }

  /** Of any kind, also kinds that only servers send, with a name and a payload of any bytes. */
  private byte[] record() {
    byte[] record = new byte[14 + 1 + random.nextInt(60)];
    random.nextBytes(record);
    record[0] = (byte) (1 + random.nextInt(5));
    record[9] = (byte) (1 + random.nextInt(record.length - 14)); // the length of the name
    if (record[0] == 3) { // in a failure, the length of the origin follows the name
      int origin = 10 + record[9];
      ByteBuffer.wrap(record).putInt(origin, random.nextInt(record.length - origin - 3));
    }
    return record;
  }

  private static void requireHarmless(byte[] answer) {
    if (answer[0] == 3) {
      assertThat(new String(answer, ISO_8859_1)).doesNotContain("secret").doesNotContain("java.");
    }
  }

  /** A daemon's side of the wire, written out by hand. */
  private final class Connection implements AutoCloseable {
    private static final int LIMIT_MILLIS = 150_000;

    final Socket socket;
    final DataInputStream in;
    final DataOutputStream out;

    Connection(int port, Optional<SSLContext> tls) throws IOException {
      SocketFactory sockets =
          tls.map(context -> (SocketFactory) context.getSocketFactory())
              .orElse(SocketFactory.getDefault());
      socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout(LIMIT_MILLIS);
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    private void negotiate(SaslFrame.Status status, byte[] payload) throws IOException {
      out.writeByte(status.code());
      out.writeInt(payload.length);
      out.write(payload);
      out.flush();
    }

    Optional<RecordCipher.CipherPair> login() throws IOException, GeneralSecurityException {
      GssapiInitiator.Handshake handshake =
          new GssapiInitiator(() -> coordinator, QualityOfProtection.PRIVACY)
              .begin(ServicePrincipal.parse(EXECUTOR));
      negotiate(SaslFrame.Status.START, handshake.evaluate(new byte[0]));
      byte status = in.readByte();
      byte[] payload = readBytes();
      while (status == SaslFrame.Status.OK.code()) {
        negotiate(SaslFrame.Status.OK, handshake.evaluate(payload));
        status = in.readByte();
        payload = readBytes();
      }
      assertThat((int) status).isEqualTo(SaslFrame.Status.COMPLETE.code());
      SaslSession session = handshake.session();
      HelloMessage ours = HelloMessage.create(RpcChannel.CONTROL, randomness);
      ChannelBinding binding =
          socket instanceof SSLSocket secure
              ? ChannelBinding.of(secure.getSession(), true)
              : ChannelBinding.WITHOUT_TLS;
      negotiate(SaslFrame.Status.OK, ours.encrypt(session, binding));
      assertThat((int) in.readByte()).isEqualTo(SaslFrame.Status.COMPLETE.code());
      HelloMessage theirs = HelloMessage.decrypt(session, binding, readBytes());
      handshake.dispose();
      return binding.isTls()
          ? Optional.empty()
          : Optional.of(RecordCipher.forClient(ours.keyMaterial(), theirs.keyMaterial()));
    }

    private byte[] readBytes() throws IOException {
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      return bytes;
    }

    void send(Optional<RecordCipher.CipherPair> ciphers, byte[] record)
        throws IOException, GeneralSecurityException {
      byte[] sealed = record;
      if (ciphers.isPresent()) {
        sealed = new byte[record.length + RecordCipher.GCM_TAG_BYTES];
        ciphers
            .get()
            .outgoing()
            .encrypt(ByteBuffer.wrap(record), ByteBuffer.allocate(0), ByteBuffer.wrap(sealed));
      }
      out.writeInt(sealed.length);
      out.write(sealed);
    }

    byte[] receive(Optional<RecordCipher.CipherPair> ciphers)
        throws IOException, GeneralSecurityException {
      byte[] record = readBytes();
      return ciphers.isEmpty()
          ? record
          : ciphers.get().incoming().decrypt(record, 0, record.length);
    }

    void expectEnd() throws IOException {
      try {
        while (in.read() >= 0) {
          // an answer may precede the end
        }
      } catch (EOFException | SocketException | SSLException e) {
        assertThat(e).isNotNull(); // a reset is an end too
      }
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
