package io.nyala.transport.framed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.transport.sasl.GssapiAcceptor;
import io.nyala.transport.sasl.GssapiInitiator;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.testing.Damage;
import io.nyala.transport.testing.Holdings;
import io.nyala.transport.testing.KerberosRealm;
import io.nyala.transport.wire.SaslFrame;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.security.auth.Subject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Damaged handshakes, and whatever a client may send after its login: the server answers what it
 * understands, cuts off the rest, and keeps nothing of either. {@code
 * -Dnyala.hostile.frames=1000000} sends more, {@code -Dnyala.hostile.seed=N} begins elsewhere.
 */
@Tag("ci")
final class HostileFramesTest {
  private static final int FRAMES = Integer.getInteger("nyala.hostile.frames", 6_000);
  private static final long SEED = Long.getLong("nyala.hostile.seed", 11);
  private static final ServicePrincipal SERVICE = ServicePrincipal.parse("nyala/localhost");

  /** Of one login, in so many at a time as fit into the buffers of sockets. */
  private static final int PER_LOGIN = 2_000;

  private static final int AT_ONCE = 100;
  private static final int STRANGERS = 40;

  private final Subject alice = KerberosRealm.shared().login("alice");
  private final Random random = new Random(SEED);
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicLong closed = new AtomicLong();
  private int logins;
  private int beforeLogin;
  private int afterLogin;

  @Test
  void areAnsweredOrCutOff() throws Exception {
    Subject service = KerberosRealm.shared().login(SERVICE.toString());
    MessageHandler echo =
        new MessageHandler() {
          @Override
          public ByteBuffer handle(Peer peer, ByteBuffer message) {
            return message;
          }

          @Override
          public void onAuthenticationFailed(java.net.InetSocketAddress address, String reason) {
            refused.incrementAndGet();
          }

          @Override
          public void onClosed(Peer peer) {
            closed.incrementAndGet();
          }
        };
    try (SaslFrameServer server =
        SaslFrameServer.start(
            SaslFrameServerOptions.defaults("127.0.0.1", 0),
            List.of(
                new GssapiAcceptor(
                    () -> service, SERVICE, EnumSet.allOf(QualityOfProtection.class))),
            Optional.empty(),
            echo,
            "hostile")) {
      int port = server.address().getPort();
      round(port);
      Holdings before = Holdings.now();
      while (beforeLogin + afterLogin < FRAMES) {
        round(port);
      }
      before.awaitAgain();
      long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
      while (closed.get() < logins && System.nanoTime() < deadline) {
        LockSupport.parkNanos(1_000_000); // the server hears of the last end after the client
      }
      assertThat(closed.get()).isEqualTo(logins);
    }
    System.out.println(
        beforeLogin + " frames before and " + afterLogin + " after " + logins + " logins");
    assertThat(afterLogin).isGreaterThan(beforeLogin);
    assertThat(refused.get()).isPositive();
  }

  private void round(int port) throws IOException {
    byte[] token =
        new GssapiInitiator(() -> alice, QualityOfProtection.PRIVACY)
            .begin(SERVICE)
            .evaluate(new byte[0]);
    for (int i = 0; i < STRANGERS; i++) {
      stranger(port, token);
    }
    friend(
        port,
        switch (logins % 8) { // encryption takes most of the time
          case 0 -> QualityOfProtection.PRIVACY;
          case 1 -> QualityOfProtection.INTEGRITY;
          default -> QualityOfProtection.AUTHENTICATION;
        });
  }

  /** The frames of a good login, one or two of them damaged. */
  private void stranger(int port, byte[] token) throws IOException {
    List<byte[]> frames = new ArrayList<>();
    frames.add(frame(SaslFrame.Status.START, GssapiAcceptor.MECHANISM.getBytes(ISO_8859_1)));
    frames.add(frame(SaslFrame.Status.OK, Damage.of(token, random)));
    frames.add(frame(SaslFrame.Status.COMPLETE, new byte[random.nextInt(40)]));
    int at = random.nextInt(2 * frames.size());
    if (at < frames.size()) {
      frames.set(at, Damage.of(frames.get(at), random));
    }
    beforeLogin += frames.size();
    try (WireClient client = new WireClient(port, alice)) {
      for (byte[] frame : frames) {
        client.out.write(frame);
      }
      client.out.flush();
      client.socket.shutdownOutput();
      assertThat(new String(client.in.readAllBytes(), ISO_8859_1))
          .doesNotContain("\tat ")
          .doesNotContain("java.")
          .doesNotContain("Exception");
    } catch (SocketException e) {
      assertThat(e).isInstanceOf(SocketException.class); // a reset is as good as an orderly end
    }
  }

  private static byte[] frame(SaslFrame.Status status, byte[] payload) {
    return ByteBuffer.allocate(5 + payload.length)
        .put((byte) status.code())
        .putInt(payload.length)
        .put(payload)
        .array();
  }

  /** Messages of any content, each of which comes back, and at last one that is no message. */
  private void friend(int port, QualityOfProtection protection) throws IOException {
    logins++;
    try (WireClient client = new WireClient(port, alice)) {
      client.authenticate(protection, SERVICE);
      for (int i = 0; i < PER_LOGIN; i += AT_ONCE) {
        List<byte[]> messages = new ArrayList<>();
        for (int each = 0; each < AT_ONCE; each++) {
          byte[] message = new byte[random.nextInt(200)];
          random.nextBytes(message);
          messages.add(message);
          client.write(message);
        }
        client.out.flush();
        for (byte[] message : messages) {
          if (!Arrays.equals(client.read(), message)) {
            throw new AssertionError("another answer under " + protection);
          }
        }
      }
      byte[] last = new byte[64];
      random.nextBytes(last);
      client.out.write(last);
      client.out.flush();
      client.socket.shutdownOutput();
      client.expectEnd();
    }
    afterLogin += PER_LOGIN + 1;
  }
}
