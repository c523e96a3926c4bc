package io.nyala.inprocess.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.plan.TaskSpec;
import io.nyala.engine.task.QueryRequest;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.plan.Distribution;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The width of stages on 200 executors, for a user under a row filter and without statistics. */
@Tag("ci")
final class StageWidthTest {
  private static final String JOIN =
      "select c.id, count(s.region) from sales s full join customers c on s.cust = c.id group by c.id order by 1";

  @Test
  void aSmallJoinNeedsFewCallsAndHiddenBytesChangeNothingVisible(@TempDir Path directory)
      throws Exception {
    try (LocalServer server =
        LocalServer.withSettings(directory, Map.of(LocalServer.EXECUTORS_KEY, "200"))) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      for (String sql :
          List.of(
              "set hive.stats.autogather=false",
              "create table sales (cust bigint, region string) stored as textfile",
              "insert into sales values (1, 'EU'), (2, 'EU'), (2, 'US')",
              "create table customers (id bigint)",
              "insert into customers values (1), (2), (3)",
              "create table regions (name string)",
              "insert into regions select if(i = 0, 'EU', i) from (select posexplode(split(space(999), ' ')) as (i, e)) n")) {
        assertThat(admin.ask(sql).error()).isEmpty();
      }
      TestAccessControl policies =
          new TestAccessControl()
              .allow("ann", "default/sales")
              .allow("ann", "default/customers")
              .rowFilter("ann", "default.sales", "region = 'EU'");
      List<String> calls = new CopyOnWriteArrayList<>();
      List<TaskSpec> tasks = new CopyOnWriteArrayList<>();
      server
          .cluster()
          .listen(
              (method, request) -> {
                calls.add(method);
                if (method.equals(TaskProtocol.CREATE)) {
                  tasks.addAll(QueryRequest.decode(ByteBuffer.wrap(request)).tasks());
                }
              });

      StatementOutcome small = server.client("ann", policies).ask(JOIN);
      assertThat(small.rows()).hasSize(3);
      assertThat(calls).hasSizeLessThan(200);
      Map<Integer, Long> widths = widthsOfHashStages(tasks);
      assertThat(widths).isNotEmpty();

      // Few visible rows are no reason to repartition all rows for the join of a row filter.
      policies
          .allow("bob", "default/sales")
          .allow("bob", "default/customers")
          .rowFilter("bob", "default.sales", "region in (select name from regions)");
      calls.clear();
      assertThat(server.client("bob", policies).ask(JOIN).rows()).isEqualTo(small.rows());
      assertThat(calls).hasSizeLessThan(200);

      Files.writeString(
          server.location("sales").resolve("hidden"),
          ("2\001" + "x".repeat(1000) + "\n").repeat(40_000));
      assertThat(admin.ask("refresh sales").error()).isEmpty();
      tasks.clear();
      StatementOutcome large = server.client("ann", policies).ask(JOIN);
      assertThat(widthsOfHashStages(tasks)).isEqualTo(widths);
      assertThat(large).isEqualTo(small);

      // A table that reaches the limit of its count may be of any size.
      Files.writeString(server.location("sales").resolve("hidden"), "2\001EU\n".repeat(530_000));
      assertThat(admin.ask("refresh sales").error()).isEmpty();
      tasks.clear();
      assertThat(server.client("ann", policies).ask(JOIN).rows()).hasSize(3);
      assertThat(widthsOfHashStages(tasks)).containsValue(200L);
    }
  }

  private static Map<Integer, Long> widthsOfHashStages(List<TaskSpec> tasks) {
    return tasks.stream()
        .filter(task -> task.fragment().distribution() == Distribution.HASH)
        .collect(Collectors.groupingBy(task -> task.id().fragment(), Collectors.counting()));
  }
}
