package io.nyala.engine.task;

import io.nyala.spi.rpc.RpcAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Calls the methods of {@link TaskProtocol} that executors offer to each other. */
@FunctionalInterface
public interface PeerCalls {
  /**
   * Sends a request to an executor and returns the future answer.
   *
   * @param request may be shared with other calls, so it must not be changed
   */
  CompletableFuture<ByteBuffer> call(RpcAddress executor, String method, ByteBuffer request);
}
