package io.nyala.storage.compaction;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.Backoff;
import io.nyala.storage.metastore.VisibleWrites;
import io.nyala.storage.metastore.client.MetastoreCall;
import io.nyala.storage.metastore.client.MetastoreClient;
import java.util.BitSet;
import java.util.List;
import org.apache.hadoop.hive.common.ValidReadTxnList;
import org.apache.hadoop.hive.common.ValidTxnList;
import org.apache.hadoop.hive.metastore.api.AbortTxnRequest;
import org.apache.hadoop.hive.metastore.api.CheckLockRequest;
import org.apache.hadoop.hive.metastore.api.CommitTxnRequest;
import org.apache.hadoop.hive.metastore.api.DataOperationType;
import org.apache.hadoop.hive.metastore.api.GetOpenTxnsRequest;
import org.apache.hadoop.hive.metastore.api.GetOpenTxnsResponse;
import org.apache.hadoop.hive.metastore.api.GetValidWriteIdsRequest;
import org.apache.hadoop.hive.metastore.api.HeartbeatRequest;
import org.apache.hadoop.hive.metastore.api.LockComponent;
import org.apache.hadoop.hive.metastore.api.LockLevel;
import org.apache.hadoop.hive.metastore.api.LockRequest;
import org.apache.hadoop.hive.metastore.api.LockResponse;
import org.apache.hadoop.hive.metastore.api.LockState;
import org.apache.hadoop.hive.metastore.api.LockType;
import org.apache.hadoop.hive.metastore.api.OpenTxnRequest;
import org.apache.hadoop.hive.metastore.api.TxnType;
import org.apache.hadoop.hive.metastore.txn.TxnCommonUtils;
import org.jspecify.annotations.Nullable;

/**
 * The metastore transaction in which one compaction runs. While the transaction is open, the
 * metastore's cleaner does not delete the compaction's input, and readers ignore the compaction's
 * output. Thread-safe; blocks on the metastore.
 */
final class CompactionTransaction {
  private static final String METASTORE_AGENT_INFO = "nyala compaction";
  private static final long MAX_LOCK_POLL_INTERVAL_MILLIS = 2_000;

  private final MetastoreClient client;
  private final String user;
  private final String host;
  private final long id;

  /** Opens a transaction. */
  CompactionTransaction(MetastoreClient client, String user, String host) {
    this.client = client;
    this.user = user;
    this.host = host;
    OpenTxnRequest request = new OpenTxnRequest(1, user, host);
    request.setAgentInfo(METASTORE_AGENT_INFO);
    request.setTxn_type(TxnType.COMPACTION);
    this.id =
        client.callAtMostOnce("open transaction", c -> c.open_txns(request).getTxn_ids().get(0));
  }

  long id() {
    return id;
  }

  /**
   * Acquires a shared read lock, which blocks DROP and overwrites. Waits until the lock is free or
   * the thread is interrupted.
   */
  void lock(TableName table, @Nullable String partition) {
    LockComponent component =
        new LockComponent(
            LockType.SHARED_READ,
            partition == null ? LockLevel.TABLE : LockLevel.PARTITION,
            table.database());
    component.setTablename(table.table());
    component.setPartitionname(partition);
    component.setOperationType(DataOperationType.SELECT);
    component.setIsTransactional(true);
    LockRequest request = new LockRequest(List.of(component), user, host);
    request.setTxnid(id);
    request.setAgentInfo(METASTORE_AGENT_INFO);
    LockResponse response = client.callAtMostOnce("lock of " + table, c -> c.lock(request));
    CheckLockRequest check = new CheckLockRequest(response.getLockid());
    check.setTxnid(id);
    Backoff backoff = new Backoff(50, MAX_LOCK_POLL_INTERVAL_MILLIS);
    while (response.getState() == LockState.WAITING) {
      backoff.pause("a lock");
      response = client.callIdempotent("lock of " + table, c -> c.check_lock(check));
    }
    if (response.getState() != LockState.ACQUIRED) {
      throw new NyalaException(
          ErrorCode.METASTORE_ERROR, "The metastore has refused to lock " + table + "; try again");
    }
  }

  /**
   * Returns a snapshot of the table's writes. Only transactions that began before the compaction's
   * transaction can be visible in the snapshot.
   *
   * <p>The snapshot treats later transactions as open, so that their writes are not merged. A
   * reader uses the compaction's output as soon as the compaction's transaction is committed in the
   * reader's snapshot. A later transaction may still be invisible to that reader, so the output
   * must not contain the rows of later transactions.
   *
   * <p>The snapshot treats the compaction's own transaction as open too, so that the output is
   * never used as input.
   */
  VisibleWrites visibleWrites(TableName table) {
    GetOpenTxnsRequest open = new GetOpenTxnsRequest();
    open.setExcludeTxnTypes(List.of(TxnType.READ_ONLY));
    ValidTxnList transactions =
        validTransactionsUpToOwnId(
            client.callIdempotent("open transactions", c -> c.get_open_txns_req(open)));
    GetValidWriteIdsRequest request = new GetValidWriteIdsRequest(List.of(table.toString()));
    request.setValidTxnList(transactions.writeToString());
    return client.callIdempotent(
        "writes of " + table,
        c ->
            new VisibleWrites(
                transactions,
                TxnCommonUtils.createValidReaderWriteIdList(
                    c.get_valid_write_ids(request).getTblValidWriteIds().get(0))));
  }

  private ValidTxnList validTransactionsUpToOwnId(GetOpenTxnsResponse response) {
    // The ids in the response are sorted. Bit i of abortedBits is set if the transaction at
    // position i is aborted.
    long[] openOrAbortedIds =
        response.getOpen_txns().stream().mapToLong(Long::longValue).filter(t -> t <= id).toArray();
    BitSet aborted = BitSet.valueOf(response.getAbortedBits()).get(0, openOrAbortedIds.length);
    int ownIndex = openOrAbortedIds.length - 1;
    if (ownIndex < 0 || openOrAbortedIds[ownIndex] != id || aborted.get(ownIndex)) {
      throw new NyalaException(
          ErrorCode.METASTORE_ERROR,
          "The compaction's transaction " + id + " is no longer open in the metastore; try again");
    }
    return new ValidReadTxnList(
        openOrAbortedIds, aborted, id, openOrAbortedIds[aborted.nextClearBit(0)]);
  }

  /**
   * Keeps the transaction and its lock from timing out.
   *
   * @throws NyalaException if the call fails or the transaction is no longer open
   */
  void heartbeat() {
    HeartbeatRequest request = new HeartbeatRequest();
    request.setTxnid(id);
    client.callIdempotent("transaction heartbeat", MetastoreCall.of(c -> c.heartbeat(request)));
  }

  /**
   * Commits the transaction. The call is retried if its response is lost, which is safe because the
   * metastore accepts a repeated commit.
   */
  void commit() {
    client.callIdempotent(
        "commit of transaction " + id,
        MetastoreCall.of(c -> c.commit_txn(new CommitTxnRequest(id))));
  }

  void abort() {
    client.callAtMostOnce(
        "abort of transaction " + id, MetastoreCall.of(c -> c.abort_txn(new AbortTxnRequest(id))));
  }
}
