package io.nyala.security.ranger.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.ietf.jgss.GSSException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PolicyAdminClientTest {
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  /** Reserves the server's port without listening on it, so that connections are refused. */
  private final Socket portHolder = new Socket();

  private final List<String> receivedTokens = new CopyOnWriteArrayList<>();
  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicInteger answersToDrop = new AtomicInteger();
  private final AtomicInteger unavailableAnswers = new AtomicInteger();
  private volatile boolean asksForRetry = true;
  private InetSocketAddress address;
  private HttpServer server;

  @BeforeEach
  void reservePort() throws IOException {
    portHolder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    address = (InetSocketAddress) portHolder.getLocalSocketAddress();
    server = HttpServer.create();
    server.createContext(
        "/",
        exchange -> {
          receivedTokens.add(exchange.getRequestHeaders().getFirst("Authorization"));
          if (answersToDrop.getAndDecrement() > 0) {
            throw new IOException("The server closes the connection without an answer");
          }
          boolean isUnavailable = unavailableAnswers.getAndDecrement() > 0;
          if (isUnavailable && asksForRetry) {
            exchange.getResponseHeaders().add("Retry-After", "1");
          }
          exchange.sendResponseHeaders(isUnavailable ? 503 : 200, 2);
          exchange.getResponseBody().write("42".getBytes(UTF_8));
          exchange.close();
        });
  }

  @AfterEach
  void stopServer() throws IOException {
    portHolder.close();
    server.stop(0);
  }

  /** Returns a client whose server starts just before the attempt with the given number. */
  private PolicyAdminClient client(int startingAttempt, Duration retryDuration) {
    return new PolicyAdminClient(
        PolicyAdminUrls.parse("http://localhost:" + address.getPort()),
        host -> {
          if (attempts.incrementAndGet() == startingAttempt) {
            portHolder.close();
            server.bind(address, 0);
            server.start();
          }
          return "token" + attempts.get();
        },
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
        retryDuration);
  }

  @Test
  void aMissingTicketIsRequestedAgainOnlyAfterATemporaryFailure() {
    PolicyAdminClient client =
        new PolicyAdminClient(
            PolicyAdminUrls.parse("http://localhost:" + address.getPort()),
            host -> {
              GSSException failure = new GSSException(GSSException.NO_CRED);
              failure.initCause(
                  switch (attempts.incrementAndGet()) {
                    case 1 -> new SocketTimeoutException();
                    case 2 -> new Exception("Clock skew too great (37)");
                    default -> new Exception("Server not found in Kerberos database (7)");
                  });
              throw failure;
            },
            HttpClient.newHttpClient(),
            LONG_WAIT);
    assertThatThrownBy(() -> client.change("POST", "/grant", null))
        .isInstanceOf(NyalaException.class);
    assertThat(attempts).hasValue(3);
  }

  @Test
  void nothingIsWrittenIfTheServerDoesNotConfirmTheActingUser() {
    UserIdentity user = new UserIdentity("etl", "etl", Set.of(), "127.0.0.1");
    PublicApiClient api = new PublicApiClient(client(1, LONG_WAIT), user, "hive", () -> true);
    assertThatThrownBy(() -> api.createPolicy(new RangerPolicy()))
        .hasMessageContaining("trusted proxy");
    assertThat(receivedTokens).hasSize(1);
  }

  @Test
  void aChangeIsRepeatedIfTheServerAsksForARetry() {
    unavailableAnswers.set(1);
    assertThat(client(1, LONG_WAIT).call("POST", "/grant", null).asInt()).isEqualTo(42);
    assertThat(receivedTokens).containsExactly("token1", "token2");
  }

  @Test
  void requestedRetriesEndAfterTheRetryDuration() {
    unavailableAnswers.set(9);
    assertThatThrownBy(() -> client(1, Duration.ZERO).call("POST", "/grant", null))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.POLICY_UNAVAILABLE));
  }

  @Test
  void aServerErrorLeavesTheOutcomeOfAChangeUnknown() {
    unavailableAnswers.set(1);
    asksForRetry = false;
    assertThatThrownBy(() -> client(1, LONG_WAIT).call("POST", "/grant", null))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
    assertThat(receivedTokens).containsExactly("token1");
  }

  @Test
  void aChangeWaitsForARestartAndArrivesOnce() {
    assertThat(client(2, LONG_WAIT).call("POST", "/grant", null).asInt()).isEqualTo(42);
    assertThat(receivedTokens).containsExactly("token2");
  }

  @Test
  void aChangeFailsWithoutAnEffectIfTheServerStaysDown() {
    assertThatThrownBy(() -> client(0, Duration.ofMillis(1)).call("POST", "/grant", null))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.POLICY_UNAVAILABLE));
  }

  @Test
  void aChangeWithoutAnAnswerHasAnUnknownOutcomeAndIsNotRepeated() {
    answersToDrop.set(1);
    assertThatThrownBy(() -> client(1, LONG_WAIT).call("POST", "/grant", null))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
    assertThat(receivedTokens).containsExactly("token1");
  }

  @Test
  void aReadWithoutAnAnswerIsRepeated() {
    // The JDK's client itself repeats a GET once.
    answersToDrop.set(2);
    assertThat(client(1, LONG_WAIT).call("GET", "/roles", null).asInt()).isEqualTo(42);
    assertThat(receivedTokens).endsWith("token2");
  }
}
