package io.nyala.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Measures the processor time that an administrator's open overview costs a busy coordinator. The
 * figure is the time of the threads that serve HTTP and that read the cluster's state. It does not
 * include garbage collection, or the threads that receive RPC responses. Runs on Linux only.
 *
 * <p>On two cores of an AMD EPYC, beside 550 queries per second, an update took 27 ms. That was 0.5
 * % of the coordinator's processor time.
 */
@EnabledIfSystemProperty(named = "nyala.load", matches = "true")
@ExtendWith(TestSandbox.class)
final class WebCostMeasurementTest {
  private static final int POLLS = Integer.getInteger("nyala.load.rounds", 12);
  private static final int WARM_UP_POLLS = 30;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /** The requests of one update of the overview. */
  private static final List<String> PATHS =
      List.of(
          "/api/ui/query-counts?minutes=60",
          "/api/ui/queries?state=COMPILING,QUEUED,RUNNING&limit=10",
          "/api/v1/pools",
          "/api/ui/cluster");

  private final HttpClient client =
      HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

  @Test
  void measureTheOverviewBesidePointQueries() throws Exception {
    String ticket = KerberosUser.login(TestSandbox.get(), "admin").spnegoAuthorizationHeader();
    send(request("/api/ui/me").header("Authorization", ticket));
    ProcessHandle coordinator = TestSandbox.get().process("coordinator").handle().orElseThrow();
    try (QueryingSessions sessions = new QueryingSessions("admin", 4)) {
      sessions.start("SELECT n_regionkey FROM tpch.nation WHERE n_nationkey = 7");
      poll(WARM_UP_POLLS, Duration.ZERO);
      int[] unused = sessions.takeCounts();
      Map<Path, Long> before = nanosByWebThread(coordinator);
      Duration processBefore = coordinator.info().totalCpuDuration().orElseThrow();
      poll(POLLS, POLL_INTERVAL);
      Duration process = coordinator.info().totalCpuDuration().orElseThrow().minus(processBefore);
      long webNanos =
          nanosByWebThread(coordinator).entrySet().stream()
              .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
              .sum();
      System.out.printf(
          "%d polls, %d queries: %.1f ms of CPU per poll; %.2f %% of the coordinator's %d ms%n",
          POLLS,
          IntStream.of(sessions.takeCounts()).sum(),
          webNanos / 1e6 / POLLS,
          100.0 * webNanos / process.toNanos(),
          process.toMillis());
      assertThat(sessions.failures).isEmpty();
    }
  }

  private void poll(int count, Duration pause) throws Exception {
    for (int i = 0; i < count; i++) {
      LockSupport.parkNanos(pause.toNanos());
      for (String path : PATHS) {
        send(request(path));
      }
    }
  }

  private static HttpRequest.Builder request(String path) throws IOException {
    return HttpRequest.newBuilder(URI.create(TestSandbox.get().endpoints().get("http") + path));
  }

  private void send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.uri() + ": " + response.body()).isEqualTo(200);
  }

  /** Returns the processor time of each thread of the web interface, by its directory in /proc. */
  private static Map<Path, Long> nanosByWebThread(ProcessHandle process) throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    try (Stream<Path> threads =
        Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
      for (Path thread : threads.toList()) {
        try {
          String name = Files.readString(thread.resolve("comm"));
          if (name.startsWith("nyala-http") || name.startsWith("nyala-web")) {
            String figures = Files.readString(thread.resolve("schedstat"));
            nanos.put(thread, Long.parseLong(figures.substring(0, figures.indexOf(' '))));
          }
        } catch (IOException threadHasEnded) {
          nanos.remove(thread);
        }
      }
    }
    return nanos;
  }
}
