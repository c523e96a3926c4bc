package io.nyala.server.workload.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.cluster.SharedQueue;
import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.engine.cluster.zookeeper.ZooKeeperSharedQueue;
import io.nyala.server.testing.KerberosZooKeeper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two coordinators share a queue in a real ZooKeeper. */
final class ZooKeeperSharedQueueTest {
  @TempDir private Path directory;

  @Test
  void theQueueKeepsItsOrderThroughADeathAndAnOutage() throws Exception {
    try (KerberosZooKeeper zooKeeper = new KerberosZooKeeper(directory);
        ZooKeeperConnection connection = zooKeeper.connect("nyala/localhost");
        ZooKeeperSharedQueue queue = ZooKeeperSharedQueue.open(connection, "q", Duration.ZERO)) {
      try (ZooKeeperConnection otherConnection = zooKeeper.connect("nyala-b");
          ZooKeeperSharedQueue other =
              ZooKeeperSharedQueue.open(otherConnection, "q", Duration.ZERO)) {
        other.append("z");
        awaitEntries(queue, "z");
        queue.append("y");
        queue.append("x");
        awaitEntries(other, "z", "y", "x");
        queue.remove("y");
        awaitEntries(other, "z", "x");

        int port = zooKeeper.port();
        zooKeeper.stop();
        awaitEntries(queue, "x");
        queue.append("started");
        queue.markStarted("started");
        queue.remove("x");
        assertThat(queue.entries()).containsExactly("started");

        zooKeeper.start(port);
        awaitEntries(other, "started", "z");
        awaitEntries(queue, "started", "z");
      }
      awaitEntries(queue, "started");
    }
  }

  private static void awaitEntries(SharedQueue queue, String... expected)
      throws InterruptedException {
    Semaphore changes = new Semaphore(0);
    queue.setListener(changes::release);
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (!queue.entries().equals(List.of(expected))) {
      assertThat(changes.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS))
          .as("the entries %s become %s", queue.entries(), List.of(expected))
          .isTrue();
    }
  }
}
