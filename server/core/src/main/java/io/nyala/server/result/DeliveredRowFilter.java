package io.nyala.server.result;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a partly fetched result continue after a failure. The query runs a second time, and this
 * filter removes the delivered rows, which the client has already received from the first run. The
 * filter verifies that the delivered rows followed by the remaining rows are a valid result of the
 * second run, and fails otherwise. What counts as valid depends on the row order that the query
 * guarantees:
 *
 * <ul>
 *   <li>ANY order: the second run contains every delivered row, at least as often as delivered.
 *   <li>SORTED: the condition for ANY holds, and a new row precedes a delivered row only if their
 *       sort keys are equal.
 *   <li>FIXED: the second run begins with the delivered rows, in the same order.
 * </ul>
 *
 * <p>A {@link RowHashLog} holds one hash per delivered row, and is used only to choose the rows to
 * remove. The removed rows are then verified against the client's position: the count and checksums
 * of the delivered rows. The checksums use an independent hash function, so a damaged log or a hash
 * collision causes an error, not a wrong result. If the log lacks some hashes, the filter assumes
 * that the second run begins with the delivered rows, and removes that many rows.
 *
 * <p>The caller must withhold the remaining rows from the client until {@link
 * #hasFoundAllDeliveredRows} is true. Not thread-safe.
 */
public final class DeliveredRowFilter {
  private final PromisedOrder order;
  private final RowPosition deliveredPosition;
  private final MemoryContext memory;
  private final RowHasher lookupHasher;
  private final RowHasher checksumHasher;
  private final RowHasher sortKeyHasher;

  /**
   * The hashes of the delivered rows that the second run has not produced yet. Null if rows are not
   * matched by hash, and after {@link #release} was called.
   */
  private @Nullable HashCounts unmatchedRowHashes;

  /** True if delivered rows are found by their hashes; false if the first rows are removed. */
  private final boolean matchesByHash;

  /** The count and checksums of the rows that the filter has removed so far. */
  private RowPosition removedRowsPosition = RowPosition.START;

  private boolean hasKeptRow;

  /** The hash of the sort keys of the first row that was kept. */
  private long firstKeptKeyHash;

  /**
   * @param memory accounts for the table of row hashes; the filter frees the table when all
   *     delivered rows have been removed or {@link #release} is called
   */
  DeliveredRowFilter(
      PromisedOrder order,
      RowPosition deliveredPosition,
      long seed,
      RowHashLog log,
      MemoryContext memory) {
    this.order = order;
    this.deliveredPosition = deliveredPosition;
    this.memory = memory;
    this.lookupHasher = RowHasher.forLookup(seed);
    this.checksumHasher = RowHasher.forChecksums(seed);
    this.sortKeyHasher = RowHasher.forLookup(seed);
    this.matchesByHash =
        order.kind() != PromisedOrder.Kind.FIXED
            && log.size() >= deliveredPosition.rows()
            && memory.tryReserve(HashCounts.bytesFor(deliveredPosition.rows()));
    this.unmatchedRowHashes = matchesByHash ? countHashes(log, deliveredPosition.rows()) : null;
  }

  private static HashCounts countHashes(RowHashLog log, long rows) {
    HashCounts counts = new HashCounts(rows);
    for (long row = 0; row < rows; ) {
      long[] hashes = log.read(row);
      if (hashes.length == 0) {
        throw new NyalaException(ErrorCode.CANCELED, "The operation was closed");
      }
      for (int i = 0; i < hashes.length && row < rows; i++, row++) {
        counts.add(hashes[i]);
      }
    }
    return counts;
  }

  /**
   * Returns whether the second run has produced all delivered rows. Later batches need no filter.
   */
  public boolean hasFoundAllDeliveredRows() {
    return removedRowsPosition.rows() == deliveredPosition.rows();
  }

  /**
   * Returns the rows of a batch that the client has not received.
   *
   * @throws NyalaException RESULT_INTERRUPTED if the second run cannot continue the first one
   */
  public VectorBatch filter(VectorBatch batch) {
    HashCounts missing = unmatchedRowHashes;
    VectorBatch rest = missing == null ? removeFirstRows(batch) : removeByHash(batch, missing);
    if (hasFoundAllDeliveredRows()) {
      release();
      boolean isSame =
          removedRowsPosition.multisetChecksum() == deliveredPosition.multisetChecksum()
              && (order.kind() != PromisedOrder.Kind.FIXED
                  || removedRowsPosition.equals(deliveredPosition));
      if (!isSame) {
        throw differentRowsError();
      }
    }
    return rest;
  }

  private VectorBatch removeFirstRows(VectorBatch batch) {
    int count = (int) Math.min(batch.size(), deliveredPosition.rows() - removedRowsPosition.rows());
    removedRowsPosition =
        removedRowsPosition.after(checksumHasher.hash(batch.columns(), 0, count), count);
    return Selection.selectRange(batch, count, batch.size() - count);
  }

  private VectorBatch removeByHash(VectorBatch batch, HashCounts missing) {
    int size = batch.size();
    long[] lookups = lookupHasher.hash(batch.columns(), 0, size);
    long[] checksums = checksumHasher.hash(batch.columns(), 0, size);
    // In ANY order there are no keys, so all rows have the same key hash.
    List<Vector> keyColumns = order.keyColumns().stream().map(batch::column).toList();
    long[] keys = sortKeyHasher.hash(keyColumns, 0, size);
    long stillMissing = deliveredPosition.rows() - removedRowsPosition.rows();
    int[] kept = new int[size];
    int keptCount = 0;
    int removedCount = 0;
    for (int row = 0; row < size; row++) {
      boolean isSearching = removedCount < stillMissing;
      if (isSearching && hasKeptRow && keys[row] != firstKeptKeyHash) {
        throw differentRowsError();
      }
      if (isSearching && missing.remove(lookups[row])) {
        checksums[removedCount++] = checksums[row];
      } else {
        firstKeptKeyHash = hasKeptRow ? firstKeptKeyHash : keys[row];
        hasKeptRow = true;
        kept[keptCount++] = row;
      }
    }
    removedRowsPosition = removedRowsPosition.after(checksums, removedCount);
    return keptCount == size ? batch : Selection.rows(batch, kept, keptCount);
  }

  /** Frees the table of hashes. Idempotent. */
  public void release() {
    if (unmatchedRowHashes != null) {
      unmatchedRowHashes = null;
      memory.release(HashCounts.bytesFor(deliveredPosition.rows()));
    }
  }

  /** Returns the error for a second run that does not contain the delivered rows. */
  public NyalaException differentRowsError() {
    String causes =
        " The query's tables may have changed, or its result may vary from run to run, as with"
            + " LIMIT without"
            + " ORDER BY, rand(), current_timestamp or sums of floating-point numbers.";
    if (matchesByHash) {
      return cannotContinueError(
          "the second run did not return these rows, or returned them at different positions in"
              + " the sort order."
              + causes);
    }
    return cannotContinueError(
        "the second run did not begin with these rows."
            + causes
            + (order.kind() == PromisedOrder.Kind.FIXED
                ? " Add all ORDER BY keys to the select list, so that the server can accept rows with equal keys in a different order."
                : " The server could not search the rest of the result for the fetched rows, because it had no record of them or no memory for such a record."));
  }

  /** Returns the error for the case that the withheld rows fit neither in memory nor on disk. */
  public NyalaException noBufferSpaceError() {
    return cannotContinueError(
        "the coordinator had no room to buffer the remaining rows while it searched the second"
            + " run for the fetched rows (nyala.coordinator.result.memory,"
            + " nyala.coordinator.result.disk).");
  }

  private NyalaException cannotContinueError(String reason) {
    return new NyalaException(
        ErrorCode.RESULT_INTERRUPTED,
        "The result cannot be continued. The query lost an executor, its coordinator or an input"
            + " file after the client had fetched "
            + deliveredPosition.rows()
            + " rows. It ran again, but "
            + reason
            + " Discard the fetched rows and run the query again.");
  }
}
