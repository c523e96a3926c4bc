package io.nyala.engine.coordinator;

import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.exchange.LocalHosts;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.rpc.RpcChannel;
import io.nyala.spi.rpc.RpcClient;
import io.nyala.spi.wire.WireWriter;
import io.nyala.spi.workload.PoolShare;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Tells the executors on the coordinator's own host that the coordinator is about to plan a
 * statement. This notice is called an announcement. These executors compete with the coordinator
 * for processors. After an announcement, they pause the resource pools that have used up their CPU
 * share, so that the coordinator can plan the statement without delay. Thread-safe.
 */
final class ColocatedExecutors {
  private final Function<RpcAddress, RpcClient> clientForAddress;
  private final LocalHosts localHosts = new LocalHosts();

  ColocatedExecutors(Function<RpcAddress, RpcClient> clientForAddress) {
    this.clientForAddress = clientForAddress;
  }

  /**
   * Sends an announcement to each local executor. Does not block, and therefore skips a host whose
   * name has not been resolved yet. Ignores failed calls, because a missed announcement only makes
   * the planning slower.
   */
  void announce(List<ExecutorNode> executors, PoolShare pool) {
    for (ExecutorNode executor : executors) {
      if (isLocalAsync(executor.address().host()).getNow(false)) {
        WireWriter out = new WireWriter();
        out.writeString(pool.name());
        out.writeCount(pool.weight());
        var unused =
            clientForAddress
                .apply(executor.address())
                .call(RpcChannel.CONTROL, TaskProtocol.ANNOUNCE, out.toByteBuffer());
      }
    }
  }

  /** Returns a future that tells whether a host name refers to this machine. */
  CompletableFuture<Boolean> isLocalAsync(String host) {
    return localHosts.isLocalAsync(host);
  }
}
