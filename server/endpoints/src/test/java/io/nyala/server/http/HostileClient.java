package io.nyala.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.server.http.RawHttp.Answer;
import io.nyala.transport.testing.Damage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends damaged requests to a port, many on each connection, and judges the answers. */
final class HostileClient {
  static final byte[] EMPTY = {};

  /** Requests between two logins. */
  private static final int ROUND = 400;

  private static final int AT_ONCE = 16;

  /** One of so many requests comes without the good cookie. */
  private static final int STRANGERS = 12;

  private static final String COOKIE = "Cookie: ";
  private static final String NEGOTIATE = "Authorization: Negotiate ";

  /** What only the inside of a server knows. */
  private static final List<String> INSIDE =
      List.of(
          "\tat ",
          ".java:",
          "java.lang.",
          "java.util.",
          "java.io.",
          "NullPointer",
          "internals that",
          "Internal error. Details",
          "Internal error processing");

  /** What came of the requests of all clients. */
  static final class Tally {
    final AtomicInteger answered = new AtomicInteger();

    /** Of those answered, who sent them had proved who he is. */
    final AtomicInteger known = new AtomicInteger();

    /** Of those answered, the server did what was asked. */
    final AtomicInteger served = new AtomicInteger();

    /** Answers that should not be, with what they are to. */
    final Queue<String> faults = new ConcurrentLinkedQueue<>();

    @Override
    public String toString() {
      return "%s requests answered, %s of them after a login, %s served"
          .formatted(answered, known, served);
    }
  }

  /**
   * A request.
   *
   * @param known whether it proves who it is from, and nothing before that proof is damaged
   */
  @SuppressWarnings("ArrayRecordComponent") // short-lived, never compared
  record Sent(byte[] bytes, boolean known) {}

  /**
   * A header of a request.
   *
   * @param good whether it proves who it is from
   */
  record Credentials(String header, boolean good) {}

  final Random random;
  private final int port;
  private final KerberosLogin user;
  private final Tally tally;
  private String token = "";
  private String cookie = "";

  HostileClient(int port, KerberosLogin user, long seed, Tally tally) {
    this.port = port;
    this.user = user;
    this.random = new Random(seed);
    this.tally = tally;
  }

  /** Earns the cookie that later requests show, by a request that is whole. */
  void logIn(String line, List<String> headers, byte[] body) throws Exception {
    Answer answer = answer(line, headers, body);
    cookie = COOKIE + answer.header("set-cookie").orElseThrow().split(";", 2)[0];
  }

  /** What the server says to a request that is whole, with a login of its own. */
  Answer answer(String line, List<String> headers, byte[] body) throws Exception {
    token = token().header();
    List<String> all = new ArrayList<>(headers);
    all.add(token);
    return RawHttp.ask(port, List.of(whole(line, all, body))).get(0);
  }

  /** A ticket's proof, which counts once. */
  Credentials token() throws Exception {
    return new Credentials(
        "Authorization: " + SpnegoToken.authorizationHeader(user, "localhost"), true);
  }

  /** The cookie of the last login, mostly. */
  Credentials credentials() throws Exception {
    if (random.nextInt(STRANGERS) > 0) {
      return new Credentials(cookie, true);
    }
    return switch (random.nextInt(4)) {
      case 0 -> token();
      case 1 -> new Credentials("X-Nobody: 1", false);
      case 2 -> {
        byte[] value = cookie.substring(COOKIE.length()).getBytes(ISO_8859_1);
        yield new Credentials(COOKIE + new String(Damage.of(value, random), ISO_8859_1), false);
      }
      default -> {
        byte[] value = Base64.getDecoder().decode(token.substring(NEGOTIATE.length()));
        String damaged = Base64.getEncoder().encodeToString(Damage.of(value, random));
        yield new Credentials(NEGOTIATE + damaged, false);
      }
    };
  }

  /** Of whoever logged in last. */
  String cookie() {
    return cookie;
  }

  static byte[] whole(String line, List<String> headers, byte[] body) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.write((line + " HTTP/1.1\r\nHost: localhost\r\nAccept: */*\r\n").getBytes(ISO_8859_1));
    write(request, headers, body);
    return request.toByteArray();
  }

  private static void write(ByteArrayOutputStream request, List<String> headers, byte[] body)
      throws IOException {
    for (String header : headers) {
      request.write((header + "\r\n").getBytes(ISO_8859_1));
    }
    if (body.length > 0) {
      request.write(("Content-Length: " + body.length + "\r\n").getBytes(ISO_8859_1));
    }
    request.write("\r\n".getBytes(ISO_8859_1));
    request.write(body);
  }

  /** One whose line or first headers may be damaged; credentials and further headers are not. */
  Sent request(String line, List<String> headers, Credentials credentials, byte[] body)
      throws IOException {
    boolean damaged = random.nextInt(3) == 0;
    List<String> last = new ArrayList<>(headers);
    last.add(credentials.header());
    if (!damaged) {
      return new Sent(whole(line, last, body), credentials.good());
    }
    byte[] first = (line + " HTTP/1.1\r\nHost: localhost\r\nAccept: */*\r\n").getBytes(ISO_8859_1);
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.write(Damage.of(first, random));
    write(request, last, body);
    return new Sent(request.toByteArray(), false);
  }

  /** Sends the requests of a round. */
  void round(Callable<Sent> next) throws Exception {
    for (int i = 0; i < ROUND; i += AT_ONCE) {
      List<Sent> requests = new ArrayList<>();
      for (int each = 0; each < AT_ONCE; each++) {
        requests.add(next.call());
      }
      send(requests);
    }
  }

  /** A connection ends at a request beyond understanding; those behind it take another one. */
  private void send(List<Sent> requests) throws IOException {
    List<Sent> left = requests;
    while (!left.isEmpty()) {
      List<Answer> answers = RawHttp.ask(port, left.stream().map(Sent::bytes).toList());
      int heard = Math.min(answers.size(), left.size());
      for (int i = 0; i < heard; i++) {
        judge(left.get(i), answers.get(i));
      }
      left = left.subList(Math.max(heard, 1), left.size());
    }
  }

  private void judge(Sent sent, Answer answer) {
    tally.answered.incrementAndGet();
    if (sent.known() && answer.status() != 401) {
      tally.known.incrementAndGet();
    }
    if (answer.status() < 300) {
      tally.served.incrementAndGet();
    }
    String text = answer.text();
    if (answer.status() == 500 || INSIDE.stream().anyMatch(text::contains)) {
      tally.faults.add(text + "\nis the answer to\n" + new String(sent.bytes(), ISO_8859_1));
    }
  }
}
