package io.nyala.storage.metastore.edit;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.metastore.store.Batches;
import io.nyala.storage.metastore.store.EventLog;
import io.nyala.storage.metastore.store.EventLog.PartitionWrite;
import java.util.List;
import org.apache.hadoop.conf.Configuration;

/**
 * Tells the metastore's listeners which files a write has added. Impala refreshes its lists of
 * files after these events, and Hive's replication copies the files that they name. An event may be
 * sent twice if a reply is lost. Thread-safe; blocks on the metastore.
 */
public final class WriteEvents {
  /** Hive's key in {@code hive-site.xml} that turns the events on or off. */
  private static final String ENABLED_KEY = "hive.metastore.dml.events";

  private static final int PARTITIONS_PER_CALL = 100;

  private final EventLog log;
  private final boolean isEnabled;

  public WriteEvents(EventLog log, Configuration hadoop) {
    this.log = log;
    this.isEnabled = hadoop.getBoolean(ENABLED_KEY, true);
  }

  /** Returns whether writes to a table send events. */
  public boolean isEnabledFor(TableName table) {
    return isEnabled && !TemporaryMetastore.isTemporary(table);
  }

  /**
   * Sends an INSERT event for each partition of a plain table. Call this method after the replaced
   * files were hidden, because Impala lists the directories when it gets the event.
   */
  public void sendInserts(TableName table, List<PartitionWrite> writes) {
    batches(table, writes).forEach(batch -> log.sendInserts(table, batch));
  }

  /**
   * Records the files that an open transaction has added to a table. The metastore publishes them
   * with the commit.
   *
   * @param writes at most one entry for each partition
   */
  public void recordTransactionalWrites(
      TableName table, long transactionId, long writeId, List<PartitionWrite> writes) {
    batches(table, writes).forEach(batch -> log.recordWrites(table, transactionId, writeId, batch));
  }

  private List<List<PartitionWrite>> batches(TableName table, List<PartitionWrite> writes) {
    return isEnabledFor(table) ? Batches.of(writes, PARTITIONS_PER_CALL) : List.of();
  }
}
