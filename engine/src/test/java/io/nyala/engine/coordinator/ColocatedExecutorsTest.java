package io.nyala.engine.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.testing.TestCluster;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.rpc.RpcChannel;
import io.nyala.spi.rpc.RpcClient;
import io.nyala.spi.workload.PoolShare;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ColocatedExecutorsTest {
  private final Map<String, CompletableFuture<ByteBuffer>> answersByHost = new HashMap<>();

  /** Passes the calls for any host to the executor of a test cluster, without a network. */
  private RpcClient clientFor(RpcAddress address, TestCluster cluster) {
    return new RpcClient() {
      @Override
      public CompletableFuture<ByteBuffer> call(
          RpcChannel channel, String method, ByteBuffer body) {
        CompletableFuture<ByteBuffer> answer = cluster.call(0, method, body);
        answersByHost.put(address.host(), answer);
        return answer;
      }

      @Override
      public void close() {}
    };
  }

  private static ExecutorNode executorAt(String host) {
    return new ExecutorNode(host, host, "/rack", new RpcAddress(host, 1, "nyala"));
  }

  @Test
  void onlyExecutorsOnThisHostGetAnAnnouncement() {
    try (TestCluster cluster = new TestCluster(1, 1024, 64 << 20, FaultPoints.NONE)) {
      ColocatedExecutors colocated = new ColocatedExecutors(address -> clientFor(address, cluster));
      List<ExecutorNode> executors = List.of(executorAt("127.0.0.1"), executorAt("198.51.100.7"));
      executors.forEach(executor -> colocated.isLocalAsync(executor.host()).join());
      colocated.announce(executors, PoolShare.withoutLimits("dashboards", 4));
      assertThat(answersByHost).containsOnlyKeys("127.0.0.1");
      assertThat(answersByHost.get("127.0.0.1").join().remaining()).isZero();
    }
  }
}
