package io.nyala.storage.metastore;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.storage.acid.VisibleWrites;
import io.nyala.storage.metastore.client.MetastoreClient;
import java.lang.ref.Cleaner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.hadoop.hive.common.ValidTxnList;
import org.apache.hadoop.hive.metastore.api.CommitTxnRequest;
import org.apache.hadoop.hive.metastore.api.GetOpenTxnsRequest;
import org.apache.hadoop.hive.metastore.api.GetValidWriteIdsRequest;
import org.apache.hadoop.hive.metastore.api.HeartbeatRequest;
import org.apache.hadoop.hive.metastore.api.NoSuchTxnException;
import org.apache.hadoop.hive.metastore.api.OpenTxnRequest;
import org.apache.hadoop.hive.metastore.api.TxnAbortedException;
import org.apache.hadoop.hive.metastore.api.TxnType;
import org.apache.hadoop.hive.metastore.txn.TxnCommonUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines which writes of transactional tables a query sees.
 *
 * <p>A compaction replaces a table's files. The metastore deletes the old files once all
 * transactions that began before the compaction have ended. A query therefore keeps a metastore
 * transaction open while it reads, so that its files are not deleted.
 *
 * <p>Opening a transaction takes as long as a short query, so all queries that begin within a
 * minute share one transaction. Thread-safe; blocks on the metastore.
 */
public final class ReaderTransactions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderTransactions.class);
  private static final Cleaner CLEANER = Cleaner.create();

  /**
   * The interval between the heartbeats of open transactions. It is far below {@code
   * hive.txn.timeout}, after which the metastore aborts a transaction without heartbeats.
   */
  private static final long HEARTBEAT_SECONDS = MetastoreLocks.HEARTBEAT_SECONDS;

  /** How long after its start a transaction is shared with new queries. */
  private static final long SHARING_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final MetastoreClient client;
  private final MetastoreLocks locks;
  private final String user;
  private final String host;

  /** Held while a query joins or opens a transaction, so that only one is opened at a time. */
  private final ReentrantLock openLock = new ReentrantLock();

  private final ScheduledExecutorService heartbeatScheduler =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.namedFactory("metastore-readers"));

  // guarded by this
  private final Set<SharedTransaction> openTransactions = new HashSet<>();
  private @Nullable SharedTransaction newestTransaction;

  public ReaderTransactions(
      MetastoreClient client, MetastoreLocks locks, String user, String host) {
    this.locks = locks;
    this.client = client;
    this.user = user;
    this.host = host;
    var unused =
        heartbeatScheduler.scheduleWithFixedDelay(
            this::sendHeartbeats, HEARTBEAT_SECONDS, HEARTBEAT_SECONDS, TimeUnit.SECONDS);
  }

  /** An open transaction and the number of queries that read under it. */
  private static final class SharedTransaction {
    private final long id;
    private final long openedNanos = System.nanoTime();
    private int readerCount; // guarded by the enclosing object
    private volatile boolean endedByMetastore;

    SharedTransaction(long id) {
      this.id = id;
    }

    boolean acceptsNewReaders() {
      return System.nanoTime() - openedNanos < SHARING_PERIOD_NANOS;
    }
  }

  /** The transaction snapshot of one query. It must be closed when the query has ended. */
  public final class ReadSnapshot implements AutoCloseable {
    private final ValidTxnList validTransactions;
    private final SharedTransaction sharedTransaction;
    private final Cleaner.Cleanable cleanup;

    private ReadSnapshot(SharedTransaction shared, ValidTxnList validTransactions) {
      this.validTransactions = validTransactions;
      this.sharedTransaction = shared;
      // If a query is compiled but never run, the Cleaner leaves the shared transaction after this
      // object has been garbage-collected.
      this.cleanup = CLEANER.register(this, cleanupAction(ReaderTransactions.this, shared));
    }

    /**
     * Returns the writes of a table that the query sees.
     *
     * <p>The {@code CachedTable} keeps the metastore's most recent answer. That answer is reused if
     * no transaction has begun or ended since the answer was given. In that case, any newer write
     * belongs to a transaction that is still open, and is invisible to the query.
     */
    public VisibleWrites visibleWrites(CachedTable table) {
      String transactionList = validTransactions.writeToString();
      VisibleWrites writes = table.lastVisibleWrites();
      if (writes == null || !writes.transactions().writeToString().equals(transactionList)) {
        writes = requestVisibleWrites(table.snapshot().name(), transactionList);
        table.setLastVisibleWrites(writes);
      }
      return writes;
    }

    private VisibleWrites requestVisibleWrites(TableName table, String transactionList) {
      GetValidWriteIdsRequest request = new GetValidWriteIdsRequest(List.of(table.toString()));
      request.setValidTxnList(transactionList);
      return client.callIdempotent(
          "get the valid write ids of " + table,
          c ->
              new VisibleWrites(
                  validTransactions,
                  TxnCommonUtils.createValidReaderWriteIdList(
                      c.get_valid_write_ids(request).getTblValidWriteIds().get(0))));
    }

    /**
     * Returns the id of the open transaction that protects the query's files from being deleted
     * after a compaction. The files are kept as long as any query uses this transaction.
     */
    public long transactionId() {
      return sharedTransaction.id;
    }

    /**
     * Checks that the transaction is still open, which guarantees that the query's files have not
     * been deleted.
     *
     * @throws NyalaException STALE_SNAPSHOT if the metastore has ended the transaction
     */
    public void requireOpen() {
      if (sharedTransaction.endedByMetastore) {
        throw new NyalaException(
            ErrorCode.STALE_SNAPSHOT,
            "The metastore has ended the query's read transaction, so the result "
                + "could be incomplete; run the query again");
      }
    }

    @Override
    public void close() {
      cleanup.clean();
    }
  }

  /**
   * Returns the action that removes a query from its shared transaction. The action must not refer
   * to the query's {@link ReadSnapshot}, or that object could never be garbage-collected.
   */
  private static Runnable cleanupAction(ReaderTransactions transactions, SharedTransaction shared) {
    return () -> transactions.leaveSharedTransaction(shared);
  }

  /** Joins a shared transaction and takes the transaction snapshot for a query. */
  public ReadSnapshot begin() {
    SharedTransaction shared = joinOrOpenTransaction();
    try {
      GetOpenTxnsRequest request = new GetOpenTxnsRequest();
      request.setExcludeTxnTypes(List.of(TxnType.READ_ONLY));
      ValidTxnList visible =
          client.callIdempotent(
              "list open transactions",
              c -> TxnCommonUtils.createValidReadTxnList(c.get_open_txns_req(request), 0));
      return new ReadSnapshot(shared, visible);
    } catch (RuntimeException e) {
      leaveSharedTransaction(shared);
      throw e;
    }
  }

  private SharedTransaction joinOrOpenTransaction() {
    try {
      openLock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NyalaException(
          ErrorCode.CANCELED,
          "Interrupted while waiting to open a read transaction in the metastore",
          e);
    }
    try {
      synchronized (this) {
        if (newestTransaction != null && newestTransaction.acceptsNewReaders()) {
          newestTransaction.readerCount++;
          return newestTransaction;
        }
      }
      locks.releaseLocksOfPreviousRun();
      OpenTxnRequest request = new OpenTxnRequest(1, user, host);
      request.setAgentInfo("nyala readers");
      request.setTxn_type(TxnType.READ_ONLY);
      SharedTransaction opened =
          new SharedTransaction(
              client.callIdempotent(
                  "open transaction", c -> c.open_txns(request).getTxn_ids().get(0)));
      synchronized (this) {
        opened.readerCount = 1;
        newestTransaction = opened;
        openTransactions.add(opened);
      }
      return opened;
    } finally {
      openLock.unlock();
    }
  }

  private void leaveSharedTransaction(SharedTransaction shared) {
    boolean wasLastReader;
    synchronized (this) {
      shared.readerCount--;
      wasLastReader =
          shared.readerCount == 0 && !shared.acceptsNewReaders() && openTransactions.remove(shared);
    }
    if (wasLastReader && !heartbeatScheduler.isShutdown()) {
      heartbeatScheduler.execute(() -> endTransaction(shared));
    }
  }

  private void sendHeartbeats() {
    List<SharedTransaction> activeTransactions;
    List<SharedTransaction> unusedTransactions;
    synchronized (this) {
      unusedTransactions =
          openTransactions.stream()
              .filter(each -> each.readerCount == 0 && !each.acceptsNewReaders())
              .toList();
      openTransactions.removeAll(unusedTransactions);
      activeTransactions = List.copyOf(openTransactions);
    }
    unusedTransactions.forEach(this::endTransaction);
    for (SharedTransaction each : activeTransactions) {
      HeartbeatRequest request = new HeartbeatRequest();
      request.setTxnid(each.id);
      try {
        client.callIdempotent(
            "send a transaction heartbeat",
            c -> {
              c.heartbeat(request);
              return true;
            });
      } catch (RuntimeException | Error e) {
        // An uncaught failure would cancel the scheduled heartbeats.
        LOG.warn("Heartbeat of metastore transaction {} failed: {}", each.id, e.getMessage());
        each.endedByMetastore |=
            e.getCause() instanceof NoSuchTxnException
                || e.getCause() instanceof TxnAbortedException;
        synchronized (this) {
          if (newestTransaction == each) {
            newestTransaction = null; // new queries must not join this transaction
          }
        }
      }
    }
  }

  private void endTransaction(SharedTransaction shared) {
    try {
      client.callIdempotent(
          "commit a read transaction",
          c -> {
            c.commit_txn(new CommitTxnRequest(shared.id));
            return true;
          });
    } catch (RuntimeException | Error e) {
      // An uncaught failure would cancel the scheduled heartbeats.
      LOG.info(
          "Metastore transaction {} could not be ended and will time out: {}",
          shared.id,
          e.getMessage());
    }
  }

  @Override
  public void close() {
    heartbeatScheduler.shutdownNow();
    List<SharedTransaction> remaining;
    synchronized (this) {
      remaining = List.copyOf(openTransactions);
      openTransactions.clear();
      newestTransaction = null;
    }
    remaining.forEach(this::endTransaction);
  }
}
