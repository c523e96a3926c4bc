package io.nyala.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestSandbox;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Several sessions of Nyala and one of another engine change a {@link SharedTable} at the same
 * time, while Nyala's processes are killed. The seed fixes the statements of each writer and the
 * order of the kills, but not their timing.
 *
 * <p>After each statement, the table must have a whole and recent state of each writer's rows, and
 * two shared counters must have lost no update. A statement whose connection broke has changed all
 * its rows or none, and any other failed statement of Nyala none. No lock, open transaction or
 * running compaction may be left.
 */
@ExtendWith(TestSandbox.class)
@EnabledIfSystemProperty(named = "nyala.peers", matches = ".*(hive|spark).*")
@Timeout(value = 1, unit = TimeUnit.DAYS)
final class RandomWritersTest {
  private static final long SEED = Long.getLong("nyala.writers.seed", 1);
  private static final int SECONDS = Integer.getInteger("nyala.writers.seconds", 240);
  private static final int SESSIONS = Integer.getInteger("nyala.writers.sessions", 3);

  /** The mean time between a restart and the next kill; 0 for no kills. */
  private static final int KILL_SECONDS = Integer.getInteger("nyala.writers.kill.seconds", 30);

  /**
   * Longer than the minute for which queries share a transaction, but shorter than the five minutes
   * after which the metastore aborts transactions itself.
   */
  private static final Duration CLEANUP_LIMIT = Duration.ofSeconds(90);

  private final NyalaEngine nyala = new NyalaEngine();
  private final List<SqlEngine> engines = new ArrayList<>();
  private final CountDownLatch stop = new CountDownLatch(1);

  @BeforeEach
  void resetDatabase() throws IOException, SQLException {
    NyalaEngine.resetDatabase();
  }

  @AfterEach
  void closeEngines() {
    engines.forEach(SqlEngine::close);
    nyala.close();
  }

  @Test
  @EnabledIfSystemProperty(named = "nyala.peers", matches = ".*hive.*")
  void hiveAndNyalaKeepEachOthersWrites() throws Exception {
    SharedTable.createNumbers(nyala, false);
    nyala.run(
        "create transactional table shared (id int, amount int) partitioned by (part int) "
            + (SEED % 2 == 0 ? "clustered by (id) into 2 buckets " : "")
            + "stored as orc");
    nyala.run("select * from shared");
    assertThat(openWork()).as("the query's transaction, which needs serviceadmin").isNotEmpty();
    engines.add(new HiveEngine());
    runWriters();
  }

  @Test
  @EnabledIfSystemProperty(named = "nyala.peers", matches = ".*spark.*")
  void sparkAndNyalaKeepEachOthersWrites() throws Exception {
    SharedTable.createNumbers(nyala, true);
    nyala.run(
        "create table shared (id int, amount int) partitioned by (part int) stored by iceberg "
            + switch (Math.floorMod(SEED, 3)) {
              case 0 -> RoundTripTest.icebergProperties(2, "copy-on-write");
              case 1 -> RoundTripTest.icebergProperties(2, "merge-on-read");
              default -> RoundTripTest.icebergProperties(3, "merge-on-read");
            });
    engines.add(new SparkEngine());
    runWriters();
  }

  private void runWriters() throws Exception {
    for (int i = 0; i < SESSIONS; i++) {
      engines.add(new NyalaEngine());
    }
    SharedTable table = new SharedTable(nyala, "shared", engines.size());
    List<RandomWriter> writers = new ArrayList<>();
    for (SqlEngine engine : engines) {
      RandomWriter writer = new RandomWriter(engine, table, writers.size(), SEED);
      writer.write(OwnedRows.Operation.INSERT); // The first write of an engine takes long.
      assertThat(writer.committedWrites()).as("the first write of %s", writer).isOne();
      writers.add(writer);
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<?>> running = new ArrayList<>();
      writers.forEach(writer -> running.add(threads.submit(() -> writeUntilStopped(writer))));
      Future<Map<String, Integer>> kills = threads.submit(this::killUntilStopped);
      boolean unused = stop.await(SECONDS, TimeUnit.SECONDS);
      stop.countDown();
      System.out.println("seed " + SEED + ", killed " + kills.get());
      for (Future<?> writer : running) {
        writer.get();
      }
    } finally {
      threads.shutdownNow();
      writers.forEach(writer -> System.out.println("seed " + SEED + ", " + writer));
    }
    for (RandomWriter writer : writers) {
      writer.verify();
      assertThat(writer.committedWrites()).as("committed writes of %s", writer).isGreaterThan(1);
    }
    assertNothingIsLeftOpen();
  }

  private Void writeUntilStopped(RandomWriter writer) throws SQLException {
    try {
      while (stop.getCount() > 0) {
        writer.step();
      }
      return null;
    } finally {
      stop.countDown();
    }
  }

  /** Kills processes with SIGKILL and starts them again. Returns how often each was killed. */
  private Map<String, Integer> killUntilStopped() throws IOException, InterruptedException {
    Random random = new Random(SEED);
    Map<String, Integer> kills = new TreeMap<>();
    for (int kill = 0; KILL_SECONDS > 0; kill++) {
      if (stop.await(KILL_SECONDS * (500L + random.nextInt(1_000)), TimeUnit.MILLISECONDS)) {
        break;
      }
      String process = kill % 2 == 0 ? "coordinator" : "executor" + (1 + random.nextInt(2));
      System.out.println(LocalTime.now(ZoneOffset.UTC) + " killing " + process);
      TestSandbox.get().process(process).kill();
      TestSandbox.get().restart(process, TestSandbox.options());
      kills.merge(process, 1, Integer::sum);
    }
    return kills;
  }

  private void assertNothingIsLeftOpen() throws SQLException {
    nyala.close(); // The coordinator of this session may have been killed.
    long deadline = System.nanoTime() + CLEANUP_LIMIT.toNanos();
    while (!openWork().isEmpty() && System.nanoTime() < deadline) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
    assertThat(openWork()).as("locks, open transactions and running compactions").isEmpty();
  }

  private List<String> openWork() throws SQLException {
    List<String> open = new ArrayList<>(nyala.run("show locks"));
    nyala.run("show transactions").stream()
        .filter(row -> row.contains("|OPEN|"))
        .forEach(open::add);
    open.addAll(nyala.run("show compactions shared status 'working'"));
    return open;
  }
}
