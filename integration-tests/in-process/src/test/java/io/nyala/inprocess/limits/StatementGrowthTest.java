package io.nyala.inprocess.limits;

import static io.nyala.inprocess.limits.ScaledStatement.deep;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.ErrorKind;
import io.nyala.spi.error.NyalaException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs deep and wide statements at a usual size and at ten times that size. The larger statement
 * must be answered with at most 15 times the work, or be clearly refused. Work is counted in
 * allocated bytes, which do not depend on the load of the machine.
 *
 * <p>{@code -Dnyala.growth.scale=5} multiplies all sizes, {@code -Dnyala.growth.seed=N} chooses and
 * nests other arguments, and {@code -Dnyala.growth.statements=REGEX} selects statements.
 */
final class StatementGrowthTest {
  private static final int SCALE = Integer.getInteger("nyala.growth.scale", 1);
  private static final long SEED = Long.getLong("nyala.growth.seed", 1);
  private static final Pattern SELECTED =
      Pattern.compile(System.getProperty("nyala.growth.statements", ""));
  private static final int MAX_WORK_FACTOR = 15;

  /** Also caps the memory, because a statement cannot hold more than it allocates. */
  private static final long MAX_ALLOCATED_BYTES = SCALE * (256L << 20);

  private static final long MAX_BYTES_AFTER_CANCEL = 128L << 20;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static QueryLab lab;

  private final List<String> failures = new ArrayList<>();

  @BeforeAll
  static void start() {
    // The expressions are prepared for compilation, but one row is too few to generate classes.
    lab = new QueryLab(64, new CompiledExpressions(1000));
    lab.withOptions(QueryOptions.DEFAULT);
    // With NULLs, functions such as hex do not double a value on each level.
    lab.table(
        "t",
        "a int, s string, x double, b boolean, d date, ts timestamp, y binary, list array<int>,"
            + " pairs map<string,string>",
        List.of(Arrays.asList(new Object[9])));
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @Test
  void clausesGrowInProportion() throws Exception {
    for (ScaledStatement statement : GrowingClauses.all()) {
      check(statement, SCALE == 1);
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void callsGrowInProportion() throws Exception {
    GrowingCalls calls = new GrowingCalls(lab, SCALE > 1 || SEED != 1);
    List<FunctionDefinition> functions =
        BuiltInFunctions.registry().functions().stream()
            .filter(function -> function.kind() != FunctionKind.REFUSED)
            .toList();
    List<String> uncalled = new ArrayList<>();
    for (FunctionDefinition function : functions) {
      Random random = new Random(SEED + function.name().hashCode());
      List<ScaledStatement> statements = List.of();
      for (String dialect : List.of("hive", "impala")) {
        if (statements.isEmpty()) {
          lab.setting("nyala.sql.dialect", dialect);
          statements = calls.of(function, random);
        }
      }
      for (ScaledStatement statement : statements) {
        check(statement, false);
      }
      if (statements.isEmpty()) {
        uncalled.add(function.name());
      }
    }
    lab.setting("nyala.sql.dialect", "hive");
    assertThat(failures).isEmpty();
    System.out.println("No arguments were found for " + uncalled);
    assertThat(uncalled).hasSizeLessThan(functions.size() / 3);
  }

  /** Cancels the planning of large statements at seeded points, and counts the work after that. */
  @Test
  void cancelledPlanningEnds() throws Exception {
    Random random = new Random(SEED);
    List<ScaledStatement> statements = new ArrayList<>(GrowingClauses.all());
    Collections.shuffle(statements, random);
    for (ScaledStatement statement : statements.subList(0, SCALE == 1 ? 6 : statements.size())) {
      String text = statement.text().apply(20 * SCALE * statement.usualSize());
      long cancelAt = THREADS.getTotalThreadAllocatedBytes() + random.nextInt(SCALE << 23);
      runUntil(cancelAt, () -> planOrRefuse(text));
      long limit = THREADS.getTotalThreadAllocatedBytes() + MAX_BYTES_AFTER_CANCEL;
      while (isPlanning()) {
        assertThat(THREADS.getTotalThreadAllocatedBytes()).as(statement.name()).isLessThan(limit);
        Thread.sleep(10);
      }
    }
  }

  private static void planOrRefuse(String text) {
    try {
      var unused = lab.plan(text, "cancelled");
    } catch (NyalaException e) {
      // The cancellation, or a limit.
    }
  }

  private static boolean isPlanning() {
    return Arrays.stream(THREADS.getThreadInfo(THREADS.getAllThreadIds()))
        .filter(Objects::nonNull)
        .anyMatch(thread -> thread.getThreadName().matches("nyala-(parse|.*-cancelled)"));
  }

  /** The refusal of nested calls gives this advice, so the optimizer must not nest them again. */
  @Test
  void subqueriesAvoidTheRepetitionOfOperands() throws Exception {
    String nested = deep(40, "select @ from t", "nullif(@, #)", "a").text().apply(40);
    assertThat(run(nested).refusal().map(NyalaException::code))
        .contains(ErrorCode.STATEMENT_TOO_LARGE);
    ScaledStatement chain =
        deep(40, "select a from @ where a > 0", "(select nullif(a, #) a from @) q", "t");
    assertThat(run(chain.text().apply(40)).refusal()).isEmpty();
  }

  private record Outcome(long allocatedBytes, Optional<NyalaException> refusal) {}

  private void check(ScaledStatement statement, boolean needsAnswer) throws Exception {
    if (!SELECTED.matcher(statement.name()).find()) {
      return;
    }
    int size = SCALE * statement.usualSize();
    Outcome usual = run(statement.text().apply(size));
    if (usual.refusal().isPresent() && (needsAnswer || !isClear(usual.refusal().get()))) {
      failures.add(statement.name() + " fails at its usual size: " + usual.refusal().get());
      return;
    }
    String text = statement.text().apply(10 * size);
    Outcome large = run(text);
    if (isTooMuch(usual, large) && large.allocatedBytes() < MAX_ALLOCATED_BYTES) {
      large = run(text); // The first run may have loaded classes, or met work of other threads.
    }
    if (isTooMuch(usual, large)) {
      failures.add(
          "%s allocates %,d bytes, and %,d at ten times the size"
              .formatted(statement.name(), usual.allocatedBytes(), large.allocatedBytes()));
    } else if (large.refusal().isPresent() && !isClear(large.refusal().get())) {
      failures.add(statement.name() + " fails: " + large.refusal().get());
    }
  }

  /** A statement that doubles on each level meets its limit after a fixed amount of work. */
  private static boolean isTooMuch(Outcome usual, Outcome large) {
    return large.allocatedBytes() >= MAX_ALLOCATED_BYTES
        || (large.refusal().isEmpty()
            && large.allocatedBytes() > MAX_WORK_FACTOR * usual.allocatedBytes());
  }

  private static boolean isClear(NyalaException refusal) {
    return refusal.code().kind() == ErrorKind.USER;
  }

  /** Runs a statement, and cancels it once it has allocated too much. */
  private static Outcome run(String sql) throws Exception {
    long before = THREADS.getTotalThreadAllocatedBytes();
    FutureTask<Optional<NyalaException>> task = new FutureTask<>(() -> findRefusal(sql));
    runUntil(before + MAX_ALLOCATED_BYTES, task);
    return new Outcome(THREADS.getTotalThreadAllocatedBytes() - before, task.get());
  }

  private static Optional<NyalaException> findRefusal(String sql) throws Exception {
    try {
      QueryLab.Answer unused = lab.run(sql);
      return Optional.empty();
    } catch (NyalaException e) {
      return Optional.of(e);
    } catch (Exception e) {
      return Optional.of(new NyalaException(ErrorCode.INTERNAL_ERROR, e.toString(), e));
    }
  }

  /** Interrupts the work when the process has allocated the given number of bytes. */
  private static void runUntil(long allocatedBytes, Runnable work) throws InterruptedException {
    Thread thread = Thread.ofPlatform().start(work);
    while (thread.isAlive() && THREADS.getTotalThreadAllocatedBytes() < allocatedBytes) {
      thread.join(2);
    }
    thread.interrupt();
    thread.join();
  }
}
