package io.nyala.server.workload.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.cluster.SharedQueue;
import io.nyala.server.workload.WaitStatus;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolDefinitions;
import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.spi.workload.PoolShare;
import io.nyala.spi.workload.WaitEstimator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Applies the limits of resource pools on running queries and on memory, for the whole cluster.
 * Each query of a pool with such a limit has an entry in a {@link SharedQueue}, from its arrival to
 * its end. Every coordinator sees the entries in the same order, and computes from this order which
 * of its own queries may run (see {@link PoolLine}).
 *
 * <p>Only a new listing (a read of all entries) of the shared queue takes time in proportion to the
 * queue's length, and one listing covers all changes since the previous one. The arrival or end of
 * a query takes constant time on the query's thread.
 *
 * <p>A query asks for its place among the running queries and for all its memory in one step, and
 * never asks for more while it runs. A running query therefore never waits for a waiting query,
 * which rules out deadlocks. Thread-safe.
 */
public final class PoolQueues {
  private final SharedQueue queue;
  private final ActivePools pools;
  private final String idPrefix = Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
  private final AtomicLong entryCount = new AtomicLong();

  /** The open tickets of this coordinator, by the ids of their entries. */
  private final Map<String, Ticket> tickets = new ConcurrentHashMap<>();

  private final Map<String, WaitEstimator> estimatorsByPool = new ConcurrentHashMap<>();
  private volatile Map<String, PoolLine> linesByPool = Map.of();

  @GuardedBy("this")
  private PoolDefinitions appliedDefinitions = PoolDefinitions.EMPTY;

  /**
   * The position of a waiting query: its pool's {@link PoolLine}, and the query's index in the list
   * from which that line was created.
   */
  private record Place(PoolLine line, int index) {}

  /** The place of one query in its pool. The query must close its ticket when it ends. */
  public final class Ticket implements AutoCloseable {
    private final QueueEntry entry;
    private final CompletableFuture<Void> placed = new CompletableFuture<>();
    private final CompletableFuture<Void> admitted = new CompletableFuture<>();
    private volatile Optional<Place> place = Optional.empty();
    private volatile long admittedNanos;

    private Ticket(QueueEntry entry) {
      this.entry = entry;
    }

    /**
     * Returns a future that completes when the query's position in the queue is known. The query
     * then either may run or has a wait {@link #status}.
     */
    CompletableFuture<Void> whenPositionKnown() {
      return placed;
    }

    /** Returns a future that completes when the query may run. */
    public CompletableFuture<Void> whenAdmitted() {
      return admitted;
    }

    /** Returns why and where the query waits; empty if it may run or has no place yet. */
    public Optional<WaitStatus> status() {
      return place.map(this::statusAt);
    }

    private WaitStatus statusAt(Place current) {
      PoolLine.State state = current.line().state();
      // A query that has left the middle of the line is counted until the next listing.
      int position = Math.max(1, current.index() - state.firstWaitingIndex() + 1);
      PoolOccupancy occupancy = state.occupancy();
      return WaitStatus.of(
          occupancy.waitReason(),
          estimatorOf(entry.pool()).estimateWaitAt(position, occupancy.running()));
    }

    private void admit() {
      queue.markStarted(entry.encode());
      admittedNanos = System.nanoTime();
      place = Optional.empty();
      admitted.complete(null);
      placed.complete(null);
    }

    /** Leaves the queue, or frees the place of a running query. Idempotent. */
    @Override
    public void close() {
      if (tickets.remove(entry.id(), this)) {
        if (admitted.isDone()) {
          estimatorOf(entry.pool()).recordRun(System.nanoTime() - admittedNanos);
        }
        queue.remove(entry.encode());
        removeFromLine(entry);
      }
    }
  }

  private PoolQueues(SharedQueue queue, ActivePools pools) {
    this.queue = queue;
    this.pools = pools;
  }

  public static PoolQueues open(SharedQueue queue, ActivePools pools) {
    PoolQueues queues = new PoolQueues(queue, pools);
    queue.setListener(queues::recomputeAdmissions);
    queues.recomputeAdmissions();
    return queues;
  }

  /**
   * Adds a query to the end of its pool's queue. Does not block.
   *
   * @param memoryBytes the memory to set aside for the query on each executor
   */
  public Ticket enqueue(String pool, long memoryBytes) {
    String id = idPrefix + "." + entryCount.incrementAndGet();
    Ticket ticket = new Ticket(new QueueEntry(id, pool, memoryBytes));
    tickets.put(id, ticket);
    queue.append(ticket.entry.encode());
    return ticket;
  }

  /** Applies changed limits to the queries that are waiting already. */
  public synchronized void applyChangedDefinitions() {
    if (!pools.definitions().equals(appliedDefinitions)) {
      recomputeAdmissions();
    }
  }

  private synchronized void recomputeAdmissions() {
    PoolDefinitions definitions = pools.definitions();
    appliedDefinitions = definitions;
    Map<String, List<QueueEntry>> entriesByPool = new HashMap<>();
    for (String text : queue.entries()) {
      QueueEntry.decode(text)
          .ifPresent(
              entry ->
                  entriesByPool.computeIfAbsent(entry.pool(), key -> new ArrayList<>()).add(entry));
    }
    Map<String, PoolLine> lines = new HashMap<>();
    List<QueueEntry> running = new ArrayList<>();
    entriesByPool.forEach(
        (name, entries) -> {
          // The queries of a pool that was removed have no limits.
          ResourcePool pool =
              definitions
                  .find(name)
                  .orElseGet(() -> ResourcePool.withoutLimits(PoolShare.withoutLimits(name, 1)));
          PoolLine line = new PoolLine(pool, entries);
          running.addAll(line.advance());
          lines.put(name, line);
        });
    linesByPool = lines;
    admit(running);
    lines.forEach((name, line) -> placeWaitingTickets(line, entriesByPool.get(name)));
    estimatorsByPool.keySet().removeIf(name -> !pools.isNamedPool(name));
  }

  /** Frees the place of one of this coordinator's queries, without waiting for a new listing. */
  private synchronized void removeFromLine(QueueEntry entry) {
    PoolLine line = linesByPool.get(entry.pool());
    if (line != null) {
      line.remove(entry.id());
      admit(line.advance());
    }
  }

  private void admit(List<QueueEntry> entries) {
    entries.forEach(entry -> unadmittedTicket(entry).ifPresent(Ticket::admit));
  }

  private void placeWaitingTickets(PoolLine line, List<QueueEntry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      Place place = new Place(line, i);
      unadmittedTicket(entries.get(i))
          .ifPresent(
              ticket -> {
                ticket.place = Optional.of(place);
                ticket.placed.complete(null);
              });
    }
  }

  /** Returns the ticket of an entry; empty if the query runs or belongs to another coordinator. */
  private Optional<Ticket> unadmittedTicket(QueueEntry entry) {
    return Optional.ofNullable(tickets.get(entry.id())).filter(ticket -> !ticket.admitted.isDone());
  }

  private WaitEstimator estimatorOf(String pool) {
    return estimatorsByPool.computeIfAbsent(pool, key -> new WaitEstimator());
  }

  /**
   * Returns how many queries of a pool run and wait on all coordinators. The counts are 0 for a
   * pool that has no limit on running queries or memory, because such a pool has no queue.
   */
  public PoolOccupancy occupancyOf(String pool) {
    PoolLine line = linesByPool.get(pool);
    return line == null ? PoolOccupancy.EMPTY : line.state().occupancy();
  }

  /** Returns how many queries of this coordinator wait in the queue of each pool. */
  public Map<String, Integer> localWaitingCounts() {
    Map<String, Integer> counts = new HashMap<>();
    for (Ticket ticket : tickets.values()) {
      if (ticket.place.isPresent()) {
        counts.merge(ticket.entry.pool(), 1, Integer::sum);
      }
    }
    return counts;
  }
}
