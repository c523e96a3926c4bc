package io.nyala.it.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Twenty sessions create, fill and drop partitioned tables and databases. Each session does so
 * once, and then repeats it until {@code -Dnyala.test.ddl.seconds} have passed.
 */
@Tag("ci")
@ExtendWith(TestSandbox.class)
final class ConcurrentDdlTest {
  private static final int SESSIONS = 20;
  private static final long SECONDS = Long.getLong("nyala.test.ddl.seconds", 10);
  private static final long HANG_SECONDS = 300;

  private static final List<String> TABLES =
      List.of(
          "create table %s (i int) partitioned by (p int) stored as orc",
          "create external table %s (i int) partitioned by (p int) tblproperties ('external.table.purge'='true')",
          "create transactional table %s (i int) partitioned by (p int) stored as orc",
          "create table %s (i int) partitioned by (p int) stored by iceberg");

  private final LongSummaryStatistics millis = new LongSummaryStatistics();

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // the sessions have a limit that follows the property
  void noStatementFailsOrStalls() throws Exception {
    long earlierTimeouts = countLockTimeouts();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    List<Callable<Void>> sessions = new ArrayList<>();
    for (int i = 0; i < SESSIONS; i++) {
      int number = i;
      sessions.add(() -> runSession(number, deadline));
    }
    ExecutorService threads = Executors.newFixedThreadPool(SESSIONS);
    try {
      for (Future<Void> session :
          threads.invokeAll(sessions, SECONDS + HANG_SECONDS, TimeUnit.SECONDS)) {
        assertThat(session.isCancelled()).as("a session hangs").isFalse();
        session.get();
      }
    } finally {
      threads.shutdownNow();
      System.out.printf(
          "%d statements, mean %.0f ms, longest %d ms%n",
          millis.getCount(), millis.getAverage(), millis.getMax());
    }
    assertThat(countLockTimeouts())
        .as("timeouts in metastore.log")
        .isLessThanOrEqualTo(earlierTimeouts);
    try (TestClient client = TestClient.of("admin")) {
      assertThat(client.rows("show databases")).noneMatch(name -> name.startsWith("churn_"));
    }
  }

  /**
   * Counts the waits for a row or a connection that ran out. The metastore hides them by retrying.
   */
  private static long countLockTimeouts() throws IOException {
    Path log = TestSandbox.get().layout().root().resolve("log/metastore.log");
    try (Stream<String> lines = Files.lines(log, ISO_8859_1)) {
      return lines
          .filter(
              line ->
                  line.contains("could not be obtained within")
                      || line.contains("Connection is not available"))
          .count();
    }
  }

  private Void runSession(int number, long deadline) throws SQLException {
    SplittableRandom random = new SplittableRandom(number);
    String database = "churn_" + number;
    try (TestClient client = TestClient.of("admin")) {
      do {
        run(client, "create database " + database);
        try {
          // Rounds differ in length, so that drops meet the writes of other sessions.
          for (int table = random.nextInt(5) == 0 ? 1 : 0; table >= 0; table--) {
            useTable(client, database + ".t" + table, random);
          }
        } finally {
          run(client, "drop database " + database + " cascade");
        }
      } while (System.nanoTime() - deadline < 0);
    }
    return null;
  }

  private void useTable(TestClient client, String table, SplittableRandom random)
      throws SQLException {
    String create = TABLES.get(random.nextInt(TABLES.size()));
    run(client, create.formatted(table));
    run(client, "insert into " + table + " values (1, 1), (2, 2)");
    String sum = "3";
    if (!create.endsWith("iceberg") && random.nextBoolean()) {
      run(client, "alter table " + table + " add partition (p=3)");
      run(client, "alter table " + table + " drop partition (p=1)");
      sum = "2";
    }
    assertThat(run(client, "select sum(i) from " + table)).as(create, table).containsExactly(sum);
    if (random.nextInt(4) == 0) {
      run(client, "drop table " + table);
    }
  }

  private List<String> run(TestClient client, String sql) throws SQLException {
    long begin = System.nanoTime();
    try {
      return client.rows(sql);
    } catch (SQLException e) {
      throw new SQLException(sql + ": " + e.getMessage(), e);
    } finally {
      synchronized (millis) {
        millis.accept(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
      }
    }
  }
}
