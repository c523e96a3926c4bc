package io.nyala.server.workload;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.workload.Claimant;
import io.nyala.spi.workload.FairSlotQueue;
import io.nyala.spi.workload.ProcessorShares;
import io.nyala.spi.workload.SlotLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the compilations, metadata calls and fetches of heavy pools, so that they do not take the
 * coordinator's processors from light pools. A heavy pool is a resource pool that has used up its
 * CPU share, and a light pool is below its share (see {@link ProcessorShares}).
 *
 * <ul>
 *   <li>Work of a light pool never waits. While there is no light pool, no work waits at all.
 *   <li>While a light pool has a running statement or client call, heavy pools leave some
 *       processors free.
 *   <li>While a light pool is idle between two statements, heavy pools run at most one task per
 *       processor. The light pool's next statement then does not have to compete with many runnable
 *       threads. A short statement counts as one task from its compilation to its end.
 *   <li>Long work of a heavy pool, such as receiving a large result, {@linkplain #pause pauses}
 *       between its steps while light pools need all processors. Brief client calls, such as status
 *       calls, pause in the same way before they start.
 * </ul>
 *
 * <p>No work waits longer than {@link #MAX_DELAY}. The limit prevents a deadlock if the light pool
 * waits for something that the heavy pool holds, such as a lock or a query slot. A task that waits
 * for its {@link Turn} holds no thread. Thread-safe.
 */
public final class ProcessorGate {
  public static final Duration MAX_DELAY = Duration.ofMillis(200);

  /**
   * How long a pool still counts as active after its last call. The delay helps because a client
   * often sends its next call at once.
   */
  static final Duration GRACE_PERIOD = Duration.ofMillis(3);

  /**
   * How long a statement of a heavy pool keeps its {@link Turn} after its compilation. A statement
   * that runs longer mostly waits for executors, which apply the CPU shares themselves.
   */
  static final Duration MAX_EXTENSION = Duration.ofMillis(25);

  /** Work of a heavy pool that waits between two of its steps. */
  private record Pause(String pool, long beginNanos, CompletableFuture<Void> ended) {}

  /** Runs an action after a delay, on another thread. */
  interface Timer {
    void schedule(Runnable action, long delayNanos);
  }

  /** The permission for one task to use a processor. The owner must call {@link #end}. */
  public final class Turn {
    private final String pool;
    private final ProcessorShares.PoolUsage account;
    private final CompletableFuture<Void> granted = new CompletableFuture<>();
    private final long requestNanos = clock.getAsLong();

    /** The turn's place in the fair queue; null if the turn was granted at once. */
    private FairSlotQueue<Turn>.@Nullable Ticket ticket;

    private long extensionEndNanos;
    private boolean hasEnded;

    private Turn(String pool, ProcessorShares.PoolUsage account) {
      this.pool = pool;
      this.account = account;
    }

    /** Returns a future that completes when the task may run. The future never fails. */
    public CompletableFuture<Void> whenGranted() {
      return granted;
    }

    /**
     * Frees the processor, or withdraws the request if the turn has not been granted yet.
     * Idempotent.
     */
    public void end() {
      synchronized (lock) {
        if (hasEnded) {
          return;
        }
        release(this);
      }
      grantWaitingTurns();
    }

    /**
     * Keeps the turn of a heavy pool until {@link #end}, but at most for {@link #MAX_EXTENSION}.
     * Ends the turn at once if there is no light pool to protect. Without the extension, all
     * sessions of a pool could have a statement under way when a light pool needs the processors.
     */
    void extendBriefly() {
      synchronized (lock) {
        if (shares.isHeavy(pool) && shares.hasLightPool() && !waitingTurns.contains(this)) {
          extensionEndNanos = clock.getAsLong() + MAX_EXTENSION.toNanos();
          extendedTurns.add(this);
          scheduleCheck(MAX_EXTENSION.toNanos());
          return;
        }
      }
      end();
    }
  }

  private final int processors;

  /** Whether one light task and the reserved processors occupy all processors. */
  private final boolean hasFewProcessors;

  private final LongSupplier clock;
  private final Timer timer;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final ProcessorShares shares;

  /**
   * Orders the waiting turns by the weights of their pools. The queue is used only for ordering, so
   * its number of slots is unlimited.
   */
  @GuardedBy("lock")
  private final FairSlotQueue<Turn> fairQueue =
      new FairSlotQueue<>(new SlotLimits(Integer.MAX_VALUE, 0, 0));

  /** The waiting turns, oldest first. */
  @GuardedBy("lock")
  private final Set<Turn> waitingTurns = new LinkedHashSet<>();

  /** The turns that {@link Turn#extendBriefly} has extended, oldest first. */
  @GuardedBy("lock")
  private final Set<Turn> extendedTurns = new LinkedHashSet<>();

  @GuardedBy("lock")
  private final List<Pause> pauses = new ArrayList<>();

  /** When the earliest scheduled check is due; null if none is scheduled. */
  @GuardedBy("lock")
  private @Nullable Long nextCheckNanos;

  @GuardedBy("lock")
  private int openTurnCount;

  ProcessorGate(int processors, int reservedProcessors, LongSupplier clock, Timer timer) {
    this.processors = processors;
    this.hasFewProcessors = processors <= reservedProcessors + 1;
    this.clock = clock;
    this.timer = timer;
    this.shares = new ProcessorShares(processors, reservedProcessors, GRACE_PERIOD, clock);
  }

  /**
   * Requests a turn, that is, the permission to use a processor, for a task of the claimant's pool.
   * Does not block.
   */
  public Turn request(Claimant claimant) {
    Turn turn;
    synchronized (lock) {
      openTurnCount++;
      turn = new Turn(claimant.pool(), shares.addTask(claimant.pool(), claimant.weight()));
      if (!shares.isHeavy(turn.pool) || (waitingTurns.isEmpty() && hasRoomForHeavyTask())) {
        shares.startTask(turn.account);
        turn.granted.complete(null);
        return turn;
      }
      waitingTurns.add(turn);
      turn.ticket = fairQueue.add(claimant, turn);
    }
    grantWaitingTurns();
    return turn;
  }

  @GuardedBy("lock")
  private void release(Turn turn) {
    turn.hasEnded = true;
    extendedTurns.remove(turn);
    if (waitingTurns.remove(turn)) {
      shares.startTask(turn.account);
    }
    if (turn.ticket != null) {
      fairQueue.remove(turn.ticket);
    }
    shares.endTask(turn.account);
    openTurnCount--;
  }

  /**
   * Blocks while the pool is heavy and light pools need all processors, but at most for {@link
   * #MAX_DELAY}. Takes no lock for a light pool. Returns early if the thread is interrupted.
   */
  public void pause(String pool) {
    try {
      // The timeout matters only when the coordinator stops, because the timer then stops too.
      whenPauseEnds(pool).get(2 * MAX_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // The caller continues its work.
    }
  }

  /** Like {@link #pause}, but returns a future instead of blocking. The future never fails. */
  @SuppressWarnings("GuardedBy") // isHeavy is thread-safe
  public CompletableFuture<Void> whenPauseEnds(String pool) {
    if (shares.isHeavy(pool)) {
      synchronized (lock) {
        if (mustPause(pool)) {
          Pause pause = new Pause(pool, clock.getAsLong(), new CompletableFuture<>());
          pauses.add(pause);
          shares.refresh();
          scheduleCheck(mustPause(pool) ? shares.nanosUntilRefresh() : 0);
          return pause.ended();
        }
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns whether the next statement of a recently active light pool will make this pool
   * {@linkplain #pause pause}.
   */
  public boolean expectsPauses(String pool) {
    if (!hasFewProcessors) {
      return false;
    }
    synchronized (lock) {
      return shares.isHeavy(pool) && shares.hasLightPool();
    }
  }

  @GuardedBy("lock")
  private boolean mustPause(String pool) {
    return shares.isHeavy(pool) && shares.heavyTaskLimit() == 0;
  }

  /**
   * Returns whether a pool is below its CPU share while at least one other pool has recently had
   * work.
   */
  boolean isLightWhileOthersActive(String pool) {
    synchronized (lock) {
      return shares.poolCount() > 1 && !shares.isHeavy(pool);
    }
  }

  /** Returns the number of turns that have been requested and have not ended. */
  public int openTurnCount() {
    synchronized (lock) {
      return openTurnCount;
    }
  }

  /**
   * Makes the claimant's pool count as active while one of its statements runs. Returns the action
   * that the caller must run once, when the statement has ended.
   */
  Runnable beginStatement(Claimant claimant) {
    ProcessorShares.PoolUsage account;
    synchronized (lock) {
      account = shares.openStatement(claimant.pool(), claimant.weight());
    }
    return () -> {
      synchronized (lock) {
        shares.closeStatement(account);
      }
      grantWaitingTurns();
    };
  }

  @GuardedBy("lock")
  private boolean hasRoomForHeavyTask() {
    return !shares.hasLightPool()
        || shares.runningHeavyTasks() < Math.min(processors, shares.heavyTaskLimit());
  }

  private void grantWaitingTurns() {
    List<CompletableFuture<Void>> granted = new ArrayList<>();
    synchronized (lock) {
      endOverdueExtensions();
      takeEndedPauses(granted);
      for (Turn turn = nextWaitingTurn(); turn != null; turn = nextWaitingTurn()) {
        waitingTurns.remove(turn);
        shares.startTask(turn.account);
        granted.add(turn.granted);
      }
      if (!waitingTurns.isEmpty() || !pauses.isEmpty()) {
        scheduleCheck(shares.nanosUntilRefresh());
      }
    }
    granted.forEach(future -> future.complete(null));
  }

  @GuardedBy("lock")
  private void endOverdueExtensions() {
    while (!extendedTurns.isEmpty()) {
      Turn oldest = extendedTurns.iterator().next();
      long remainingNanos = oldest.extensionEndNanos - clock.getAsLong();
      if (remainingNanos > 0) {
        scheduleCheck(remainingNanos);
        return;
      }
      release(oldest);
    }
  }

  @GuardedBy("lock")
  private void takeEndedPauses(List<CompletableFuture<Void>> ended) {
    for (Iterator<Pause> remaining = pauses.iterator(); remaining.hasNext(); ) {
      Pause pause = remaining.next();
      if (!mustPause(pause.pool())
          || clock.getAsLong() - pause.beginNanos() >= MAX_DELAY.toNanos()) {
        remaining.remove();
        ended.add(pause.ended());
      }
    }
  }

  /** Returns a waiting turn that may run now, or null. */
  @GuardedBy("lock")
  private @Nullable Turn nextWaitingTurn() {
    if (waitingTurns.isEmpty()) {
      return null;
    }
    if (hasRoomForHeavyTask()) {
      return requireNonNull(fairQueue.startNext()).work();
    }
    Turn oldest = waitingTurns.iterator().next();
    if (shares.isHeavy(oldest.pool)
        && clock.getAsLong() - oldest.requestNanos < MAX_DELAY.toNanos()) {
      return null;
    }
    fairQueue.remove(requireNonNull(oldest.ticket));
    return oldest;
  }

  @GuardedBy("lock")
  private void scheduleCheck(long delayNanos) {
    long dueNanos = clock.getAsLong() + delayNanos;
    if (nextCheckNanos == null || dueNanos - nextCheckNanos < 0) {
      nextCheckNanos = dueNanos;
      timer.schedule(() -> runScheduledCheck(dueNanos), delayNanos);
    }
  }

  private void runScheduledCheck(long dueNanos) {
    synchronized (lock) {
      if (nextCheckNanos != null && nextCheckNanos == dueNanos) {
        nextCheckNanos = null;
      }
      shares.refresh();
    }
    grantWaitingTurns();
  }
}
