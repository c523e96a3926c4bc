package io.nyala.server.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nyala.engine.cost.CostReport;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.server.cost.LedgerKey.Category;
import io.nyala.server.store.SharedFiles;
import io.nyala.server.testing.TestServices;
import io.nyala.server.web.TestWebServer;
import io.nyala.server.web.route.CostRoutes;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.cost.CostAccount;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject.ServiceObject;
import io.nyala.spi.session.CancellationToken;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CostLedgerTest {
  private static final LedgerConfig CONFIG = new LedgerConfig("costs", Duration.ofMinutes(1), 3);

  /** A directory in memory whose writes can fail after some bytes. */
  private static final class Directory implements SharedFiles {
    final Map<String, byte[]> files = new TreeMap<>();
    int bytesBeforeFailure = -1;
    Runnable afterNextListing = () -> {};

    @Override
    public OutputStream create(String name) {
      return new ByteArrayOutputStream() {
        @Override
        public void close() throws IOException {
          boolean fails = bytesBeforeFailure >= 0;
          files.put(name, Arrays.copyOf(buf, fails ? Math.min(bytesBeforeFailure, count) : count));
          if (fails) {
            throw new IOException("HDFS is down");
          }
        }
      };
    }

    @Override
    public InputStream open(String name) throws IOException {
      byte[] content = files.get(name);
      if (content == null) {
        throw new FileNotFoundException(name);
      }
      return new ByteArrayInputStream(content);
    }

    @Override
    public void delete(String name) {
      files.remove(name);
    }

    @Override
    public List<String> list() {
      List<String> names = List.copyOf(files.keySet());
      Runnable action = afterNextListing;
      afterNextListing = () -> {};
      action.run();
      return names;
    }
  }

  /** The cost meters and the ledger of one coordinator process. */
  private final class LedgerProcess {
    final CoordinatorCosts costs = TestServices.costs(() -> now);
    final List<CompletableFuture<CostReport>> reports = new ArrayList<>();
    final CostLedger ledger = new CostLedger(CONFIG, costs, directory, () -> reports);

    CostMeter charge(String user, long calls) {
      CostMeter meter =
          costs
              .startMeasuringStatement(
                  user, StatementWorkload.inPersonalPool(user), new CancellationToken())
              .meter();
      meter.add(Cost.ofCalls(calls, 0));
      return meter;
    }

    List<String> jsonLines() {
      return CostTable.jsonLines(
          ledger.rows(LocalDate.MIN, LocalDate.MAX, key -> true),
          ledger.tenants(),
          CostTable.COLUMNS.stream().map(Column::name).collect(toSet()));
    }

    void save() {
      try {
        ledger.save();
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
    }

    /** Returns the NameNode calls of users, under keys of the form "day user". */
    Map<String, Long> calls() {
      Map<String, Long> calls = new TreeMap<>();
      ledger
          .rows(LocalDate.MIN, LocalDate.MAX, key -> true)
          .forEach(
              (key, amount) -> {
                if (key.category() == Category.USER) {
                  String name = key.day().getDayOfMonth() + " " + key.account().user();
                  calls.merge(name, amount.cost().nameNodeCalls(), Long::sum);
                }
              });
      return calls;
    }
  }

  private final Directory directory = new Directory();
  private Instant now = Instant.parse("2026-03-10T23:00:00Z");
  private final LedgerProcess first = new LedgerProcess();
  private final LedgerProcess second = new LedgerProcess();

  @Test
  void coversAllCoordinatorsAndOutlivesThem() {
    first.charge("alice", 1);
    second.charge("alice", 10);
    second.save();
    assertThat(first.calls()).isEqualTo(Map.of("10 alice", 11L));
    first.ledger.close();
    assertThat(new LedgerProcess().calls()).isEqualTo(Map.of("10 alice", 11L));
  }

  @Test
  void repeatedSavesCountOnceAndLeaveOneFile() {
    for (int i = 0; i < 12; i++) {
      first.charge("alice", 1);
      first.save();
      assertThat(second.calls()).isEqualTo(Map.of("10 alice", i + 1L)).isEqualTo(first.calls());
    }
    assertThat(directory.files).hasSize(1);
  }

  @Test
  void failedSavesLoseNothingAndCountNothingTwice() {
    first.charge("alice", 1);
    first.save();
    first.charge("alice", 10);
    now = now.plus(Duration.ofHours(2));
    for (int bytes : new int[] {0, 40, Integer.MAX_VALUE}) {
      directory.bytesBeforeFailure = bytes;
      assertThatThrownBy(first.ledger::save).isInstanceOf(IOException.class);
      assertThat(second.calls()).isEqualTo(Map.of("10 alice", bytes > 40 ? 11L : 1L));
    }
    directory.bytesBeforeFailure = -1;
    first.save();
    assertThat(second.calls()).isEqualTo(Map.of("10 alice", 11L)).isEqualTo(first.calls());
    assertThat(directory.files).hasSize(2);
  }

  @Test
  void readerListsAgainIfAFileIsReplacedMeanwhile() {
    first.charge("alice", 1);
    first.save();
    first.charge("alice", 1);
    directory.afterNextListing = first::save;
    assertThat(second.calls()).isEqualTo(Map.of("10 alice", 2L));
  }

  @Test
  void statementIsSplitAtMidnightEvenIfTheClockGoesBack() {
    CostMeter running = first.charge("alice", 1);
    now = now.plus(Duration.ofHours(2));
    running.addRemoteCost(Cost.ofCalls(10, 0));
    first.save();
    now = now.minus(Duration.ofHours(2));
    running.addRemoteCost(Cost.ofCalls(100, 0));
    first.save();
    assertThat(first.calls()).isEqualTo(Map.of("10 alice", 1L, "11 alice", 110L));
  }

  @Test
  void expiredDaysOfAllCoordinatorsAreDeleted() {
    first.charge("alice", 1);
    first.save();
    directory.files.put("notes.txt", new byte[0]);
    now = now.plus(Duration.ofDays(2));
    second.save();
    assertThat(second.calls()).containsKey("10 alice");
    now = now.plus(Duration.ofDays(1));
    second.save();
    assertThat(directory.files.keySet())
        .contains("notes.txt")
        .noneMatch(name -> name.startsWith("2026-03-10"));
  }

  @Test
  void chargesReportsOfExecutorsAlthoughAnotherExecutorFails() {
    Map<CostAccount, Cost> late = Map.of(new CostAccount("etl", "bob", true), Cost.ofCalls(7, 0));
    CostReport report = CostReport.decode(new CostReport(Cost.ofCalls(2, 0), late).encode());
    first.reports.add(CompletableFuture.failedFuture(new IOException("lost")));
    first.reports.add(CompletableFuture.completedFuture(report));
    first.save();
    assertThat(second.calls()).isEqualTo(Map.of("10 bob", 7L));
    assertThat(second.jsonLines())
        .anyMatch(line -> line.matches(".*executor_overhead.*\"namenode_calls\":2,.*"));
  }

  @Test
  void readsVersionOne() throws IOException {
    try (InputStream fixture = requireNonNull(getClass().getResourceAsStream("version-1.json"))) {
      directory.files.put("2026-03-09_0a1b-2c_17.json", fixture.readAllBytes());
    }
    assertThat(first.jsonLines())
        .containsExactlyInAnyOrder(
            "{\"day\":\"2026-03-09\",\"category\":\"user\",\"pool\":\"etl\",\"user_name\":\"alice\","
                + "\"protected\":false,\"statements\":3,\"cpu_seconds\":2.5,\"memory_gib_hours\":0.5,"
                + "\"read_bytes\":1000,\"written_bytes\":200,\"namenode_calls\":30,"
                + "\"metastore_calls\":4,\"budget_wait_seconds\":0.5,"
                + "\"stored_bytes\":null,\"tenant\":null}",
            "{\"day\":\"2026-03-09\",\"category\":\"executor_overhead\",\"pool\":null,"
                + "\"user_name\":null,\"protected\":false,\"statements\":0,\"cpu_seconds\":1.0,"
                + "\"memory_gib_hours\":0.0,\"read_bytes\":0,\"written_bytes\":0,"
                + "\"namenode_calls\":2,\"metastore_calls\":0,\"budget_wait_seconds\":0.0,"
                + "\"stored_bytes\":null,\"tenant\":null}");
  }

  @Test
  void refusesAnUnknownVersionInsteadOfShowingTooLittle() {
    directory.files.put("2026-03-09_0a_1.json", "{\"version\":2}".getBytes(UTF_8));
    assertThatThrownBy(first::calls)
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("format version 2");
  }

  @Test
  void pageShowsUsersOnlyTheirOwnUnprotectedCosts() throws Exception {
    CostMeter meter = first.charge("alice", 1);
    meter.markHiddenFromUser();
    meter.addRemoteCost(Cost.ofCalls(10, 0));
    first.charge("bob", 100);
    first.save();
    TestAccessControl policies = new TestAccessControl();
    MonitoringAccess access = TestServices.monitoringAccess(policies, Set.of("hue"), entry -> {});
    try (TestWebServer web =
        new TestWebServer(access, new CostRoutes(second.ledger, access)::addTo)) {
      JsonNode own = new JsonMapper().readTree(web.get("alice", "/api/ui/costs").body());
      assertThat(own.findValuesAsText("nameNodeCalls")).containsOnly("1");
      assertThat(own.findValuesAsText("name"))
          .containsOnly("user", "user alice", "alice", "2026-03-10", "2026-03");
      JsonNode all = new JsonMapper().readTree(web.get("hue", "/api/ui/costs?days=1").body());
      assertThat(all.path("users").findValuesAsText("nameNodeCalls")).containsOnly("11", "100");
      assertThat(all.findValuesAsText("name")).contains("coordinator_overhead");
      assertThat(web.get("alice", "/api/ui/costs?days=x").statusCode()).isEqualTo(400);

      policies.allow("bob", AccessAction.SERVICEADMIN, new ServiceObject().path());
      assertThat(web.get("bob", "/api/ui/costs").body()).contains("alice");
      policies.rowFilter("hue", "sys.costs", "user_name <> 'bob'");
      assertThat(web.get("hue", "/api/ui/costs").statusCode()).isEqualTo(403);
    }
  }

  @Test
  void downloadHasOneMonthAndKeepsNamesAsText() throws Exception {
    now = Instant.parse("2026-03-31T23:00:00Z");
    first.charge("=1+\"x\",y", 1);
    now = now.plus(Duration.ofHours(2));
    first.charge("bob", 10);
    try (TestWebServer web =
        new TestWebServer(new CostRoutes(first.ledger, TestWebServer.ACCESS)::addTo)) {
      assertThat(web.get("hue", "/api/ui/costs.csv?month=2026-03").body().lines().skip(1))
          .containsExactly(
              "2026-03,user,\"user =1+\"\"x\"\",y\",\"'=1+\"\"x\"\",y\",0,0.000,0.000000,0,0,1,0,0.000,");
      assertThat(web.get("alice", "/api/ui/costs.csv?month=2026-04").body()).doesNotContain("bob");
      assertThat(web.get("hue", "/api/ui/costs?month=2026-04").body())
          .contains("bob", "[\"2026-04\",\"2026-03\"]")
          .doesNotContain("=1");
      assertThat(web.get("hue", "/api/ui/costs.csv?month=2026-13").statusCode()).isEqualTo(400);
    }
  }
}
