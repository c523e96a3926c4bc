package io.nyala.benchmarks.kernel;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.parser.DeepStackExecutor;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.testing.GrowingStatement;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Timer;
import java.util.TimerTask;

/**
 * Measures how the cost of planning grows with the size of a statement. The cost is the CPU time of
 * the planning thread, excluding the threads of the JIT compiler and garbage collector. Prints one
 * table row for each kind of statement. Each command-line argument is either a kind (a constant of
 * {@link GrowingStatement}) or a size (a number). By default, all kinds and sizes are measured.
 */
public final class PlanningGrowth {
  private static final List<Integer> DEFAULT_SIZES = List.of(10, 100, 1_000, 10_000, 100_000);
  private static final int MAX_WARM_UP_RUNS = 30;
  private static final long MAX_WARM_UP_NANOS = 5_000_000_000L;

  /** Planning is cancelled when it has used this many seconds of CPU time. */
  private static final int TIME_LIMIT_SECONDS = Integer.getInteger("growth.patience", 120);

  private static final ThreadMXBean THREAD_BEAN = ManagementFactory.getThreadMXBean();
  private static final Timer TIMER = new Timer("growth-timer", true);

  private PlanningGrowth() {}

  public static void main(String[] arguments) {
    List<GrowingStatement> kinds =
        Arrays.stream(arguments)
            .filter(argument -> !Character.isDigit(argument.charAt(0)))
            .map(argument -> GrowingStatement.valueOf(argument.toUpperCase(Locale.ROOT)))
            .toList();
    List<Integer> sizes =
        Arrays.stream(arguments)
            .filter(argument -> Character.isDigit(argument.charAt(0)))
            .map(Integer::valueOf)
            .toList();
    for (GrowingStatement kind : kinds.isEmpty() ? List.of(GrowingStatement.values()) : kinds) {
      long end = System.nanoTime() + MAX_WARM_UP_NANOS;
      for (int i = 0; i < MAX_WARM_UP_RUNS && System.nanoTime() < end; i++) {
        measureAsTableCell(kind, 100);
      }
      StringBuilder row =
          new StringBuilder("| ")
              .append(kind.name().toLowerCase(Locale.ROOT).replace('_', ' '))
              .append(" |");
      for (int size : sizes.isEmpty() ? DEFAULT_SIZES : sizes) {
        row.append(' ').append(measureAsTableCell(kind, size)).append(" |");
      }
      System.out.println(row);
    }
  }

  /**
   * Returns a table cell with the planning time in milliseconds. The time is in parentheses if the
   * statement was refused as too large.
   */
  private static String measureAsTableCell(GrowingStatement kind, int size) {
    PlannerFixture fixture = new PlannerFixture(kind.catalog(size), new TestAccessControl());
    String text = kind.text(size);
    return DeepStackExecutor.call("nyala-growth", () -> measureAsTableCell(fixture, text));
  }

  /**
   * Measures one statement. Parser and planner run on the calling thread, which must have a large
   * stack for their recursion.
   */
  private static String measureAsTableCell(PlannerFixture fixture, String text) {
    long startCpuNanos = THREAD_BEAN.getCurrentThreadCpuTime();
    TimerTask timeoutTask = cancellationTask(Thread.currentThread(), startCpuNanos);
    TIMER.schedule(timeoutTask, 500, 500);
    String cellFormat = "%s";
    try {
      PlannerContext context = fixture.context(TestAccessControl.ADMIN);
      Analysis analysis = fixture.planner().analyze(fixture.planner().parse(text), context);
      fixture.planner().plan(analysis, context, OptimizerSettings.defaultsForExecutors(10));
    } catch (NyalaException e) {
      cellFormat = e.code() == ErrorCode.STATEMENT_TOO_LARGE ? "(%s)" : e.code() + " %s";
      if (Boolean.getBoolean("growth.messages")) {
        System.out.println(e.getMessage());
      }
    } finally {
      timeoutTask.cancel();
    }
    double millis = (THREAD_BEAN.getCurrentThreadCpuTime() - startCpuNanos) / 1e6;
    Thread.interrupted();
    return cellFormat.formatted(String.format(Locale.ROOT, millis < 10 ? "%.1f" : "%,.0f", millis));
  }

  private static TimerTask cancellationTask(Thread planner, long startCpuNanos) {
    return new TimerTask() {
      @Override
      public void run() {
        if (THREAD_BEAN.getThreadCpuTime(planner.getId()) - startCpuNanos
            > TIME_LIMIT_SECONDS * 1e9) {
          planner.interrupt();
        }
      }
    };
  }
}
