package io.nyala.storage.metastore.lock;

import static io.nyala.storage.metastore.store.TransactionStore.lockOn;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.session.Backoff;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.metastore.store.MetastoreErrors;
import io.nyala.storage.metastore.store.TransactionStore;
import io.nyala.storage.metastore.store.TransactionStore.HeldLockCheck;
import io.nyala.storage.metastore.store.TransactionStore.LockStatus;
import io.nyala.storage.metastore.store.TransactionStore.Requester;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.hadoop.hive.metastore.api.DataOperationType;
import org.apache.hadoop.hive.metastore.api.LockComponent;
import org.apache.hadoop.hive.metastore.api.LockState;
import org.apache.hadoop.hive.metastore.api.LockType;
import org.apache.hadoop.hive.metastore.api.ShowLocksResponseElement;
import org.apache.hadoop.hive.metastore.api.TxnState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires and releases table locks in the metastore. Hive and other coordinators respect these
 * locks too. One thread sends heartbeats for the locks that this process holds. If a coordinator
 * dies, {@link AbandonedLockSweeper} normally releases its locks. If that does not happen, the
 * locks are released when the coordinator starts again, or when the metastore's {@code
 * hive.txn.timeout} has passed. Thread-safe.
 */
public final class MetastoreLocks implements AutoCloseable {
  /** Longest time that a statement waits for its locks. */
  public static final long LOCK_TIMEOUT_MILLIS = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(MetastoreLocks.class);

  /**
   * The heartbeat interval of locks and transactions. {@link AbandonedLockSweeper} checks for
   * missing heartbeats at the same interval.
   */
  public static final long HEARTBEAT_SECONDS = 3;

  /**
   * Before each change to the metastore, this process checks that it still has its locks. The check
   * is skipped for a lock that the metastore has confirmed within this time.
   */
  private static final long CONFIRMATION_VALIDITY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int MAX_LOCK_REQUEST_ATTEMPTS = 3;

  private static final long FIRST_POLL_DELAY_MILLIS = 50;
  private static final long MAX_POLL_DELAY_MILLIS = 1_000;

  /**
   * Longest time that a caller waits for the release of a lock; after that the release continues in
   * the background.
   */
  private static final long RELEASE_WAIT_MILLIS = 500;

  /**
   * The metastore may have granted a cancelled or broken lock request although its response never
   * arrived. This process searches for such orphaned locks once after each of these delays.
   */
  private static final List<Long> ORPHAN_SEARCH_DELAYS_MILLIS = List.of(100L, 20_000L);

  /**
   * Time without a heartbeat after which the holder of a lock is considered dead; the default of
   * {@code hive.txn.timeout}.
   */
  private static final long HEARTBEAT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(300);

  private final TransactionStore store;
  private final boolean isLockingEnabled;
  private final String user;
  private final String host;
  private final LongSupplier nanoTime;
  private final Map<Long, HeldLock> heldLocks = new ConcurrentHashMap<>();

  /** The unlocks and aborts that have failed, each with the time of its first failure. */
  private final Map<Runnable, Long> failedReleases = new ConcurrentHashMap<>();

  /**
   * A lock of this process, with the thread that took it and the time of its last confirmation.
   *
   * @param endBudgetExemption ends the statement's exemption from the limit on NameNode calls; see
   *     {@link CostMeter#exemptFromBudget}
   */
  private record HeldLock(
      Thread thread, String tableNames, long confirmedNanos, Runnable endBudgetExemption) {}

  /** Whether {@link #releaseLocksOfPreviousRun} has completed; guarded by this. */
  private boolean hasReleasedLocksOfPreviousRun;

  /**
   * The last observed heartbeat of each lock whose holder this process has checked for liveness, by
   * lock id.
   */
  private final Map<Long, Heartbeat> observedHeartbeats = new ConcurrentHashMap<>();

  private final ScheduledExecutorService heartbeatScheduler =
      DaemonThreads.newScheduler("metastore-lock-heartbeat");

  private final ExecutorService releaseExecutor =
      Executors.newCachedThreadPool(DaemonThreads.namedFactory("metastore-lock-release"));

  /**
   * Creates the lock client and starts its heartbeats.
   *
   * @param isLockingEnabled if false, {@link #acquire} takes no lock and returns 0 at once
   * @param host name of this coordinator, unique among all coordinators and the same after a
   *     restart; shown by SHOW LOCKS
   * @param nanoTime a clock like {@link System#nanoTime}
   */
  public MetastoreLocks(
      TransactionStore store,
      boolean isLockingEnabled,
      String user,
      String host,
      LongSupplier nanoTime) {
    this.store = store;
    this.isLockingEnabled = isLockingEnabled;
    this.user = user;
    this.host = host;
    this.nanoTime = nanoTime;
    store.setLockCheck(this::dueChecksOfThread);
    var unused =
        heartbeatScheduler.scheduleWithFixedDelay(
            this::sendHeartbeats, HEARTBEAT_SECONDS, HEARTBEAT_SECONDS, TimeUnit.SECONDS);
  }

  public TransactionStore store() {
    return store;
  }

  /** Returns this coordinator as the metastore records it for locks and transactions. */
  public Requester requester(String agent) {
    return new Requester(user, host, agent);
  }

  /**
   * Checks that the metastore still has the locks that the calling thread has taken. A lock can be
   * lost while this coordinator is paused, because other coordinators then release it. The
   * metastore client makes this check before each change.
   *
   * @throws NyalaException TRANSACTION_ABORTED if a lock is lost
   */
  public void requireThreadStillHoldsLocks() {
    List<HeldLockCheck> checks = dueChecksOfThread();
    if (!checks.isEmpty()) {
      store.confirmLocks(checks);
    }
  }

  /** Returns the newest lock that the calling thread has taken; 0 if it holds none. */
  public long lockOfThread() {
    return heldLocks.entrySet().stream()
        .filter(held -> held.getValue().thread().equals(Thread.currentThread()))
        .mapToLong(Map.Entry::getKey)
        .max()
        .orElse(0);
  }

  private List<HeldLockCheck> dueChecksOfThread() {
    long now = nanoTime.getAsLong();
    List<HeldLockCheck> checks = new ArrayList<>();
    heldLocks.forEach((lock, held) -> {
      if (held.thread().equals(Thread.currentThread())
          && now - held.confirmedNanos() >= CONFIRMATION_VALIDITY_NANOS) {
        var confirmed =
            new HeldLock(held.thread(), held.tableNames(), now, held.endBudgetExemption());
        checks.add(
            new HeldLockCheck(
                lock, () -> heldLocks.replace(lock, confirmed), () -> lostLockError(held)));
      }
    });
    return checks;
  }

  private static NyalaException lostLockError(HeldLock held) {
    return new NyalaException(
        ErrorCode.TRANSACTION_ABORTED,
        "The statement has lost its lock on "
            + held.tableNames()
            + ", because its coordinator sent no heartbeat for too long. Run the statement again");
  }

  boolean isHeld(long lock) {
    return heldLocks.containsKey(lock);
  }

  private void sendHeartbeats() {
    for (long lock : heldLocks.keySet()) {
      try {
        store.renewLock(lock);
      } catch (RuntimeException | Error e) {
        // An uncaught failure would cancel the scheduled heartbeats.
        if (isHeld(lock)) {
          LOG.warn("Heartbeat of metastore lock {} failed: {}", lock, e.getMessage());
        }
      }
    }
  }

  /**
   * Waits until all tables are locked. The metastore grants either all locks or none, so that two
   * statements over the same tables cannot deadlock.
   *
   * @param tables the lock type for each table; must not be empty
   * @return the id of one lock that covers all the tables, to be released by {@link #release}
   * @throws NyalaException with the cancellation reason if the statement is cancelled during the
   *     wait; TIMED_OUT after {@code timeoutMillis}
   */
  public long acquire(
      Map<TableName, TableLock> tables,
      String queryId,
      CancellationToken cancellation,
      long timeoutMillis) {
    return isLockingEnabled
        ? acquireEvenIfLockingDisabled(tables, queryId, cancellation, timeoutMillis)
        : 0;
  }

  /**
   * Like {@link #acquire}, but takes the locks even if locking is disabled. Used for transactional
   * tables, whose writers must always take locks.
   */
  public long acquireEvenIfLockingDisabled(
      Map<TableName, TableLock> tables,
      String queryId,
      CancellationToken cancellation,
      long timeoutMillis) {
    String tableNames =
        String.join(", ", tables.keySet().stream().map(TableName::toString).toList());
    long requestedNanos = nanoTime.getAsLong();
    LockStatus response = requestLockCancellably(tables, tableNames, queryId, cancellation);
    long lock = response.id();
    boolean blocksWriters =
        tables.containsValue(TableLock.EXCLUSIVE)
            || tables.containsValue(TableLock.EXCLUSIVE_WRITE);
    Runnable endBudgetExemption = blocksWriters ? CostMeter.current().exemptFromBudget() : () -> {};
    heldLocks.put(
        lock, new HeldLock(Thread.currentThread(), tableNames, requestedNanos, endBudgetExemption));
    try {
      awaitGrant(
          tableNames, lock, response.state(), cancellation, LockWait.startingNow(timeoutMillis));
      return lock;
    } catch (RuntimeException e) {
      release(lock);
      throw e;
    }
  }

  /**
   * Requests a lock and waits for the answer. If the statement is cancelled or the connection
   * breaks, the metastore may have granted the lock anyway. In that case this method schedules
   * {@link #releaseOrphanedLocks}.
   */
  private LockStatus requestLockCancellably(
      Map<TableName, TableLock> tables,
      String tableNames,
      String queryId,
      CancellationToken cancellation) {
    try {
      return cancellation.runInterruptibly(() -> {
        releaseLocksOfPreviousRun();
        return requestLockUntilAnswered(tables, queryId);
      });
    } catch (NyalaException e) {
      if (cancellation.isCancelled() || MetastoreErrors.isUnanswered(e)) {
        for (long delay : ORPHAN_SEARCH_DELAYS_MILLIS) {
          var unused =
              heartbeatScheduler.schedule(
                  () -> releaseOrphanedLocks(queryId), delay, TimeUnit.MILLISECONDS);
        }
      }
      if (MetastoreErrors.isLostReply(e)) {
        throw new NyalaException(
            ErrorCode.METASTORE_ERROR,
            "The metastore did not answer the request to lock "
                + tableNames
                + ". Run the statement again",
            e.getCause());
      }
      throw e;
    }
  }

  /**
   * Requests a lock. If the reply is lost, releases any lock that the request has created, and
   * repeats the request.
   */
  private LockStatus requestLockUntilAnswered(Map<TableName, TableLock> tables, String queryId) {
    List<LockComponent> components = new ArrayList<>();
    tables.forEach((table, kind) -> components.add(toLockComponent(table, kind)));
    for (int attempt = 1; ; attempt++) {
      try {
        return store.requestLock(requester(queryId), components);
      } catch (NyalaException e) {
        if (!MetastoreErrors.isLostReply(e)
            || attempt == MAX_LOCK_REQUEST_ATTEMPTS
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        releaseOrphanedLocks(queryId);
      }
    }
  }

  /**
   * Releases the orphaned locks of a query: the metastore granted them, but its response never
   * arrived. The locks are found by query id.
   *
   * <p>Locks in {@code heldLocks} are in use and are skipped, even if they have that query id. This
   * happens while an interrupted write is being recovered, because the recovery locks the table
   * under the id of the query that began the write.
   */
  private void releaseOrphanedLocks(String queryId) {
    try {
      releaseOwnLocks(lock -> queryId.equals(lock.getAgentInfo()) && !isHeld(lock.getLockid()));
    } catch (NyalaException e) {
      LOG.warn(
          "Cannot release the metastore locks of query {}; the locks remain until "
              + "they time out: {}",
          queryId,
          e.getMessage());
    }
  }

  /**
   * Aborts the transactions and releases the locks that this coordinator had when it died. Runs
   * once.
   *
   * <p>Call this method before this process takes a lock or opens a transaction. The metastore
   * records the same host and user before and after a restart, so a later call would release the
   * new locks too.
   *
   * <p>Without this method, locks from the previous run could block their tables until the locks
   * expire. Transactions without a lock are aborted too, because an open transaction delays
   * compactions and the deletion of compacted files.
   *
   * <p>Releasing the lock of an interrupted write is safe. Each write is described in a file in
   * HDFS. Recovery completes or undoes the write from that file and does not need the old lock.
   */
  public synchronized void releaseLocksOfPreviousRun() {
    if (!isLockingEnabled || hasReleasedLocksOfPreviousRun) {
      return;
    }
    store.uncommitted().stream()
        .filter(transaction -> transaction.getState() == TxnState.OPEN)
        .filter(transaction -> isThisCoordinator(transaction.getHostname(), transaction.getUser()))
        .forEach(transaction -> store.abort(transaction.getId()));
    releaseOwnLocks(lock -> lock.getTxnid() <= 0);
    hasReleasedLocksOfPreviousRun = true;
  }

  private void releaseOwnLocks(Predicate<ShowLocksResponseElement> isUnused) {
    store.locks().stream()
        .filter(
            lock -> isThisCoordinator(lock.getHostname(), lock.getUser()) && isUnused.test(lock))
        .map(ShowLocksResponseElement::getLockid)
        .distinct()
        .forEach(this::release);
  }

  private boolean isThisCoordinator(String recordedHost, String recordedUser) {
    return host.equals(recordedHost) && user.equals(recordedUser);
  }

  private static LockComponent toLockComponent(TableName table, TableLock kind) {
    LockComponent component =
        switch (kind) {
          case SHARED_READ -> lockOn(table, "", LockType.SHARED_READ, DataOperationType.SELECT);
          case SHARED_WRITE -> lockOn(table, "", LockType.SHARED_WRITE, DataOperationType.INSERT);
          case EXCLUSIVE_WRITE -> lockOn(table, "", LockType.EXCL_WRITE, DataOperationType.UPDATE);
          case EXCLUSIVE -> lockOn(table, "", LockType.EXCLUSIVE, DataOperationType.NO_TXN);
        };
    component.setIsTransactional(false);
    return component;
  }

  /** Waits until a requested lock is granted. */
  public void awaitGrant(
      String tables,
      long lock,
      LockState initialState,
      CancellationToken cancellation,
      LockWait wait) {
    Backoff backoff = new Backoff(FIRST_POLL_DELAY_MILLIS, MAX_POLL_DELAY_MILLIS);
    LockState state = initialState;
    while (state == LockState.WAITING) {
      cancellation.check();
      if (wait.hasExpired()) {
        throw new NyalaException(
            ErrorCode.TIMED_OUT,
            "Table "
                + tables
                + " has been locked by another statement for more than "
                + wait.timeoutMillis()
                + " ms; SHOW LOCKS shows that statement");
      }
      backoff.pause("a lock");
      retryFailedReleases(); // One of them may be the lock in the way.

      state = store.checkLock(lock);
    }
    if (state != LockState.ACQUIRED) {
      throw new NyalaException(
          ErrorCode.METASTORE_ERROR,
          "The metastore refused a lock on " + tables + "; the state of the lock is " + state);
    }
  }

  /**
   * Releases a lock. A lock that has expired is not an error. If the metastore does not answer
   * soon, the release continues in the background.
   */
  public void release(long lock) {
    if (lock == 0) {
      return;
    }
    HeldLock held = heldLocks.remove(lock);
    if (held != null) {
      held.endBudgetExemption().run();
    }
    releaseInBackground("metastore lock " + lock, () -> store.unlock(lock));
  }

  /**
   * Runs an unlock or an abort, and waits briefly for it. If it fails, {@link #retryFailedReleases}
   * repeats it.
   */
  public void releaseInBackground(String description, Runnable release) {
    Runnable attempt =
        () -> {
          try {
            release.run();
          } catch (NyalaException e) {
            failedReleases.put(release, nanoTime.getAsLong());
            LOG.warn("Cannot release {} yet: {}", description, e.getMessage());
          }
        };
    try {
      releaseExecutor.submit(attempt).get(RELEASE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.info("Releasing {} later: {}", description, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RejectedExecutionException e) {
      attempt.run(); // close() has already run
    }
  }

  /** Repeats the failed releases, until the metastore's own timeout has ended their locks. */
  void retryFailedReleases() {
    failedReleases
        .values()
        .removeIf(since -> nanoTime.getAsLong() - since > HEARTBEAT_TIMEOUT_NANOS);
    for (Runnable release : List.copyOf(failedReleases.keySet())) {
      try {
        release.run();
        failedReleases.remove(release);
      } catch (NyalaException e) {
        if (MetastoreErrors.isUnanswered(e)) {
          return; // Each further call would wait for the metastore too.
        }
        LOG.debug("The metastore still refuses to release a lock", e);
      }
    }
  }

  /**
   * The last heartbeat of a lock that another process holds.
   *
   * @param metastoreMillis the time of the heartbeat by the clock of the metastore's database. That
   *     clock may differ from the local clock, so the value is compared only with other heartbeat
   *     times
   * @param firstSeenNanos when this process first saw this heartbeat
   */
  private record Heartbeat(long metastoreMillis, long firstSeenNanos) {}

  /**
   * Returns whether the holder of a lock is still alive. False if the lock does not exist. Also
   * false if this process has seen no new heartbeat of the lock for {@link
   * #HEARTBEAT_TIMEOUT_NANOS}. Does not call {@code check_lock}, which would renew the lock.
   */
  public boolean isHolderAlive(long lock) {
    if (lock == 0) {
      return false;
    }
    Map<Long, Long> heartbeats = new HashMap<>();
    store
        .locks()
        .forEach(each -> heartbeats.merge(each.getLockid(), each.getLastheartbeat(), Math::max));
    observedHeartbeats.keySet().retainAll(heartbeats.keySet());
    Long last = heartbeats.get(lock);
    if (last == null) {
      return false;
    }
    long now = nanoTime.getAsLong();
    Heartbeat seen =
        observedHeartbeats.merge(
            lock,
            new Heartbeat(last, now),
            (before, latest) ->
                before.metastoreMillis() == latest.metastoreMillis() ? before : latest);
    return now - seen.firstSeenNanos() < HEARTBEAT_TIMEOUT_NANOS;
  }

  /**
   * Returns the granted and waiting locks that any engine has on a database or table.
   *
   * @param database empty for all databases
   * @param table a table of the database; empty for all tables
   */
  public List<ShowLocksResponseElement> list(Optional<String> database, Optional<String> table) {
    return isLockingEnabled ? store.locks(database, table) : List.of();
  }

  @Override
  public void close() {
    heartbeatScheduler.shutdownNow();
    heldLocks.keySet().forEach(this::release);
    releaseExecutor.shutdown();
  }
}
