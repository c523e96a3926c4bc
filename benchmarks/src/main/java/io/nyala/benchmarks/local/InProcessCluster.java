package io.nyala.benchmarks.local;

import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.local.LocalEngine;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.filter.ProcessorFactory;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.spill.SpillSpace;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.spi.source.Split;
import io.nyala.spi.vector.VectorBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the queries of a benchmark on a {@link LocalEngine}, and reports their use of memory. */
final class InProcessCluster implements AutoCloseable {
  private final SpillSpace spillSpace;
  private final LocalEngine engine;

  InProcessCluster(
      int threads,
      BatchSourceFactory sources,
      ProcessorFactory processorFactory,
      Path spillDirectory) {
    this(threads, List.of(sources), processorFactory, spillDirectory);
  }

  /**
   * Starts the executors.
   *
   * @param threads number of worker threads of each executor
   * @param sources one reader factory for each executor to start; each factory has its own file
   *     cache, if any
   */
  InProcessCluster(
      int threads,
      List<BatchSourceFactory> sources,
      ProcessorFactory processorFactory,
      Path spillDirectory) {
    SiteConfiguration configuration =
        new SiteConfiguration(Map.of("nyala.engine.worker.threads", Integer.toString(threads)));
    spillSpace = SpillSpace.open(List.of(spillDirectory), Long.MAX_VALUE, 2);
    engine =
        new LocalEngine(
            new LocalEngine.SharedParts(
                "worker",
                configuration,
                processorFactory,
                spillSpace,
                () -> Runtime.getRuntime().halt(3)),
            sources);
  }

  /**
   * Runs a plan to its end.
   *
   * @param memoryLimitBytes bytes that the query may reserve on each executor; 0 to use the limit
   *     that is configured on the executors
   * @param splits the file ranges to read, by the node id of each scan
   * @param resultConsumer receives the batches of the result
   */
  QueryProfile run(
      DistributedPlan plan,
      Map<Integer, List<Split>> splits,
      long memoryLimitBytes,
      Consumer<VectorBatch> resultConsumer) {
    QueryExecution execution =
        engine
            .coordinator()
            .execute(plan, splits, new QueryOptions(memoryLimitBytes, 0, true, false, 0));
    try {
      while (!execution.results().isFinished()) {
        VectorBatch batch = execution.results().poll();
        if (batch == null) {
          execution.results().whenReadable().join();
        } else {
          resultConsumer.accept(batch);
        }
      }
    } finally {
      execution.results().close();
      execution.whenReleased().join();
    }
    return execution.profile();
  }

  /**
   * Returns the peak reserved memory of each executor since this cluster was started, summed over
   * all executors.
   */
  long peakReservedBytes() {
    return engine.memoryPools().stream().mapToLong(MemoryPool::peakBytes).sum();
  }

  /**
   * Describes the memory and spill files that are still held after a query; empty if nothing has
   * leaked.
   */
  String describeLeaks() {
    long reserved = engine.memoryPools().stream().mapToLong(MemoryPool::reservedBytes).sum();
    return reserved == 0 && spillSpace.openFileCount() == 0
        ? ""
        : reserved + " bytes and " + spillSpace.openFileCount() + " spill files were not released";
  }

  @Override
  public void close() {
    engine.close();
    spillSpace.close();
  }
}
