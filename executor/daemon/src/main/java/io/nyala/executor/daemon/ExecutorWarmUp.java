package io.nyala.executor.daemon;

import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.coordinator.ResultStream;
import io.nyala.engine.guard.BuildWatch;
import io.nyala.engine.local.LocalEngine;
import io.nyala.engine.operator.filter.ProcessorFactory;
import io.nyala.engine.warmup.WarmUpPlan;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.source.BatchSourceFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the built-in queries that a coordinator offers, so that the JVM loads and compiles the code
 * of readers and operators before users need it. The queries run in a {@link LocalEngine} on {@link
 * WarmUpFiles}, and their results are discarded. They share nothing with real queries except the
 * cache of compiled expressions. A real query interrupts the warm-up, which continues when the
 * executor is idle again. Thread-safe.
 */
public final class ExecutorWarmUp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ExecutorWarmUp.class);

  private static final long NO_CACHE = 1;
  private static final long CACHE_BYTES = 32 << 20;
  private static final long QUERY_MEMORY_BYTES = 96 << 20;

  /**
   * The smallest usable heap with which the warm-up runs. Its memory lies outside the limits of
   * real queries.
   */
  private static final long MIN_HEAP_BYTES = 1536L << 20;

  /**
   * The size of the file cache in each round. Readers run different code with and without a cache.
   */
  private static final List<Long> ROUNDS =
      List.of(CACHE_BYTES, NO_CACHE, CACHE_BYTES, NO_CACHE, CACHE_BYTES);

  private static final long BUSY_CHECK_MILLIS = 5;
  private static final long IDLE_CHECK_MILLIS = 100;

  /**
   * The executor must be idle for this time, so that the warm-up does not start between the queries
   * of a script.
   */
  static final Duration IDLE_TIME = Duration.ofSeconds(1);

  /**
   * The warm-up ends once the process has used this much CPU time during its pauses. Real queries
   * have then warmed up the JVM.
   */
  private static final Duration MAX_CPU_TIME_DURING_PAUSES = Duration.ofSeconds(15);

  private static final long CLOSE_WAIT_MILLIS = 2000;

  private final Path directory;
  private final Duration timeLimit;
  private final LocalEngine.SharedParts engineParts;
  private final BooleanSupplier isBusy;
  private final Supplier<Duration> processCpuTime;

  // These two fields are guarded by this.
  private @Nullable Thread thread;
  private boolean isClosed;

  // Only the thread that runs the warm-up uses these two fields.
  private long deadlineNanos;
  private Duration cpuTimeDuringPauses = Duration.ZERO;

  /**
   * @param timeLimit the longest duration, including pauses; zero disables the warm-up
   * @param isBusy tells whether real queries are running
   * @param processCpuTime returns the CPU time that this process has used
   */
  public ExecutorWarmUp(
      Path workDirectory,
      Duration timeLimit,
      ProcessorFactory expressions,
      BooleanSupplier isBusy,
      Supplier<Duration> processCpuTime,
      Runnable onFatalError) {
    this.directory = workDirectory.resolve("warm-up");
    this.timeLimit = timeLimit;
    this.isBusy = isBusy;
    this.processCpuTime = processCpuTime;
    String memory = Long.toString(QUERY_MEMORY_BYTES);
    SiteConfiguration configuration =
        new SiteConfiguration(
            Map.of(
                EngineConfig.WORKER_THREADS.name(),
                "2",
                EngineConfig.PROCESS_MEMORY.name(),
                memory,
                EngineConfig.QUERY_MEMORY.name(),
                memory));
    this.engineParts =
        new LocalEngine.SharedParts("warm-up", configuration, expressions, null, onFatalError);
  }

  /**
   * Starts the warm-up in the background with encoded {@link WarmUpPlan}s. Ignores all offers after
   * the first one.
   */
  synchronized void startOnce(ByteBuffer plans) {
    if (thread == null && !isClosed && !timeLimit.isZero()) {
      thread = DaemonThreads.create(() -> runAndLog(plans), "warm-up");
      thread.start();
    }
  }

  private void runAndLog(ByteBuffer plans) {
    if (Runtime.getRuntime().maxMemory() < MIN_HEAP_BYTES) {
      LOG.info("The warm-up is skipped, because it needs a heap of about 2 GB");
      return;
    }
    long begin = System.nanoTime();
    try {
      int count = run(WarmUpPlan.decode(plans), ROUNDS.size());
      LOG.info(
          "The warm-up has run {} queries in {} ms",
          count,
          (System.nanoTime() - begin) / 1_000_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        LOG.warn("The warm-up has failed. The first queries take longer to run", e);
      }
    }
  }

  /**
   * Runs the first {@code rounds} rounds on the calling thread, and returns how many queries have
   * run to their end.
   */
  public int run(List<WarmUpPlan> plans, int rounds) throws IOException, InterruptedException {
    deadlineNanos = System.nanoTime() + timeLimit.toNanos();
    ExecutorService ioThreads =
        Executors.newCachedThreadPool(DaemonThreads.namedFactory("warm-up-io"));
    try (WarmUpFiles files = new WarmUpFiles(directory)) {
      int count = 0;
      if (files.writeTables(this::awaitIdleExecutor)) {
        for (long cacheBytes : ROUNDS.subList(0, rounds)) {
          count += runRound(plans, files, files.createReaders(cacheBytes, ioThreads));
        }
      }
      return count;
    } finally {
      ioThreads.shutdownNow();
    }
  }

  private int runRound(List<WarmUpPlan> plans, WarmUpFiles files, BatchSourceFactory readers)
      throws InterruptedException {
    int count = 0;
    try (LocalEngine engine =
        new LocalEngine(engineParts, Collections.nCopies(WarmUpPlan.MAX_EXECUTORS, readers))) {
      for (WarmUpPlan each : plans) {
        if (!awaitIdleExecutor()) {
          break;
        }
        QueryOptions options =
            new QueryOptions(
                0, 0, true, false, each.executors(), 0, Set.of(), new BuildWatch(List.of()));
        count +=
            discardResult(
                    engine
                        .coordinator()
                        .execute(each.plan(), files.splitsFor(each.plan()), options))
                ? 1
                : 0;
      }
    }
    return count;
  }

  /**
   * Reads a result to its end. Returns false if the query was cancelled instead, because a real
   * query has arrived or the warm-up must end.
   */
  private boolean discardResult(QueryExecution execution) throws InterruptedException {
    try (ResultStream results = execution.results()) {
      while (!results.isFinished() && !isBusy.getAsBoolean() && isWithinLimits()) {
        if (results.poll() == null && !results.isFinished()) {
          TimeUnit.MILLISECONDS.sleep(BUSY_CHECK_MILLIS);
        }
      }
      return results.isFinished();
    } finally {
      execution.whenReleased().join();
    }
  }

  /**
   * Waits until the executor is idle. Returns false if the warm-up must end, because its deadline
   * has passed or {@link #MAX_CPU_TIME_DURING_PAUSES} is used up.
   */
  private boolean awaitIdleExecutor() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    while (isWithinLimits() && isBusy.getAsBoolean()) {
      Duration before = processCpuTime.get();
      TimeUnit.MILLISECONDS.sleep(IDLE_CHECK_MILLIS);
      cpuTimeDuringPauses = cpuTimeDuringPauses.plus(processCpuTime.get().minus(before));
    }
    return isWithinLimits();
  }

  private boolean isWithinLimits() {
    return System.nanoTime() - deadlineNanos < 0
        && cpuTimeDuringPauses.compareTo(MAX_CPU_TIME_DURING_PAUSES) < 0;
  }

  /** Ends the warm-up, and waits briefly until it has deleted its files. */
  @Override
  public synchronized void close() {
    isClosed = true;
    if (thread != null) {
      thread.interrupt();
      try {
        thread.join(CLOSE_WAIT_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
