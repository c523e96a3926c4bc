package io.nyala.storage.metastore.client;

import io.nyala.spi.workload.Claimant;
import io.nyala.spi.workload.FairSlotQueue;
import io.nyala.spi.workload.SlotLimits;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number of concurrent metastore calls, and shares the connections among resource pools.
 * A free connection goes to the waiting resource pool that currently uses the fewest connections.
 * An eighth of the connections is kept spare for pools that currently use no connection, so that
 * slow calls of one pool cannot block all other pools. Thread-safe.
 */
final class ConnectionPermits {

  /**
   * The total number of connections is divided by this value to get the number of spare
   * connections.
   */
  private static final int SPARE_CONNECTION_DIVISOR = 8;

  /** A request for a connection. The owner must close it, whether or not it was granted. */
  final class Request implements AutoCloseable {
    private final FairSlotQueue<CountDownLatch>.Ticket ticket;

    private Request(FairSlotQueue<CountDownLatch>.Ticket ticket) {
      this.ticket = ticket;
    }

    /** Waits until the caller may use a connection. Returns false after the timeout. */
    boolean await(long timeoutMillis) throws InterruptedException {
      return ticket.work().await(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
      remove(ticket);
    }
  }

  // Guarded by this.
  private final FairSlotQueue<CountDownLatch> queue;

  ConnectionPermits(int maxConnections) {
    int spare = maxConnections / SPARE_CONNECTION_DIVISOR;
    this.queue = new FairSlotQueue<>(new SlotLimits(maxConnections - spare, spare, 0));
  }

  /**
   * Requests a connection. Does not block.
   *
   * @param pool the name of the resource pool; empty for the server's own calls
   */
  synchronized Request request(String pool) {
    Request request =
        new Request(queue.add(Claimant.ofUser(pool, "", false), new CountDownLatch(1)));
    grantFreeConnections();
    return request;
  }

  private synchronized void remove(FairSlotQueue<CountDownLatch>.Ticket ticket) {
    queue.remove(ticket);
    grantFreeConnections();
  }

  // Guarded by this.
  private void grantFreeConnections() {
    for (var next = queue.startNext(); next != null; next = queue.startNext()) {
      next.work().countDown();
    }
  }
}
