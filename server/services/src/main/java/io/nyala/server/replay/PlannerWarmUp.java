package io.nyala.server.replay;

import io.nyala.engine.warmup.WarmUpColumn;
import io.nyala.engine.warmup.WarmUpPlan;
import io.nyala.engine.warmup.WarmUpTable;
import io.nyala.planner.Planner;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.process.BundledFiles;
import io.nyala.spi.process.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans built-in queries on a background thread while a coordinator starts. This loads the classes
 * of parser and optimizer and lets the JVM compile them before the first real query needs them.
 *
 * <p>The queries read the made-up {@link WarmUpTable}s. Their plans go to the executors, which warm
 * up with them. The warm-up leaves nothing in the audit, the history or the plan cache.
 */
public final class PlannerWarmUp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PlannerWarmUp.class);
  private static final int ROUNDS = 8;

  /**
   * The planner assumes this many times the real number of rows, so that it makes the plans of
   * large tables.
   */
  private static final long ASSUMED_SCALE = 20;

  private static final long ASSUMED_ROW_BYTES = 40;
  private static final long PAUSE_MILLIS = 200;

  private final Duration timeLimit;
  private final Thread thread = DaemonThreads.create(this::runAndLog, "nyala-warm-up");
  private final CountDownLatch coordinatorStarted = new CountDownLatch(1);

  // These two fields are set before coordinatorStarted opens.
  private BooleanSupplier isBusy = () -> true;
  private Consumer<List<WarmUpPlan>> planReceiver = plans -> {};

  PlannerWarmUp(Duration timeLimit) {
    this.timeLimit = timeLimit;
  }

  /**
   * Starts the warm-up.
   *
   * @param timeLimit the longest duration after the coordinator has started; zero disables the
   *     warm-up
   */
  public static PlannerWarmUp start(Duration timeLimit) {
    PlannerWarmUp warmUp = new PlannerWarmUp(timeLimit);
    if (!timeLimit.isZero()) {
      warmUp.thread.start();
    }
    return warmUp;
  }

  /**
   * Lets the warm-up go on after its first query, which loads most classes. Call this method when
   * the coordinator has started, so that the other queries do not delay the start.
   *
   * @param condition tells whether the coordinator is busy. While it is, the warm-up pauses before
   *     each plan for the executors, and postpones all other plans
   * @param receiver gets the plans for the executors, if all of them are made within the time limit
   */
  public void continueUnlessBusy(BooleanSupplier condition, Consumer<List<WarmUpPlan>> receiver) {
    planReceiver = receiver;
    isBusy = condition;
    coordinatorStarted.countDown();
  }

  private void runAndLog() {
    long begin = System.nanoTime();
    try {
      int count = run(ROUNDS);
      LOG.info(
          "The warm-up has planned {} queries in {} ms",
          count,
          (System.nanoTime() - begin) / 1_000_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        LOG.warn("The warm-up has failed. The first queries take longer to plan", e);
      }
    }
  }

  /**
   * Plans each query {@code rounds} times, and returns the number of plans that were begun within
   * the time limit.
   */
  int run(int rounds) throws InterruptedException {
    BundlePlanner planner = new BundlePlanner(new Planner(), PlannerWarmUp::table);
    List<String> queries = queries();
    int offeredCount = WarmUpPlan.MAX_EXECUTORS * queries.size();
    List<WarmUpPlan> plans = new ArrayList<>(List.of(plan(planner, queries, 0)));
    coordinatorStarted.await();
    long deadline = System.nanoTime() + timeLimit.toNanos();
    while (plans.size() < rounds * queries.size() && System.nanoTime() - deadline < 0) {
      if (isBusy.getAsBoolean()) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        if (plans.size() >= offeredCount) {
          continue;
        }
      }
      plans.add(plan(planner, queries, plans.size()));
      if (plans.size() == offeredCount) {
        planReceiver.accept(List.copyOf(plans));
      }
    }
    return plans.size();
  }

  /**
   * Makes the plan with the given number. The number of executors changes with each round through
   * the queries.
   */
  private static WarmUpPlan plan(BundlePlanner planner, List<String> queries, int number) {
    int executors = 1 + number / queries.size() % WarmUpPlan.MAX_EXECUTORS;
    BundlePlanner.Origin origin =
        new BundlePlanner.Origin(WarmUpTable.DATABASE, "warm-up-" + number, Instant.EPOCH);
    return new WarmUpPlan(
        planner.plan(origin, queries.get(number % queries.size()), Map.of(), executors).plan(),
        executors);
  }

  static List<String> queries() {
    return List.of(
        BundledFiles.readText(PlannerWarmUp.class, "warm-up.sql").strip().split(";\\s*"));
  }

  private static Optional<BundledTable> table(TableName name) {
    return WarmUpTable.find(name.toString()).map(PlannerWarmUp::describe);
  }

  private static BundledTable describe(WarmUpTable table) {
    long rows = scaleIfLarge(table.rows());
    List<BundledTable.Field> fields = new ArrayList<>();
    for (WarmUpColumn each : table.columns()) {
      long distinctValues = Math.min(rows, scaleIfLarge(each.distinctValues()));
      fields.add(
          new BundledTable.Field(
              each.column().name(),
              each.column().type().hiveName(),
              false,
              distinctValues,
              0L,
              8.0));
    }
    return new BundledTable(
        WarmUpTable.DATABASE,
        table.tableName().table(),
        table.format().name(),
        "none",
        null,
        fields,
        null,
        null,
        rows,
        ASSUMED_ROW_BYTES * rows);
  }

  /** Small counts, such as the number of stores or days, do not grow with the data. */
  private static long scaleIfLarge(long count) {
    return count < 10_000 ? count : ASSUMED_SCALE * count;
  }

  /** Ends the warm-up without waiting for it. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
