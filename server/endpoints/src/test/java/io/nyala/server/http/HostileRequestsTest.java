package io.nyala.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.admin.PolicyAdminServer;
import io.nyala.security.audit.LoginAudit;
import io.nyala.security.authentication.NegotiateScheme;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.PrincipalMapping;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.server.http.HostileClient.Tally;
import io.nyala.server.session.Session;
import io.nyala.server.thrift.RandomMessages;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.server.thrift.http.ThriftHttpServer;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.security.UserIdentity;
import io.nyala.transport.testing.Damage;
import io.nyala.transport.testing.Holdings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.thrift.TException;
import org.apache.thrift.transport.TTransportException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damaged requests at each port that speaks HTTP, with and without credentials: an answer that
 * tells nothing of the inside, never an internal error, and nothing stays. {@code
 * -Dnyala.hostile.requests=1000000} sends more, {@code -Dnyala.hostile.seed=N} begins elsewhere.
 */
@Tag("ci")
final class HostileRequestsTest {
  private static final int REQUESTS = Integer.getInteger("nyala.hostile.requests", 2_000);
  private static final long SEED = Long.getLong("nyala.hostile.seed", 19);

  private static final int CLIENTS = 4;
  private static final int MAX_FAULTS = 20;

  private static final String THRIFT = "POST /cliservice";

  private static final List<String> THRIFT_HEADERS =
      List.of("Content-Type: application/x-thrift", "X-XSRF-HEADER: true");

  private static final List<String> STATUS_PATHS =
      List.of(
          "/api/v1/status",
          "/api/v1/queries",
          "/api/v1/queries/query_1",
          "/api/v1/queries/query_1/profile",
          "/api/v1/queries//profile",
          "/api/v1/queries/profile",
          "/");

  @TempDir private static Path directory;
  private static TestEndpoint endpoint;
  private static KerberosLogin service;
  private static KerberosLogin alice;

  @BeforeAll
  static void start() throws IOException {
    endpoint = new TestEndpoint();
    service = login("HTTP/localhost");
    alice = login("alice");
  }

  private static KerberosLogin login(String name) {
    return KerberosLogin.logInAsInitiator(name + "@NYALA.TEST", TestEndpoint.REALM.keytab(name));
  }

  @AfterAll
  static void stop() {
    alice.close();
    service.close();
    endpoint.close();
  }

  /** Logs in and sends a round of requests. */
  private interface Round {
    void send(HostileClient client) throws Exception;
  }

  private static void attack(int port, Round round) throws Exception {
    for (String line :
        List.of("GET /a//b", "GET /a%2Fb", "GET /a/%2e%2e/b", "GET /a%ff", "GET a")) {
      List<RawHttp.Answer> answers =
          RawHttp.ask(port, List.of(HostileClient.whole(line, List.of(), new byte[0])));
      assertThat(answers)
          .as("Jetty's own refusal of %s ends the connection", line)
          .extracting(RawHttp.Answer::status)
          .containsExactly(400);
    }
    Tally tally = new Tally();
    round.send(new HostileClient(port, alice, SEED, tally));
    Holdings before = Holdings.now();
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    List<Future<?>> done = new ArrayList<>();
    for (int number = 0; number < CLIENTS; number++) {
      HostileClient client = new HostileClient(port, alice, SEED + number, tally);
      done.add(
          clients.submit(
              () -> {
                while (tally.answered.get() < REQUESTS && tally.faults.size() < MAX_FAULTS) {
                  round.send(client);
                }
                return null;
              }));
    }
    for (Future<?> each : done) {
      each.get();
    }
    clients.shutdown();
    System.out.println(tally);
    assertThat(tally.faults).isEmpty();
    before.awaitAgain();
    assertThat(tally.known.get()).isGreaterThan(tally.answered.get() * 3 / 10);
  }

  private static <T> T oneOf(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Test
  void ofHiveServer2sProtocol() throws Exception {
    try (ThriftHttpServer server =
        ThriftHttpServer.start(
            new SiteConfiguration(
                Map.of("nyala.bind.host", "localhost", "nyala.thrift.http.port", "0")),
            new ThriftHttpServer.Limits(64 * 1024, 8, 100),
            List.of(new NegotiateScheme(List.of(new SpnegoAcceptor(service)))),
            Optional.of(endpoint.tokens),
            TestEndpoint.identities(),
            endpoint.calls,
            Optional.empty())) {
      attack(
          server.port(),
          client -> {
            client.logIn(THRIFT, THRIFT_HEADERS, new byte[] {1});
            try (RawHttp connection = new RawHttp(server.port())) {
              RandomMessages messages = openSession(connection, client);
              client.round(
                  () ->
                      client.request(
                          THRIFT,
                          THRIFT_HEADERS,
                          client.credentials(),
                          Damage.of(messages.next(), client.random)));
            }
            endpoint.logins.clear();
            closeSessions();
          });
    }
  }

  /** Closes those of other clients too, who then open new ones. */
  private static void closeSessions() {
    for (Session session : List.copyOf(endpoint.sessions.openSessions())) {
      endpoint.sessions.close(session);
    }
  }

  /** All clients are one user, so the others can use up or close that user's sessions. */
  private static RandomMessages openSession(RawHttp connection, HostileClient client)
      throws TException {
    for (int attempt = 1; ; attempt++) {
      try {
        return new RandomMessages(
            message -> body(connection, client.cookie(), message), client.random);
      } catch (TException e) {
        if (attempt == 10) {
          throw e;
        }
        closeSessions();
      }
    }
  }

  private static byte[] body(RawHttp connection, String cookie, byte[] message) throws TException {
    try {
      List<String> headers = new ArrayList<>(THRIFT_HEADERS);
      headers.add(cookie);
      return connection
          .ask(HostileClient.whole(THRIFT, headers, message))
          .orElseThrow(TTransportException::new)
          .body();
    } catch (IOException e) {
      throw new TException(e);
    }
  }

  @Test
  void ofTheStatus() throws Exception {
    UserIdentity user = new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1");
    endpoint.operations.execute(endpoint.sessions.open(user, 1), "select 1", false, Duration.ZERO);
    String query = endpoint.operations.queries().get(0).queryId();
    try (StatusServer server =
        StatusServer.start(
            new SiteConfiguration(Map.of("nyala.bind.host", "localhost", "nyala.http.port", "0")),
            new SpnegoAcceptor(service),
            PrincipalMapping.parse("DEFAULT", "NYALA.TEST"),
            endpoint.operations,
            (reader, address, readsProfile) -> List.of(),
            () -> Map.of("name", "coordinator"),
            new LoginAudit(entry -> {}, Clock.systemUTC()))) {
      attack(
          server.port(),
          client -> {
            client.logIn("GET /api/v1/status", List.of(), HostileClient.EMPTY);
            client.round(
                () -> {
                  String path = oneOf(STATUS_PATHS, client.random).replace("query_1", query);
                  return client.request(
                      "GET " + path, List.of(), client.credentials(), HostileClient.EMPTY);
                });
          });
    }
  }

  @Test
  void ofThePolicyAdmin() throws Exception {
    try (PolicyAdminServer server =
        PolicyAdminServer.start(
            new SiteConfiguration(
                Map.of(
                    "nyala.bind.host", "localhost",
                    "nyala.work.dir", directory.toString(),
                    "nyala.audit.file.size", "65536",
                    "nyala.audit.file.count", "2",
                    "nyala.policy.admin.port", "0",
                    "nyala.policy.admin.administrators", "alice",
                    "nyala.http.kerberos.principal", "HTTP/localhost@NYALA.TEST",
                    "nyala.http.kerberos.keytab",
                        TestEndpoint.REALM.keytab("HTTP/localhost").toString())))) {
      PolicyRequests.sendWhole(new HostileClient(server.port(), alice, SEED, new Tally()));
      attack(
          server.port(),
          client -> {
            client.logIn("GET /nyala/v1/me", List.of(), HostileClient.EMPTY);
            client.round(() -> PolicyRequests.next(client));
          });
    }
  }
}
