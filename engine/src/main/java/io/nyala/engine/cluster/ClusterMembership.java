package io.nyala.engine.cluster;

import java.util.List;
import java.util.function.Consumer;

/** The live executors of the cluster. Thread-safe. */
public interface ClusterMembership {
  /** Returns a snapshot of the live executors, in a stable order. */
  List<ExecutorNode> executors();

  /**
   * Registers a listener that receives the new list of executors after each change. The listener is
   * called on the thread that notices the change, and must not block.
   */
  Registration listen(Consumer<List<ExecutorNode>> listener);

  /** The registration of a listener. Closing it removes the listener. */
  @FunctionalInterface
  interface Registration extends AutoCloseable {
    @Override
    void close();
  }
}
