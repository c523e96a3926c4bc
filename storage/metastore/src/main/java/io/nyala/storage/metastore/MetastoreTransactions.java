package io.nyala.storage.metastore;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.client.MetastoreCall;
import io.nyala.storage.metastore.client.MetastoreClient;
import java.util.List;
import org.apache.hadoop.hive.metastore.api.AbortTxnsRequest;
import org.apache.hadoop.hive.metastore.api.AllocateTableWriteIdsRequest;
import org.apache.hadoop.hive.metastore.api.CommitTxnRequest;
import org.apache.hadoop.hive.metastore.api.OpenTxnRequest;
import org.apache.hadoop.hive.metastore.api.TxnInfo;

/**
 * Lists and aborts the transactions of all engines that use the metastore. Also commits an empty
 * transaction to tell Hive that a table's definition has changed. Callers must have authorized the
 * call. Thread-safe; blocks on the metastore.
 */
public final class MetastoreTransactions {
  /**
   * The error code that Hive records for an ABORT TRANSACTIONS statement ({@code
   * TxnErrorMsg.ABORT_QUERY} in Hive).
   */
  private static final long ABORTED_BY_USER_ERROR_CODE = 50_001;

  private final MetastoreClient client;
  private final String user;
  private final String host;

  /**
   * Creates the service. The transactions that it opens are registered with {@code user} and {@code
   * host}.
   */
  public MetastoreTransactions(MetastoreClient client, String user, String host) {
    this.client = client;
    this.user = user;
    this.host = host;
  }

  /**
   * A transaction that is open, or that is aborted and still listed by the metastore.
   *
   * @param state OPEN or ABORTED
   * @param startedMillis milliseconds since 1970 by the metastore's clock
   * @param lastHeartbeatMillis milliseconds since 1970 by the metastore's clock
   */
  public record UncommittedTransaction(
      long id,
      String state,
      long startedMillis,
      long lastHeartbeatMillis,
      String user,
      String host) {}

  /** Returns the transactions that are not committed, ordered by id. */
  public List<UncommittedTransaction> listUncommitted() {
    return client
        .callIdempotent("show transactions", c -> c.get_open_txns_info().getOpen_txns())
        .stream()
        .map(MetastoreTransactions::toUncommitted)
        .toList();
  }

  private static UncommittedTransaction toUncommitted(TxnInfo info) {
    return new UncommittedTransaction(
        info.getId(),
        info.getState().name(),
        info.getStartedTime(),
        info.getLastHeartbeatTime(),
        info.getUser(),
        info.getHostname());
  }

  /**
   * Aborts transactions and releases their locks. Ignores ids of transactions that are not open.
   */
  public void abort(List<Long> ids) {
    AbortTxnsRequest request = new AbortTxnsRequest(ids);
    request.setErrorCode(ABORTED_BY_USER_ERROR_CODE);
    boolean unused =
        client.callIdempotent("abort transactions", MetastoreCall.of(c -> c.abort_txns(request)));
  }

  /**
   * Commits an empty write to a transactional table after its definition has changed, as Hive does
   * (HIVE-25372). HiveServer2 caches a table and its partitions until the list of the table's
   * writes changes. Without the empty write, HiveServer2 would keep the old definition. If a call
   * fails, the transaction stays open until the metastore aborts it after {@code hive.txn.timeout}.
   */
  public void recordDefinitionChange(TableName table, String queryId) {
    OpenTxnRequest open = new OpenTxnRequest(1, user, host);
    open.setAgentInfo(queryId);
    long id = client.callIdempotent("open transaction", c -> c.open_txns(open).getTxn_ids().get(0));
    AllocateTableWriteIdsRequest write =
        new AllocateTableWriteIdsRequest(table.database(), table.table());
    write.setTxnIds(List.of(id));
    var unusedIds =
        client.callIdempotent(
            "allocate a write id for " + table, c -> c.allocate_table_write_ids(write));
    boolean unused =
        client.callIdempotent(
            "commit an empty write to " + table,
            MetastoreCall.of(c -> c.commit_txn(new CommitTxnRequest(id))));
  }
}
