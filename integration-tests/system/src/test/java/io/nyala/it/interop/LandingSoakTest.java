package io.nyala.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxOptions;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Lands a topic while it is being filled, and while the coordinator, the executors, the broker and
 * the active NameNode are killed with SIGKILL. Two sessions compete for each target. The seed fixes
 * the victims and the delays before the kills, but not what the processes do at those moments.
 */
@ExtendWith(TestSandbox.class)
@EnabledIfSystemProperty(named = "nyala.landing.soak", matches = "true")
@Timeout(value = 1, unit = TimeUnit.DAYS)
final class LandingSoakTest {
  private static final long SEED = Long.getLong("nyala.landing.seed", 1);
  private static final long RECORDS = Long.getLong("nyala.landing.records", 10_000_000);
  private static final int KILLS = Integer.getInteger("nyala.landing.kills", 50);
  private static final List<String> KINDS =
      List.of(
          System.getProperty("nyala.landing.tables", "plain,transactional,iceberg").split(",", -1));

  private static final int SESSIONS_PER_TABLE = 2;
  private static final int BATCHES_PER_KILL = 4;
  private static final int MAX_KILL_DELAY_MILLIS = 5_000;
  private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(15);

  /** The SQLSTATE of a landing that refuses to continue, which no kill may cause. */
  private static final String INTERRUPTED = "55000";

  private final CountDownLatch stop = new CountDownLatch(1);

  /** The number of runs by their SQLSTATE, or "ok". */
  private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();

  /** Counts the successful runs of one session. */
  private final List<Semaphore> successes = new ArrayList<>();

  @Test
  void eachRecordIsLandedOnce() throws Exception {
    NyalaEngine.resetDatabase();
    ExecutorService threads = Executors.newCachedThreadPool();
    try (NyalaEngine nyala = new NyalaEngine();
        ClickTopic topic = new ClickTopic(nyala, RECORDS)) {
      List<Future<?>> sessions = new ArrayList<>();
      for (String kind : KINDS) {
        nyala.run(ClickTopic.createTarget(table(kind), kind));
        for (int i = 0; i < SESSIONS_PER_TABLE; i++) {
          Semaphore succeeded = new Semaphore(0);
          successes.add(succeeded);
          sessions.add(threads.submit(() -> landUntilStopped(table(kind), succeeded)));
        }
      }
      fillAndKill(topic, threads);
      stop.countDown();
      for (Future<?> session : sessions) {
        session.get();
      }
      try (NyalaEngine last = new NyalaEngine()) {
        for (String kind : KINDS) {
          last.run(ClickTopic.land(table(kind), RECORDS));
          topic.assertLandedOnce(last, table(kind));
          System.out.println(
              kind
                  + ": files "
                  + last.run("select count(distinct input__file__name) from " + table(kind)));
        }
      }
    } finally {
      stop.countDown();
      threads.shutdownNow();
      System.out.println("seed " + SEED + ", outcomes of runs " + outcomes);
    }
  }

  private static String table(String kind) {
    return "landed_" + kind;
  }

  /** Sends a share of the records for each kill, so that every kill meets running batches. */
  private void fillAndKill(ClickTopic topic, ExecutorService threads) throws Exception {
    Random random = new Random(SEED);
    List<String> victims = new ArrayList<>();
    for (int kill = 0; kill < KILLS; kill++) {
      if (victims.isEmpty()) {
        victims.addAll(
            List.of("coordinator", "executor" + (1 + random.nextInt(2)), "kafka", "namenode"));
        Collections.shuffle(victims, random);
      }
      awaitSuccessOfAllSessions();
      long first = RECORDS * kill / KILLS;
      long end = RECORDS * (kill + 1) / KILLS;
      Future<?> sent = threads.submit(() -> topic.send(first, end));
      TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_KILL_DELAY_MILLIS));
      killAndRestart(victims.remove(0));
      sent.get();
    }
    awaitSuccessOfAllSessions();
  }

  private void awaitSuccessOfAllSessions() throws InterruptedException {
    successes.forEach(Semaphore::drainPermits);
    for (Semaphore succeeded : successes) {
      boolean hasSucceeded = succeeded.tryAcquire(RECOVERY_LIMIT.toSeconds(), TimeUnit.SECONDS);
      assertThat(outcomes).doesNotContainKey(INTERRUPTED);
      assertThat(hasSucceeded).as("a session has recovered; outcomes %s", outcomes).isTrue();
    }
  }

  private static void killAndRestart(String victim) throws IOException, InterruptedException {
    Sandbox sandbox = TestSandbox.get();
    String process =
        victim.equals("namenode")
            ? sandbox.hdfsControl().awaitActiveNameNode(Optional.empty(), RECOVERY_LIMIT)
            : victim;
    System.out.println(LocalTime.now(ZoneOffset.UTC) + " killing " + process);
    sandbox.process(process).kill();
    sandbox.restart(process, TestSandbox.options().withService(SandboxOptions.KAFKA));
  }

  private Void landUntilStopped(String table, Semaphore succeeded) throws InterruptedException {
    long batchSize = Math.max(1, RECORDS / KILLS / BATCHES_PER_KILL);
    try (NyalaEngine session = new NyalaEngine()) {
      long pauseMillis;
      do {
        try {
          session.run(ClickTopic.land(table, batchSize));
          outcomes.merge("ok", 1, Integer::sum);
          succeeded.release();
          pauseMillis = 500;
        } catch (SQLException e) {
          if (outcomes.merge(String.valueOf(e.getSQLState()), 1, Integer::sum) <= 3) {
            System.out.println(table + ": " + e.getMessage());
          }
          pauseMillis = 2_000;
        }
      } while (!stop.await(pauseMillis, TimeUnit.MILLISECONDS));
    }
    return null;
  }
}
