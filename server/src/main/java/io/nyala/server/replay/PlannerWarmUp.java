package io.nyala.server.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.nyala.planner.Planner;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.process.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans built-in queries on a background thread while a coordinator starts. This loads the classes
 * of parser and optimizer and lets the JVM compile them before the first real query needs them.
 *
 * <p>The tables are made up and have no rows, and the plans never run. The warm-up uses no service
 * of the coordinator, so it leaves nothing in the audit, the history, the metrics or the plan
 * cache.
 */
public final class PlannerWarmUp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PlannerWarmUp.class);
  private static final int ROUNDS = 3;
  private static final int EXECUTORS = 2;
  private static final long PAUSE_MILLIS = 200;

  private final Duration timeLimit;
  private final Thread thread = DaemonThreads.create(this::runAndLog, "nyala-warm-up");
  private volatile BooleanSupplier isBusy = () -> true;

  PlannerWarmUp(Duration timeLimit) {
    this.timeLimit = timeLimit;
  }

  /**
   * Starts the warm-up.
   *
   * @param timeLimit no query is begun after this time; zero disables the warm-up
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
   * @param condition tells whether the coordinator is busy. The warm-up waits before each query
   *     while this condition holds
   */
  public void continueUnlessBusy(BooleanSupplier condition) {
    isBusy = condition;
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
    long deadline = System.nanoTime() + timeLimit.toNanos();
    BundlePlanner planner = new BundlePlanner(new Planner(), PlannerWarmUp::table);
    BundlePlanner.Origin origin = new BundlePlanner.Origin("warm_up", "warm-up", Instant.EPOCH);
    List<String> queries = queries();
    int count = 0;
    while (count < rounds * queries.size() && System.nanoTime() - deadline < 0) {
      if (count > 0 && isBusy.getAsBoolean()) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      } else {
        PlannedQuery unused =
            planner.plan(origin, queries.get(count % queries.size()), Map.of(), EXECUTORS);
        count++;
      }
    }
    return count;
  }

  static List<String> queries() {
    try (InputStream in = requireNonNull(PlannerWarmUp.class.getResourceAsStream("warm-up.sql"))) {
      return List.of(new String(in.readAllBytes(), UTF_8).strip().split(";\\s*"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<BundledTable> table(TableName name) {
    return switch (name.table()) {
      case "sales" ->
          table(
              name,
              50_000_000,
              "id bigint",
              "buyer int",
              "item int",
              "store int",
              "sold date",
              "paid date",
              "amount decimal(12,2)",
              "rebate decimal(12,2)",
              "channel string");
      case "buyers" ->
          table(name, 1_000_000, "id int", "name string", "city string", "credit decimal(12,2)");
      case "items" ->
          table(name, 200_000, "id int", "name string", "brand string", "weight double");
      case "stores" -> table(name, 50, "id int", "name string", "city string");
      default -> Optional.empty();
    };
  }

  private static Optional<BundledTable> table(TableName name, long rows, String... columns) {
    List<BundledTable.Field> fields = new ArrayList<>();
    for (String column : columns) {
      String[] nameAndType = column.split(" ");
      long distinctValues = nameAndType[0].equals("id") ? rows : rows / 50;
      fields.add(
          new BundledTable.Field(nameAndType[0], nameAndType[1], false, distinctValues, 0L, 8.0));
    }
    return Optional.of(
        new BundledTable(
            name.database(),
            name.table(),
            "orc",
            "none",
            null,
            fields,
            null,
            null,
            rows,
            40 * rows));
  }

  /** Ends the warm-up without waiting for it. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
