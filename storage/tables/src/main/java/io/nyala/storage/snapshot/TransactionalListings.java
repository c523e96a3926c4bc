package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.acid.TransactionalDataFile;
import io.nyala.storage.acid.TransactionalFileFinder;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.VisibleWrites;
import io.nyala.storage.orc.OrcRowCounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Caches which files of transactional tables a query sees. The files depend only on the writes that
 * are visible to the query, so an entry stays valid until the next write.
 *
 * <p>Files are listed under an open metastore transaction. While that transaction is open, the
 * metastore does not delete the listed files. After the transaction ends, the metastore may delete
 * the files that a compaction has replaced. A cache entry is therefore used only while the
 * transaction under which it was listed is open. Thread-safe; listing blocks until the NameNode
 * answers.
 */
final class TransactionalListings {
  /**
   * Limit for the size of the cache. Each cached listing counts as its number of files plus one.
   */
  private static final int MAX_TOTAL_WEIGHT = 200_000;

  /**
   * Key of a listing.
   *
   * @param user the HDFS user who lists the files; empty for the service's own user
   */
  private record Key(String user, String location, boolean needsRowIds) {}

  /**
   * A cached list of files, with the table state and the transaction for which the list is valid.
   *
   * @param tableSnapshotId identifies the table and its state in the metastore. Write ids alone are
   *     not enough, because they restart when a table is dropped and created again
   */
  private record Listing(
      long tableSnapshotId,
      String visibleWriteIds,
      long transactionId,
      List<TransactionalDataFile> files) {
    boolean isValidFor(long otherTableSnapshotId, String otherWriteIds, long otherTransactionId) {
      return tableSnapshotId == otherTableSnapshotId
          && transactionId == otherTransactionId
          && visibleWriteIds.equals(otherWriteIds);
    }
  }

  private final HdfsAccess hdfs;
  private final OrcRowCounts rowCounts;

  // guarded by this; ordered from the least to the most recently used
  private final Map<Key, Listing> listings = new LinkedHashMap<>(16, 0.75f, true);
  private long totalWeight;

  TransactionalListings(HdfsAccess hdfs) {
    this.hdfs = hdfs;
    this.rowCounts = new OrcRowCounts();
  }

  /**
   * Returns the files of a partition; empty if its directory does not exist.
   *
   * @param needsRowIds whether the query reads the virtual column ROW__ID
   * @param transaction the id of the open metastore transaction that protects the files from
   *     deletion
   */
  Optional<List<TransactionalDataFile>> files(
      String user,
      TableSnapshot table,
      PartitionSnapshot partition,
      VisibleWrites visible,
      long transaction,
      boolean needsRowIds) {
    Key key = new Key(user, partition.location(), needsRowIds);
    synchronized (this) {
      Listing cached = listings.get(key);
      if (cached != null
          && cached.isValidFor(table.snapshotId(), visible.serializedWriteIds(), transaction)) {
        return Optional.of(cached.files());
      }
    }
    HdfsAccess asUser = hdfs.asUser(user);
    Optional<List<TransactionalDataFile>> found =
        new TransactionalFileFinder(asUser, file -> rowCounts.rowCount(asUser, file))
            .findVisibleFiles(
                partition.location(), visible, table.has(TableCapability.ROW_CHANGES), needsRowIds);
    found.ifPresent(
        list ->
            store(
                key,
                new Listing(table.snapshotId(), visible.serializedWriteIds(), transaction, list)));
    return found;
  }

  private synchronized void store(Key key, Listing found) {
    Listing before = listings.put(key, found);
    totalWeight += cacheWeight(found) - (before == null ? 0 : cacheWeight(before));
    var eldest = listings.values().iterator();
    while (totalWeight > MAX_TOTAL_WEIGHT && eldest.hasNext()) {
      totalWeight -= cacheWeight(eldest.next());
      eldest.remove();
    }
  }

  /** Returns the number of files plus one, so that empty listings also count toward the limit. */
  private static int cacheWeight(Listing listing) {
    return listing.files().size() + 1;
  }

  synchronized void clear() {
    listings.clear();
    totalWeight = 0;
  }
}
