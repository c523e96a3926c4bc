package io.nyala.server.lineage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.planner.lineage.StatementLineage.Effect;
import io.nyala.planner.lineage.StatementLineage.PathDataset;
import io.nyala.planner.lineage.StatementLineage.Target;
import io.nyala.server.watch.StatementObservers;
import io.nyala.server.watch.StatementWatch;
import io.nyala.server.watch.WatchedStatement;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.storage.metastore.client.MetastoreAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How lineage reaches its destinations, and what happens if it cannot. */
final class LineageDeliveryTest {
  private static final MetastoreAddress.Server METASTORE = new MetastoreAddress.Server("m", 9083);
  private static final WatchedStatement STATEMENT =
      new WatchedStatement(
          "q1",
          new UserIdentity("ann", "ann@TEST", Set.of(), "127.0.0.1"),
          "default",
          "insert overwrite directory 's3a://b/out' select 4711",
          1_000);
  private static final StatementLineage LINEAGE =
      new StatementLineage(
          List.of(new PathDataset("hdfs://ns/in")),
          Optional.of(new Target(new PathDataset("s3a://b/out"), Effect.OVERWRITE)),
          List.of(),
          List.of());

  @TempDir private Path directory;
  private final List<String> received = new CopyOnWriteArrayList<>();

  private LineageEvents open(Map<String, String> site) {
    return new LineageEvents(
        new SiteConfiguration(site), METASTORE, "1", received::add, received::add);
  }

  private static void run(StatementWatch watch, Optional<NyalaException> failure) {
    watch.onLineage(LINEAGE);
    watch.onEnded(failure, 1, 2_000);
  }

  @Test
  void isOffByDefault() {
    try (LineageEvents events = open(Map.of())) {
      assertThat(events.watch(STATEMENT).wantsLineage(true)).isFalse();
      assertThat(events.queues()).isEmpty();
    }
  }

  @Test
  void postsWithTheTokenRepeatsAfterAnOutageAndFollowsNoRedirect() throws IOException {
    Queue<Integer> answers = new ArrayDeque<>(List.of(503, 200, 307));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          received.add(
              exchange.getRequestURI()
                  + " "
                  + exchange.getRequestHeaders().getFirst("Authorization")
                  + " "
                  + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          exchange.getResponseHeaders().add("Location", "/elsewhere");
          exchange.sendResponseHeaders(answers.remove(), -1);
          exchange.close();
        });
    server.start();
    LineageEvents events =
        open(
            Map.of(
                "nyala.lineage.openlineage.url",
                "http://localhost:" + server.getAddress().getPort() + "/api/v1/lineage",
                "nyala.lineage.openlineage.token.file",
                Files.writeString(directory.resolve("token"), "key\n").toString()));
    try (events) {
      run(events.watch(STATEMENT), Optional.empty());
    } finally {
      server.stop(0);
    }
    assertThat(received).hasSize(3).allMatch(text -> text.startsWith("/api/v1/lineage Bearer key"));
    assertThat(received.get(1)).contains("\"START\"");
    assertThat(received.get(2))
        .contains(
            "\"COMPLETE\"",
            "\"namespace\":\"hdfs://ns\",\"name\":\"/in\"",
            "\"namespace\":\"s3://b\",\"name\":\"out\"");
    assertThat(events.queues().get(0).sentCount()).isEqualTo(1);
    assertThat(events.queues().get(0).lostCount()).isEqualTo(1);
  }

  @Test
  void aDestinationThatHangsLosesEventsInsteadOfBlocking() {
    CountDownLatch release = new CountDownLatch(1);
    LineageRun run = new LineageRun("q", "ann", "d", "", List.of(LINEAGE), 1, 2, Optional.empty());
    LineageQueue queue = new LineageQueue("test", event -> release.await());
    try (queue) {
      // The first event goes to the sender's thread and takes no place in the queue.
      for (int i = 0; i < 1 + LineageQueue.CAPACITY + 7; i++) {
        queue.offer(run);
      }
      assertThat(queue.lostCount()).isEqualTo(7);
      release.countDown();
    }
    assertThat(queue.sentCount()).isEqualTo(1 + LineageQueue.CAPACITY);
  }

  @Test
  void anObserverThatFailsDisturbsNoOther() {
    StatementObservers observers = new StatementObservers();
    observers.add(
        statement ->
            (failure, rows, time) -> {
              throw new IllegalStateException();
            });
    try (LineageEvents events = open(Map.of("nyala.lineage.openlineage.log", "true"))) {
      observers.add(events::watch);
      run(observers.createListenerFor(STATEMENT), Optional.empty());
    }
    assertThat(received).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"none, directory, ''", "redacted, 4711, select ?", "full, select ?, select 4711"})
  void textFollowsTheRuleOfTheAudit(String rule, String absent, String present) {
    try (LineageEvents events =
        open(Map.of("nyala.lineage.openlineage.log", "true", "nyala.audit.statements", rule))) {
      run(events.watch(STATEMENT), Optional.empty());
    }
    assertThat(received)
        .hasSize(2)
        .allSatisfy(event -> assertThat(event).contains(present).doesNotContain(absent));
  }

  @ParameterizedTest
  @CsvSource({"CANCELED, ABORT", "STORAGE_ERROR, FAIL"})
  void aFailureIsPublishedWithoutItsMessage(ErrorCode code, String type) {
    try (LineageEvents events = open(Map.of("nyala.lineage.openlineage.log", "true"))) {
      run(events.watch(STATEMENT), Optional.of(new NyalaException(code, "a secret value")));
    }
    assertThat(received.get(1))
        .contains("\"eventType\":\"" + type, code.name())
        .doesNotContain("secret", "lifecycleStateChange");
  }

  /** The check only parses the URL. It connects to nothing, and the addresses are local. */
  @ParameterizedTest
  @CsvSource({
    "localhost:5000,                '',      is not an HTTP URL",
    "https://ann:secret@localhost/, '',      contains a login",
    "https://secret localhost/,     '',      is not a URL",
    "http://0.0.0.0/,               '',      without TLS",
    "https://localhost/,            /absent, cannot be read"
  })
  void refusesAnUnusableConfigurationAtTheStart(String url, String tokenFile, String message) {
    Map<String, String> site =
        Map.of(
            "nyala.lineage.openlineage.url",
            url,
            "nyala.lineage.openlineage.token.file",
            tokenFile.isEmpty() ? "" : directory + tokenFile);
    assertThatThrownBy(() -> open(site))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("secret");
  }
}
