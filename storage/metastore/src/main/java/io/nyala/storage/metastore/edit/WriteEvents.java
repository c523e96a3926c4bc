package io.nyala.storage.metastore.edit;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.client.TemporaryMetastore;
import io.nyala.storage.partition.PartitionNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.metastore.api.FireEventRequest;
import org.apache.hadoop.hive.metastore.api.FireEventRequestData;
import org.apache.hadoop.hive.metastore.api.InsertEventRequestData;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogBatchRequest;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogRequest;

/**
 * Tells the metastore's listeners which files a write has added. Impala refreshes its lists of
 * files after these events, and Hive's replication copies the files that they name. An event may be
 * sent twice if a reply is lost. Thread-safe; blocks on the metastore.
 */
public final class WriteEvents {
  /** Hive's key in {@code hive-site.xml} that turns the events on or off. */
  private static final String ENABLED_KEY = "hive.metastore.dml.events";

  private static final int PARTITIONS_PER_CALL = 100;

  private final MetastoreClient client;
  private final boolean isEnabled;

  /**
   * The new files of one partition.
   *
   * @param name the name of the partition; empty for an unpartitioned table
   * @param replacesAll whether the partition has no other files after the write
   */
  public record PartitionWrite(String name, List<Path> files, boolean replacesAll) {
    public PartitionWrite {
      files = List.copyOf(files);
    }
  }

  public WriteEvents(MetastoreClient client, Configuration hadoop) {
    this.client = client;
    this.isEnabled = hadoop.getBoolean(ENABLED_KEY, true);
  }

  /** Returns whether writes to a table send events. */
  public boolean isEnabledFor(TableName table) {
    return isEnabled && !TemporaryMetastore.isTemporary(table);
  }

  /**
   * Sends an INSERT event for each partition of a plain table. Call this method after the replaced
   * files were deleted, because Impala lists the directories when it gets the event.
   */
  public void sendInserts(TableName table, List<PartitionWrite> writes) {
    for (List<PartitionWrite> batch : batches(table, writes)) {
      List<InsertEventRequestData> inserts = batch.stream().map(WriteEvents::describe).toList();
      FireEventRequest request =
          new FireEventRequest(
              true,
              inserts.size() == 1
                  ? FireEventRequestData.insertData(inserts.get(0))
                  : FireEventRequestData.insertDatas(inserts));
      request.setDbName(table.database());
      request.setTableName(table.table());
      if (inserts.size() == 1) {
        request.setPartitionVals(inserts.get(0).getPartitionVal());
      }
      var unused =
          client.callIdempotent(
              "send the insert events of " + table, c -> c.fire_listener_event(request));
    }
  }

  /**
   * Records the files that an open transaction has added to a table. The metastore publishes them
   * with the commit.
   *
   * @param writes at most one entry for each partition
   */
  public void recordTransactionalWrites(
      TableName table, long transactionId, long writeId, List<PartitionWrite> writes) {
    for (List<PartitionWrite> batch : batches(table, writes)) {
      List<WriteNotificationLogRequest> entries = new ArrayList<>();
      for (PartitionWrite write : batch) {
        InsertEventRequestData files = describe(write);
        files.setSubDirectoryList(
            write.files().stream().map(file -> file.getParent().getName()).toList());
        WriteNotificationLogRequest entry =
            new WriteNotificationLogRequest(
                transactionId, writeId, table.database(), table.table(), files);
        entry.setPartitionVals(files.getPartitionVal());
        entries.add(entry);
      }
      WriteNotificationLogBatchRequest request =
          new WriteNotificationLogBatchRequest("hive", table.database(), table.table(), entries);
      var unused =
          client.callIdempotent(
              "record the new files of " + table,
              c -> c.add_write_notification_log_in_batch(request));
    }
  }

  private List<List<PartitionWrite>> batches(TableName table, List<PartitionWrite> writes) {
    List<List<PartitionWrite>> batches = new ArrayList<>();
    for (int from = 0; from < writes.size() && isEnabledFor(table); from += PARTITIONS_PER_CALL) {
      batches.add(writes.subList(from, Math.min(writes.size(), from + PARTITIONS_PER_CALL)));
    }
    return batches;
  }

  private static InsertEventRequestData describe(PartitionWrite write) {
    InsertEventRequestData data =
        new InsertEventRequestData(write.files().stream().map(Path::toString).toList());
    data.setReplace(write.replacesAll());
    // Hive's listener needs one entry for each file, and takes an empty entry for "no checksum". A
    // checksum would cost a call to a DataNode for each block.
    data.setFilesAddedChecksum(Collections.nCopies(write.files().size(), ""));
    if (!write.name().isEmpty()) {
      data.setPartitionVal(PartitionNames.parseValues(write.name()));
    }
    return data;
  }
}
