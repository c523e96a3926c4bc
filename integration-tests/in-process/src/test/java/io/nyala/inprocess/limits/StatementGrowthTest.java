package io.nyala.inprocess.limits;

import static io.nyala.inprocess.limits.ScaledStatement.SCALE;
import static io.nyala.inprocess.limits.ScaledStatement.SEED;
import static io.nyala.inprocess.limits.ScaledStatement.deep;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.inprocess.differential.QueryLab;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.ErrorKind;
import io.nyala.spi.error.NyalaException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs deep and wide statements at a usual size and at ten times that size. The larger statement
 * must be answered or clearly refused, with at most 15 times the work. Work is counted in allocated
 * bytes, which do not depend on the load of the machine.
 *
 * <p>{@code -Dnyala.growth.scale=5} multiplies all sizes, {@code -Dnyala.growth.seed=N} chooses and
 * nests other arguments, and {@code -Dnyala.growth.statements=REGEX} selects statements.
 */
final class StatementGrowthTest {
  private static final int MAX_WORK_FACTOR = 15;

  /** Also caps the memory, because a statement cannot hold more than it allocates. */
  private static final long MAX_ALLOCATED_BYTES = SCALE * (256L << 20);

  /** A usual statement that allocates more has probably loaded classes, which would hide growth. */
  private static final long MAX_BYTES_WITHOUT_SECOND_RUN = 2L << 20;

  private static ExecutorService client;
  private static QueryLab lab;

  private final List<String> failures = new ArrayList<>();

  @BeforeAll
  static void start() {
    lab = GrowingClauses.createLab();
    client = Executors.newSingleThreadExecutor();
  }

  @AfterAll
  static void stop() {
    client.close();
    lab.close();
  }

  @Test
  void clausesGrowInProportion() throws Exception {
    for (ScaledStatement statement : GrowingClauses.all()) {
      check(statement, lab::run);
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void callsGrowInProportion() throws Exception {
    GrowingCalls calls = new GrowingCalls(lab, SCALE > 1 || SEED != 1);
    List<String> uncalled = new ArrayList<>();
    for (FunctionDefinition function : calledFunctions()) {
      Random random = new Random(SEED + function.name().hashCode());
      List<ScaledStatement> statements = List.of();
      for (String dialect : List.of("hive", "impala")) {
        if (statements.isEmpty()) {
          lab.setting("nyala.sql.dialect", dialect);
          statements = calls.of(function, random);
        }
      }
      for (ScaledStatement statement : statements) {
        check(statement, lab::run);
      }
      if (statements.isEmpty()) {
        uncalled.add(function.name());
      }
    }
    lab.setting("nyala.sql.dialect", "hive");
    assertThat(failures).isEmpty();
    assertThat(uncalled).as("these functions need arguments in GrowingCalls").isEmpty();
  }

  private static List<FunctionDefinition> calledFunctions() {
    return BuiltInFunctions.registry().functions().stream()
        .filter(function -> function.kind() != FunctionKind.REFUSED)
        .filter(function -> !GrowingCalls.SYNTAX.contains(function.name()))
        .toList();
  }

  @Test
  void plansWithLibraryFunctionsGrowInProportion() throws Exception {
    for (ScaledStatement statement : GrowingLibraryCalls.all()) {
      check(statement, lab::plan);
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void eachFunctionThatUsersSeeHasAStatement(@TempDir Path directory) throws Exception {
    Set<String> tested = new HashSet<>(GrowingCalls.SYNTAX);
    calledFunctions().forEach(function -> tested.add(function.name()));
    for (ScaledStatement statement : GrowingLibraryCalls.all()) {
      Pattern.compile("(\\w+)\\(")
          .matcher(statement.name())
          .results()
          .forEach(call -> tested.add(call.group(1)));
    }
    try (LocalServer server = LocalServer.withLocks(directory)) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      assertThat(
              admin.ask("show functions").rows().stream()
                  .map(row -> String.valueOf(row.getFirst())))
          .contains("abs", "st_point")
          .isSubsetOf(tested);
    }
  }

  @Test
  void writesGrowInProportion(@TempDir Path directory) throws Exception {
    try (LocalServer server = LocalServer.withLocks(directory)) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      GrowingWrites.run(admin, GrowingWrites.TABLES);
      for (ScaledStatement statement : GrowingWrites.all()) {
        check(statement, script -> GrowingWrites.run(admin, script));
      }
    }
    assertThat(failures).isEmpty();
  }

  /** Each copy of a common table counts with its size, so few large copies are refused too. */
  @Test
  void largeCopiesOfCommonTablesAreRefused() {
    String copies = String.join(" union all ", Collections.nCopies(300, "select s from c"));
    String sql = "with c as (select '" + "x".repeat(1_000_000) + "' s) " + copies;
    assertThatThrownBy(() -> lab.analyze(sql))
        .hasMessageContaining("more than 2000000 expressions and columns");
  }

  /** These calls need all earlier conditions, or wait for each other. */
  @ParameterizedTest
  @ValueSource(strings = {"when rand() between 0 and 0.# then #", "when st_x(a + #) > 0 then #"})
  void manyBranchesWithGuardedCallsAreRefused(String branch) {
    String sql =
        ScaledStatement.wide(1, "select case @ end from t", branch, " ").text().apply(1_500);
    assertThatThrownBy(() -> lab.plan(sql))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.STATEMENT_TOO_LARGE))
        .hasMessageContaining("CASE, AND or OR");
  }

  /** The refusal of nested calls gives this advice, so the optimizer must not nest them again. */
  @Test
  void subqueriesAvoidTheRepetitionOfOperands() throws Exception {
    String nested = deep(40, "select @ from t", "nullif(@, #)", "a").text().apply(40);
    assertThat(run(nested, lab::run).refusal().map(NyalaException::code))
        .contains(ErrorCode.STATEMENT_TOO_LARGE);
    ScaledStatement chain =
        deep(40, "select a from @ where a > 0", "(select nullif(a, #) a from @) q", "t");
    assertThat(run(chain.text().apply(40), lab::run).refusal()).isEmpty();
  }

  private interface SqlRunner {
    void run(String sql) throws Exception;
  }

  private record Outcome(long allocatedBytes, Optional<NyalaException> refusal) {}

  private void check(ScaledStatement statement, SqlRunner runner) throws Exception {
    if (!statement.isSelected()) {
      return;
    }
    String usualText = statement.text().apply(SCALE * statement.usualSize());
    Outcome usual = run(usualText, runner);
    if (usual.allocatedBytes() > MAX_BYTES_WITHOUT_SECOND_RUN) {
      usual = run(usualText, runner);
    }
    if (usual.refusal().isPresent() && (SCALE == 1 || !isClear(usual.refusal().get()))) {
      failures.add(statement.name() + " fails at its usual size: " + usual.refusal().get());
      return;
    }
    String text = statement.largeText();
    Outcome large = run(text, runner);
    // A run may have loaded classes, or met work of other threads. Both only add bytes.
    for (int repeat = 0;
        repeat < 4 && isTooMuch(usual, large) && large.allocatedBytes() < MAX_ALLOCATED_BYTES;
        repeat++) {
      large = run(text, runner);
    }
    if (isTooMuch(usual, large)) {
      failures.add(
          "%s allocates %,d bytes, and %,d at ten times the size"
              .formatted(statement.name(), usual.allocatedBytes(), large.allocatedBytes()));
    } else if (large.refusal().isPresent() && !isClear(large.refusal().get())) {
      failures.add(statement.name() + " fails: " + large.refusal().get());
    }
  }

  private static boolean isTooMuch(Outcome usual, Outcome large) {
    return large.allocatedBytes() >= MAX_ALLOCATED_BYTES
        || large.allocatedBytes() > MAX_WORK_FACTOR * usual.allocatedBytes();
  }

  private static boolean isClear(NyalaException refusal) {
    return refusal.code().kind() == ErrorKind.USER;
  }

  /** Runs a statement, and cancels it once it has allocated too much. */
  private static Outcome run(String sql, SqlRunner runner) throws Exception {
    AllocationCounter allocated = new AllocationCounter();
    Future<Optional<NyalaException>> refusal = client.submit(() -> findRefusal(sql, runner));
    while (allocated.bytes() < MAX_ALLOCATED_BYTES) {
      try {
        Optional<NyalaException> result = refusal.get(20, TimeUnit.MILLISECONDS);
        return new Outcome(allocated.bytes(), result);
      } catch (TimeoutException e) {
        // The statement is still running.
      }
    }
    refusal.cancel(true);
    return new Outcome(allocated.bytes(), Optional.empty());
  }

  private static Optional<NyalaException> findRefusal(String sql, SqlRunner runner) {
    try {
      runner.run(sql);
      return Optional.empty();
    } catch (NyalaException e) {
      return Optional.of(e);
    } catch (Exception e) {
      return Optional.of(new NyalaException(ErrorCode.INTERNAL_ERROR, e.toString(), e));
    }
  }
}
