package io.nyala.engine.operator.scan;

import io.nyala.engine.operator.Operator;
import io.nyala.engine.plan.AssignedSplit;
import io.nyala.engine.plan.Locality;
import io.nyala.engine.plan.SplitPortion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.FutureFailures;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.Split;
import io.nyala.spi.wire.WireReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queues the splits of one scan in one task. A task that has run out of splits can take over splits
 * from tasks on other executors (work stealing). The task that gives a split away is the
 * <em>lender</em>, and the task that takes it over is the <em>borrower</em>; the split is never
 * given back. Each driver (parallel instance of the scan) takes the next split when it has finished
 * the previous one.
 *
 * <p>When this queue is empty, the drivers request splits from tasks on other executors, until
 * those tasks have also started all their splits. Each driver requests one split at a time, because
 * additional splits would only wait in this queue.
 *
 * <p>A lender gives a split away only after a delay, during which it may still start the split
 * itself. It is better if the lender reads the split, because the lender's executor is closer to
 * the split's data and may have cached that data.
 *
 * <p>A task with many splits receives them in portions. The queue is not exhausted, and requests no
 * splits from other tasks, before its last portion has arrived.
 *
 * <p>Thread-safe.
 */
public final class SplitQueue {
  /**
   * How long this task waits before it gives any split away, counted from the first request by
   * another executor.
   */
  private static final long LENDING_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A scan gets more drivers than splits only if each driver would have this much of the files. */
  private static final long MIN_BYTES_PER_DRIVER = 2 << 20;

  /**
   * A task on another executor that runs the same scan. The task that owns this queue can take over
   * splits from the lender.
   */
  @FunctionalInterface
  public interface Lender {
    /**
     * Requests a split. The future completes with an empty result if the task has no more splits to
     * give away.
     */
    CompletableFuture<Optional<AssignedSplit>> borrowSplit();
  }

  /** A request from another executor that waits to take over a split. */
  private record Borrower(
      String host, String rack, CompletableFuture<Optional<AssignedSplit>> response) {}

  private final SplitSharing sharing;

  // The fields below are guarded by this object's monitor.
  private final ArrayDeque<AssignedSplit> pendingSplits;
  private final ArrayDeque<Lender> lenders;
  private final List<Borrower> borrowers = new ArrayList<>();
  private int pendingBorrowRequestCount;
  private int driverCount;
  private int totalSplits;
  private int finishedSplitCount;

  private int receivedSplitCount;

  /** The number of splits in the portions that have not arrived yet. */
  private int expectedSplitCount;

  /** The next portion is requested when at most this many splits are pending. */
  private int refillThreshold;

  private @Nullable Comparator<Split> splitOrder;
  private boolean haveDriversEnded;
  private CompletableFuture<Boolean> whenPortionWanted = new CompletableFuture<>();

  private long firstBorrowRequestNanos;
  private @Nullable NyalaException failure;
  private CompletableFuture<Void> nextStateChange = new CompletableFuture<>();

  /**
   * Creates a queue with the first portion of the splits that were assigned to this task.
   *
   * @param lenders tasks that may give splits to this task when it has none left
   * @param sharesSplits whether several drivers may read parts of one split
   */
  public SplitQueue(SplitPortion first, Collection<Lender> lenders, boolean sharesSplits) {
    this.sharing = new SplitSharing(sharesSplits);
    this.pendingSplits = new ArrayDeque<>();
    this.lenders = new ArrayDeque<>(lenders);
    this.totalSplits = first.splits().size() + first.laterCount();
    append(first);
  }

  private synchronized void append(SplitPortion portion) {
    pendingSplits.addAll(portion.splits());
    receivedSplitCount = portion.end();
    expectedSplitCount = portion.laterCount();
    refillThreshold = portion.splits().size();
    if (splitOrder != null) {
      sortBy(splitOrder);
    }
  }

  /** Hands out the splits that have arrived in the given order, from now on. */
  public synchronized void sortBy(Comparator<Split> order) {
    splitOrder = order;
    List<AssignedSplit> sorted =
        pendingSplits.stream().sorted(Comparator.comparing(AssignedSplit::split, order)).toList();
    pendingSplits.clear();
    pendingSplits.addAll(sorted);
  }

  /**
   * Adds the next portion.
   *
   * @return a future that completes with true when the queue has room for another portion, or with
   *     false if the scan needs no more splits
   */
  public CompletableFuture<Boolean> addPortion(SplitPortion portion) {
    List<Borrower> waitingBorrowers;
    CompletableFuture<Boolean> wanted;
    synchronized (this) {
      if (haveDriversEnded) {
        return CompletableFuture.completedFuture(false);
      }
      if (portion.first() != receivedSplitCount) {
        throw WireReader.malformedMessageError("a portion of splits is out of order");
      }
      append(portion);
      whenPortionWanted = new CompletableFuture<>();
      waitingBorrowers = List.copyOf(borrowers);
      wanted = whenPortionWanted;
    }
    signalChange();
    waitingBorrowers.forEach(this::giveSplitAfterDelay);
    answerWaitingCalls();
    return wanted;
  }

  /**
   * Answers the calls that wait for a change of {@link #pendingSplits}. Call it without the lock.
   */
  private void answerWaitingCalls() {
    List<Borrower> borrowersToRefuse = List.of();
    CompletableFuture<Boolean> wanted = null;
    boolean expectsPortions;
    synchronized (this) {
      expectsPortions = expectedSplitCount > 0;
      if (pendingSplits.isEmpty() && !expectsPortions) {
        borrowersToRefuse = List.copyOf(borrowers);
        borrowers.clear();
      }
      if (pendingSplits.size() <= refillThreshold || !expectsPortions) {
        wanted = whenPortionWanted;
      }
    }
    borrowersToRefuse.forEach(borrower -> borrower.response().complete(Optional.empty()));
    if (wanted != null) {
      wanted.complete(expectsPortions);
    }
  }

  /** Returns how many drivers could have work. Call this method before the first driver starts. */
  public synchronized int usefulDriverCount() {
    long bytes = pendingSplits.stream().mapToLong(split -> split.split().length()).sum();
    long bySize = sharing.isEnabled() ? bytes / MIN_BYTES_PER_DRIVER : 0;
    return (int) Math.min(Integer.MAX_VALUE, Math.max(1, Math.max(totalSplits, bySize)));
  }

  SplitSharing sharing() {
    return sharing;
  }

  /**
   * Registers a driver that reads splits. The driver calls {@link #unregisterDriver} when it ends.
   */
  synchronized void registerDriver() {
    driverCount++;
  }

  /**
   * Unregisters a driver. When the last driver is gone, the splits that no driver has started are
   * dropped.
   */
  void unregisterDriver() {
    synchronized (this) {
      if (--driverCount == 0) {
        pendingSplits.clear();
        expectedSplitCount = 0;
        haveDriversEnded = true;
      }
    }
    answerWaitingCalls();
  }

  /**
   * Returns the next split. Returns null if there is none now; use {@link #isExhausted} to check
   * whether more splits can follow.
   *
   * @throws NyalaException if a request for another task's split has failed. The query must then
   *     fail, because the other task may already have removed the split from its own queue, and no
   *     task would read that split.
   */
  @Nullable AssignedSplit pollSplit() {
    AssignedSplit next;
    List<Lender> lendersToAsk = new ArrayList<>();
    synchronized (this) {
      if (failure != null) {
        throw new NyalaException(failure.code(), String.valueOf(failure.getMessage()), failure);
      }
      next = pendingSplits.poll();
      while (next == null && mayRequestSplit()) {
        lendersToAsk.add(lenders.remove());
        pendingBorrowRequestCount++;
      }
    }
    answerWaitingCalls();
    lendersToAsk.forEach(this::requestSplit);
    return next;
  }

  /**
   * Returns a split that the driver can open in advance, while the driver is still reading its
   * current split. Returns null unless more splits are queued than there are drivers. Prefetching
   * therefore never takes a split away from another driver.
   */
  @Nullable AssignedSplit pollSplitForPrefetch() {
    AssignedSplit next;
    synchronized (this) {
      next = pendingSplits.size() > driverCount ? pendingSplits.poll() : null;
    }
    if (next != null) {
      answerWaitingCalls();
    }
    return next;
  }

  private synchronized boolean mayRequestSplit() {
    return expectedSplitCount == 0 && pendingBorrowRequestCount < driverCount && !lenders.isEmpty();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // success and failure are handled
  private void requestSplit(Lender lender) {
    lender
        .borrowSplit()
        .whenComplete(
            (split, error) -> {
              if (error == null) {
                onSplitReceived(lender, split);
              } else {
                onRequestFailed(error);
              }
              signalChange();
            });
  }

  private synchronized void onSplitReceived(Lender lender, Optional<AssignedSplit> split) {
    pendingBorrowRequestCount--;
    if (split.isPresent() && driverCount > 0) {
      pendingSplits.add(split.get());
      totalSplits++;
      lenders.add(lender);
    }
  }

  private synchronized void onRequestFailed(Throwable error) {
    pendingBorrowRequestCount--;
    Throwable cause = FutureFailures.unwrap(error);
    failure =
        cause instanceof NyalaException known
            ? known
            : new NyalaException(
                ErrorCode.INTERNAL_ERROR,
                "The request to take over a split (part of a table scan) from another executor"
                    + " failed. See the executor logs for the cause.",
                cause);
  }

  private void signalChange() {
    CompletableFuture<Void> toComplete;
    synchronized (this) {
      toComplete = nextStateChange;
      nextStateChange = new CompletableFuture<>();
    }
    toComplete.complete(null);
  }

  /** Returns whether there will be no more splits. */
  synchronized boolean isExhausted() {
    return pendingSplits.isEmpty()
        && expectedSplitCount == 0
        && lenders.isEmpty()
        && pendingBorrowRequestCount == 0
        && failure == null;
  }

  /** Returns a future that is complete when {@link #pollSplit} can make progress. */
  synchronized CompletableFuture<Void> whenProgressPossible() {
    boolean mustWait =
        pendingSplits.isEmpty()
            && !mayRequestSplit()
            && (pendingBorrowRequestCount > 0 || expectedSplitCount > 0)
            && failure == null;
    return mustWait ? nextStateChange : Operator.NOT_BLOCKED;
  }

  /**
   * Gives a split to a task that runs on another executor and has no splits left. The split is
   * given away only after a delay, and only if this task has not started the split by then.
   *
   * @return a future that completes with the split whose data is closest to the other executor, or
   *     with an empty result when this task has started or dropped its last split
   */
  public CompletableFuture<Optional<AssignedSplit>> lendSplit(String host, String rack) {
    Borrower borrower = new Borrower(host, rack, new CompletableFuture<>());
    synchronized (this) {
      if (pendingSplits.isEmpty() && expectedSplitCount == 0) {
        return CompletableFuture.completedFuture(Optional.empty());
      }
      if (firstBorrowRequestNanos == 0) {
        firstBorrowRequestNanos = System.nanoTime();
      }
      borrowers.add(borrower);
    }
    giveSplitAfterDelay(borrower);
    return borrower.response();
  }

  private void giveSplitAfterDelay(Borrower borrower) {
    long wait;
    synchronized (this) {
      wait = firstBorrowRequestNanos + LENDING_DELAY_NANOS - System.nanoTime();
    }
    if (wait <= 0) {
      giveSplit(borrower);
    } else {
      var unused =
          new CompletableFuture<Void>()
              .completeOnTimeout(null, wait, TimeUnit.NANOSECONDS)
              .thenRun(() -> giveSplit(borrower));
    }
  }

  private void giveSplit(Borrower borrower) {
    AssignedSplit lentSplit;
    synchronized (this) {
      if (pendingSplits.isEmpty() || !borrowers.remove(borrower)) {
        return; // the request waits for the next portion, or has already been answered
      }
      lentSplit = removeSplitClosestTo(borrower);
      totalSplits--;
    }
    borrower.response().complete(Optional.of(lentSplit));
    answerWaitingCalls();
  }

  /**
   * Removes and returns the split whose data is closest to the requesting executor. Among equally
   * close splits it chooses the one that this task would read last.
   */
  private AssignedSplit removeSplitClosestTo(Borrower borrower) {
    AssignedSplit nearest = null;
    Iterator<AssignedSplit> splits = pendingSplits.descendingIterator();
    while (splits.hasNext()) {
      AssignedSplit split = splits.next();
      Locality distance = Locality.of(split.split(), borrower.host(), borrower.rack());
      if (nearest == null || distance.compareTo(nearest.locality()) < 0) {
        nearest = new AssignedSplit(split.split(), distance, true);
      }
    }
    AssignedSplit chosen = Objects.requireNonNull(nearest);
    pendingSplits.removeIf(split -> split.split().equals(chosen.split()));
    return chosen;
  }

  synchronized void onSplitFinished() {
    finishedSplitCount++;
  }

  /**
   * Returns the total number of splits of this task, finished or not, including those taken over
   * from other tasks and excluding those given away.
   */
  public synchronized int splitCount() {
    return totalSplits;
  }

  public synchronized int finishedSplitCount() {
    return finishedSplitCount;
  }
}
