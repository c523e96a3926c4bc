package io.nyala.inprocess.noninterference;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.noninterference.Worlds.Policy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nothing that a user can ask depends on what policies hide from him: two databases that differ in
 * that alone give the same answers, and the answers of one without the hidden. {@code
 * -Dnyala.secrecy.scripts=10000} asks more, {@code -Dnyala.secrecy.seed=N} begins elsewhere, {@code
 * -Dnyala.secrecy.state=FILE} goes on where the last run with this file ended. A failure prints its
 * seed and stays as a file in {@code target/secrecy}.
 */
@Tag("ci")
class NonInterferenceTest {
  private static final int SCRIPTS = Integer.getInteger("nyala.secrecy.scripts", 120);
  private static final long SEED = Long.getLong("nyala.secrecy.seed", 1);
  private static final String STATE = System.getProperty("nyala.secrecy.state", "");
  private static final int MOST_FAILURES = Integer.getInteger("nyala.secrecy.failures", 10);

  private static final int REPORTED = 100;

  /** Clients, whose waits are the others' time. */
  static final int AT_A_TIME = 4;

  @TempDir private static Path directory;
  private static Databases databases;

  @BeforeAll
  static void create() throws Exception {
    databases = Databases.create(directory);
  }

  @AfterAll
  static void close() {
    databases.close();
  }

  @Test
  void hiddenRowsAndValuesDoNotShow() throws Exception {
    Tally tally = STATE.isEmpty() ? new Tally(SEED) : Tally.load(Path.of(STATE), SEED);
    AtomicInteger left = new AtomicInteger(SCRIPTS);
    ExecutorService clients = Executors.newFixedThreadPool(AT_A_TIME);
    List<Future<?>> done = new ArrayList<>();
    for (int number = 0; number < AT_A_TIME; number++) {
      NonInterferenceRun run = new NonInterferenceRun(databases, tally, number);
      done.add(clients.submit(() -> ask(run, left, tally)));
    }
    for (Future<?> each : done) {
      each.get();
    }
    clients.shutdown();
    System.out.println(tally);
    tally.save(Path.of("target", "secrecy"));
    assertThat(tally.failures()).as(tally.toString()).isEmpty();
    assertThat(tally.successes()).as(tally.toString()).isGreaterThan(0.7);
    assertThat(tally.hidden()).as(tally.toString()).isGreaterThan(0.3);
  }

  private static Void ask(NonInterferenceRun run, AtomicInteger left, Tally tally)
      throws IOException {
    for (int i = left.getAndDecrement();
        i > 0 && tally.failures().size() < MOST_FAILURES;
        i = left.getAndDecrement()) {
      long seed = tally.nextSeed();
      run.ask(seed);
      if (i % REPORTED == 0) {
        long seconds =
            ProcessHandle.current().info().totalCpuDuration().map(Duration::toSeconds).orElse(0L);
        System.out.println("to seed " + seed + " in " + seconds + " s of CPU: " + tally);
        if (!STATE.isEmpty()) {
          tally.keep(Path.of(STATE));
        }
      }
    }
    return null;
  }

  /** Each question about each table, in the order in which a curious user would go on. */
  @Test
  void whatIsKnownOfTablesDoesNotShowTheHidden() {
    Tally tally = new Tally(SEED);
    NonInterferenceRun run = new NonInterferenceRun(databases, tally, 0);
    for (String text : CatalogQuestions.TEXTS) {
      for (String table : text.contains("$t") ? CatalogQuestions.TABLES : List.of("w")) {
        run.ask(CatalogQuestions.of(text, table, "n", 2).replace("mine.own", "mine.own0"));
      }
    }
    assertThat(tally.failures()).isEmpty();
  }

  @Test
  void findsAFilterThatIsNotThere() {
    findsOut(
        changed("u", new Policy("", Worlds.POLICIES.get("u").masks())), text -> text, "\\bu a");
  }

  @Test
  void findsAMaskThatIsNotThere() {
    findsOut(
        changed("w", new Policy(Worlds.POLICIES.get("w").filter(), Map.of())),
        text -> text,
        "\\bw a");
  }

  /** As in an engine that writes the policy's condition beside the user's. */
  @Test
  void findsConditionsThatRunBeforeThePolicy() {
    Policy policy = Worlds.POLICIES.get("t");
    findsOut(
        changed("t", new Policy("", policy.masks())),
        text -> RandomStatements.filteredAfterwards(text, "t", policy.filter()),
        "^select .*from t where not \\('x'");
  }

  private static Map<String, Policy> changed(String table, Policy policy) {
    Map<String, Policy> policies = new HashMap<>(Worlds.POLICIES);
    policies.put(table, policy);
    return policies;
  }

  /**
   * @param change of each statement
   * @param part of the statements that are asked: others would only take time
   */
  private static void findsOut(
      Map<String, Policy> policies, UnaryOperator<String> change, String part) {
    Tally tally = new Tally(SEED);
    NonInterferenceRun run = new NonInterferenceRun(databases, tally, policies, change);
    Pattern pattern = Pattern.compile(part);
    for (int i = 0; i < 5_000 && tally.failures().isEmpty(); i++) {
      if (run.has(SEED + i, pattern)) {
        run.ask(SEED + i);
      }
    }
    assertThat(tally.failures()).isNotEmpty();
    assertThat(tally.failures().get(0)).contains("tells what is hidden");
  }
}
