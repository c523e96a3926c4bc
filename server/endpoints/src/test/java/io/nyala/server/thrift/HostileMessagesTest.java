package io.nyala.server.thrift;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.transport.framed.Peer;
import io.nyala.transport.framed.WireClient;
import io.nyala.transport.sasl.GssapiAcceptor;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.testing.Damage;
import io.nyala.transport.testing.Holdings;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import javax.security.auth.Subject;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.apache.thrift.transport.TMemoryBuffer;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.apache.thrift.transport.TTransportException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damaged messages of a client, before and after its login, cost the server nothing that lasts and
 * tell nothing of its inside. {@code -Dnyala.hostile.messages=1000000} sends more.
 */
final class HostileMessagesTest {
  private static final int MESSAGES = Integer.getInteger("nyala.hostile.messages", 10_000);
  private static final long SEED = Long.getLong("nyala.hostile.seed", 3);

  /** Messages of one connection. */
  private static final int CONNECTION = 200;

  private static TestEndpoint endpoint;

  @BeforeAll
  static void start() throws IOException {
    endpoint = new TestEndpoint();
  }

  @AfterAll
  static void stop() {
    endpoint.close();
  }

  /** A client after its login. */
  private static final class Conversation {
    private final Peer peer;
    private final Random random;
    private final RandomMessages messages;

    Conversation(int number, Random random) throws TException {
      this.random = random;
      this.peer =
          new Peer(
              1_000_000L + number,
              GssapiAcceptor.MECHANISM,
              "alice@NYALA.TEST",
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
              QualityOfProtection.PRIVACY);
      this.messages = new RandomMessages(this::answer, random);
    }

    private byte[] answer(byte[] message) throws TException {
      ByteBuffer answer = endpoint.calls.handle(peer, ByteBuffer.wrap(message));
      return answer == null
          ? new byte[0]
          : Arrays.copyOfRange(answer.array(), answer.position(), answer.limit());
    }

    /** Whether the server could read it. */
    boolean say() throws TException {
      byte[] message = messages.next();
      try {
        String answer = new String(answer(Damage.of(message, random)), ISO_8859_1);
        assertThat(answer)
            .doesNotContain("\tat ")
            .doesNotContain("java.lang.")
            .doesNotContain("internals that nobody may see");
        return true;
      } catch (TException e) {
        return false; // the transport closes the connection
      }
    }
  }

  @Test
  @Tag("ci")
  void afterTheLogin() throws TException {
    Random random = new Random(SEED);
    int threads = Thread.activeCount();
    int understood = 0;
    for (int i = 0; i < MESSAGES; i += CONNECTION) {
      Conversation conversation = new Conversation(i, random);
      for (int each = 0; each < CONNECTION; each++) {
        understood += conversation.say() ? 1 : 0;
      }
      endpoint.calls.onClosed(conversation.peer);
      endpoint.logins.clear();
      assertThat(endpoint.sessions.openSessions()).as("sessions after message %d", i).isEmpty();
    }
    System.out.println(understood + " of " + MESSAGES + " damaged messages were understood");
    assertThat(understood).isGreaterThan(MESSAGES / 4);
    assertThat(Thread.activeCount()).isLessThan(threads + 50);
  }

  /** Thrift reads it without complaint. */
  @ParameterizedTest
  @ValueSource(strings = {"OpenSession", "GetColumns"})
  void aCallWithoutItsRequestIsRefused(String name) throws TException {
    TMemoryBuffer call = new TMemoryBuffer(64);
    TBinaryProtocol protocol = new TBinaryProtocol(call);
    protocol.writeMessageBegin(new TMessage(name, TMessageType.CALL, 1));
    protocol.writeFieldStop();
    Conversation conversation = new Conversation(0, new Random(SEED));
    byte[] answer = conversation.answer(Arrays.copyOf(call.getArray(), call.length()));
    endpoint.calls.onClosed(conversation.peer);
    TBinaryProtocol heard = new TBinaryProtocol(new TMemoryInputTransport(answer));
    assertThat(heard.readMessageBegin().type).isEqualTo(TMessageType.EXCEPTION);
    assertThat(TApplicationException.readFrom(heard))
        .returns(TApplicationException.PROTOCOL_ERROR, TApplicationException::getType)
        .hasMessage("The call has no request");
  }

  @Test
  @Tag("ci")
  void throughTheSocket() throws Exception {
    Random random = new Random(SEED);
    Subject alice = TestEndpoint.REALM.login("alice");
    int answered = 0;
    Holdings before = null;
    for (int sent = 0; sent < MESSAGES / 10; ) {
      try (WireClient client = new WireClient(endpoint.port(), alice)) {
        client.authenticate(
            QualityOfProtection.AUTHENTICATION, ServicePrincipal.parse(TestEndpoint.SERVICE));
        RandomMessages messages = new RandomMessages(message -> answer(client, message), random);
        while (sent++ < MESSAGES / 10) {
          byte[] damaged = Damage.of(messages.next(), random);
          assertThat(new String(answer(client, damaged), ISO_8859_1))
              .doesNotContain("\tat ")
              .doesNotContain("java.lang.");
          answered++;
        }
      } catch (TTransportException e) {
        assertThat(e.getCause()).isInstanceOfAny(EOFException.class, SocketException.class);
      }
      before = before == null ? Holdings.now() : before;
      endpoint.logins.clear();
    }
    requireNonNull(before).awaitAgain();
    assertThat(answered).isGreaterThan(MESSAGES / 40);
  }

  private static byte[] answer(WireClient client, byte[] message) throws TTransportException {
    try {
      client.write(message);
      client.out.flush();
      return client.read();
    } catch (IOException e) {
      throw new TTransportException(e);
    }
  }

  /** Bytes that begin like a handshake, each on a connection of its own. */
  @Test
  void beforeTheLogin() throws IOException {
    Random random = new Random(SEED);
    byte[] hello = new byte[300];
    random.nextBytes(hello);
    ByteBuffer.wrap(hello)
        .put((byte) 1)
        .putInt(6)
        .put("GSSAPI".getBytes(ISO_8859_1))
        .put((byte) 2)
        .putInt(284);
    for (int i = 0; i < Math.max(50, MESSAGES / 100); i++) {
      try (Socket socket =
          new Socket(InetAddress.getLoopbackAddress(), endpoint.server.address().getPort())) {
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(Damage.of(hello, random));
        socket.shutdownOutput();
        InputStream in = socket.getInputStream();
        String answer = new String(in.readAllBytes(), ISO_8859_1);
        assertThat(answer).doesNotContain("\tat ").doesNotContain("java.");
      } catch (SocketException e) {
        assertThat(e).isInstanceOf(SocketException.class); // a reset is as good as an orderly end
      }
    }
    assertThat(endpoint.sessions.openSessions()).isEmpty();
  }
}
