package io.nyala.server.result;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.VectorBatch;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records which rows of a result were produced and which were sent to the client, so that a {@link
 * DeliveredRowFilter} can leave the delivered rows out if the query must run again after a failure.
 * A page holds the rows that one fetch call returns. A position is a row count together with
 * checksums of those rows.
 *
 * <p>The producer's thread calls {@link #recordProducedRows} and {@link #newFilter}. The caller
 * must synchronize the calls of all other methods.
 */
public final class DeliveredRows {
  private final PromisedOrder order;
  private final long seed;
  private final RowHashLog hashLog;
  private final RowHasher lookupHasher;
  private final RowHasher checksumHasher;

  // The positions before and after the most recent page, and the furthest position of any page. All
  // are null once a page was sent without being recorded.
  private @Nullable RowPosition pageStart = RowPosition.START;
  private @Nullable RowPosition pageEnd = RowPosition.START;
  private @Nullable RowPosition furthestPosition = RowPosition.START;

  /**
   * @param seed selects the hash functions; must be the same for all runs that serve one result
   */
  public DeliveredRows(PromisedOrder order, long seed, RowHashLog hashLog) {
    this.order = order;
    this.seed = seed;
    this.hashLog = hashLog;
    this.lookupHasher = RowHasher.forLookup(seed);
    this.checksumHasher = RowHasher.forChecksums(seed);
  }

  public RowHashLog hashLog() {
    return hashLog;
  }

  /** Records rows that the query has produced, before the client can fetch them. */
  public void recordProducedRows(long firstRow, VectorBatch batch) {
    if (order.kind() != PromisedOrder.Kind.FIXED
        && firstRow < RowHashLog.MAX_ROWS
        && firstRow == hashLog.size()) {
      hashLog.append(firstRow, lookupHasher.hash(batch.columns(), 0, batch.size()), batch.size());
    }
  }

  /**
   * Sets the initial position. Used when another coordinator has already delivered the rows before
   * {@code position}.
   */
  public void startAt(RowPosition position) {
    pageStart = position;
    pageEnd = position;
    furthestPosition = position;
  }

  /** Begins a page. The offset must be 0, or the start or the end of the previous page. */
  public void beginPage(long offset) {
    if (pageEnd != null && pageEnd.rows() == offset) {
      pageStart = pageEnd;
    } else if (pageStart != null && (pageStart.rows() == offset || offset == 0)) {
      pageStart = offset == 0 ? RowPosition.START : pageStart;
      pageEnd = pageStart;
    } else {
      stopRecording();
    }
  }

  /** Adds the rows {@code from} (inclusive) to {@code to} (exclusive) to the current page. */
  public void addToPage(VectorBatch batch, int from, int to) {
    if (pageEnd != null && furthestPosition != null) {
      pageEnd = pageEnd.after(checksumHasher.hash(batch.columns(), from, to), to - from);
      furthestPosition = pageEnd.rows() > furthestPosition.rows() ? pageEnd : furthestPosition;
    }
  }

  /**
   * Stops computing positions, to save CPU time. Call this method only if the query will not be run
   * again after a failure.
   */
  public void stopRecording() {
    pageStart = null;
    pageEnd = null;
    furthestPosition = null;
  }

  /** Returns the position before the most recent page. */
  public Optional<RowPosition> pageStart() {
    return Optional.ofNullable(pageStart);
  }

  /** Returns the position after the most recent page. */
  public Optional<RowPosition> pageEnd() {
    return Optional.ofNullable(pageEnd);
  }

  /** Returns the position after the last row that the client may have seen. */
  public Optional<RowPosition> furthestPosition() {
    return Optional.ofNullable(furthestPosition);
  }

  /**
   * Returns a filter that removes the rows before {@code delivered} from a second run. Discards the
   * logged hashes of all later rows.
   */
  public DeliveredRowFilter newFilter(RowPosition delivered, MemoryContext memory) {
    hashLog.truncate(delivered.rows());
    return new DeliveredRowFilter(order, delivered, seed, hashLog, memory);
  }
}
