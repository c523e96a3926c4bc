package io.nyala.benchmarks.local;

import io.nyala.engine.cluster.ClusterMembership;
import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.coordinator.CoordinatorConfig;
import io.nyala.engine.coordinator.QueryCoordinator;
import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.filter.ProcessorFactory;
import io.nyala.engine.operator.scan.TableAccessAuthorization;
import io.nyala.engine.pipeline.WorkerPool;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.spill.SpillSpace;
import io.nyala.engine.task.EngineServices;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.engine.task.TaskService;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.function.UserFunctionWorkers;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.rpc.RpcCaller;
import io.nyala.spi.rpc.RpcChannel;
import io.nyala.spi.rpc.RpcClient;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.spi.source.Split;
import io.nyala.spi.vector.VectorBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs a coordinator and one or more executors in this process, connected by method calls instead
 * of the network.
 */
final class InProcessCluster implements AutoCloseable {
  private static final String PRINCIPAL = "benchmark/localhost@LOCAL";

  private final List<MemoryPool> memoryPools = new ArrayList<>();
  private final List<WorkerPool> workerPools = new ArrayList<>();
  private final List<TaskService> taskServices = new ArrayList<>();
  private final List<ExecutorNode> executorNodes = new ArrayList<>();
  private final SpillSpace spillSpace;
  private final QueryCoordinator coordinator;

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
    for (BatchSourceFactory executorSources : sources) {
      startExecutor(EngineConfig.from(configuration), threads, executorSources, processorFactory);
    }
    coordinator =
        new QueryCoordinator(
            new FixedMembership(),
            DirectClient::new,
            MemoryPool.root("results", 1L << 30),
            CoordinatorConfig.from(configuration));
  }

  private void startExecutor(
      EngineConfig config,
      int threads,
      BatchSourceFactory sources,
      ProcessorFactory processorFactory) {
    MemoryPool memory = MemoryPool.root("process", config.processMemoryBytes());
    WorkerPool pool = new WorkerPool("worker", threads, () -> Runtime.getRuntime().halt(3));
    RpcAddress address = new RpcAddress("localhost", executorNodes.size(), PRINCIPAL);
    taskServices.add(
        new TaskService(
            new EngineServices(
                config,
                memory,
                pool,
                processorFactory,
                sources,
                (write, attempt, context) -> {
                  throw new NyalaException(
                      ErrorCode.NOT_SUPPORTED,
                      "This benchmark runs only queries; it cannot write to tables");
                },
                new TableAccessAuthorization((decision, queryId) -> {}),
                TaskProtocol.createPageFetcher(DirectClient::new),
                TaskProtocol.createPeerClient(DirectClient::new),
                FaultPoints.NONE,
                spillSpace,
                UserFunctionWorkers.DISABLED),
            Set.of(PRINCIPAL),
            Set.of(),
            IoCounters.NONE));
    memoryPools.add(memory);
    workerPools.add(pool);
    executorNodes.add(
        new ExecutorNode("executor" + executorNodes.size(), "localhost", "/rack", address));
  }

  /** Calls an executor's task service directly. The port of the address is the executor's index. */
  private final class DirectClient implements RpcClient {
    private final RpcAddress address;

    DirectClient(RpcAddress address) {
      this.address = address;
    }

    @Override
    public CompletableFuture<ByteBuffer> call(
        RpcChannel channel, String method, ByteBuffer request) {
      return taskServices
          .get(address.port())
          .call(new RpcCaller(PRINCIPAL, "local"), method, request);
    }

    @Override
    public void close() {}
  }

  private final class FixedMembership implements ClusterMembership {
    @Override
    public List<ExecutorNode> executors() {
      return List.copyOf(executorNodes);
    }

    @Override
    public Registration addListener(Consumer<List<ExecutorNode>> listener) {
      return () -> {};
    }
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
        coordinator.execute(plan, splits, new QueryOptions(memoryLimitBytes, 0, true, false, 0));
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
    return memoryPools.stream().mapToLong(MemoryPool::peakBytes).sum();
  }

  /**
   * Describes the memory and spill files that are still held after a query; empty if nothing has
   * leaked.
   */
  String describeLeaks() {
    long reserved = memoryPools.stream().mapToLong(MemoryPool::reservedBytes).sum();
    return reserved == 0 && spillSpace.openFileCount() == 0
        ? ""
        : reserved + " bytes and " + spillSpace.openFileCount() + " spill files were not released";
  }

  @Override
  public void close() {
    taskServices.forEach(TaskService::close);
    workerPools.forEach(WorkerPool::close);
    spillSpace.close();
  }
}
