package io.nyala.engine.operator.window;

import io.nyala.engine.operator.OperatorContext;
import io.nyala.spi.plan.WindowFrame;
import java.util.HashMap;
import java.util.Map;

/**
 * Consecutive rows in memory for which window functions are computed: either whole partitions or a
 * part of a long one. Charges the memory that is held for them to the operator's account.
 */
final class PartitionSlice {
  /**
   * The value of {@link #nextBlock} if the later rows have not been previewed, or if there are
   * none.
   */
  static final int NO_BLOCK = -1;

  private final OperatorContext context;
  private final SortedRows rows;
  private final boolean endsPartition;
  private final int nextBlock;
  private final boolean nextBlockStartsWithPeers;
  private final Map<WindowFrame, FrameBounds> frames = new HashMap<>();
  private long reservedBytes;

  /**
   * Creates a slice.
   *
   * @param endsPartition whether the partition ends with these rows
   * @param nextBlock the {@linkplain WindowFunction#preview block} with which the partition
   *     continues, if the functions have previewed the later rows; otherwise {@link #NO_BLOCK}
   * @param nextBlockStartsWithPeers whether this block begins with peers of the last row
   * @param reservedBytes bytes that are charged to the account already
   */
  PartitionSlice(
      OperatorContext context,
      SortedRows rows,
      boolean endsPartition,
      int nextBlock,
      boolean nextBlockStartsWithPeers,
      long reservedBytes) {
    this.context = context;
    this.rows = rows;
    this.endsPartition = endsPartition;
    this.nextBlock = nextBlock;
    this.nextBlockStartsWithPeers = nextBlockStartsWithPeers;
    this.reservedBytes = reservedBytes;
  }

  SortedRows rows() {
    return rows;
  }

  boolean isEndOfPartition() {
    return endsPartition;
  }

  int nextBlock() {
    return nextBlock;
  }

  boolean nextBlockStartsWithPeers() {
    return nextBlockStartsWithPeers;
  }

  /** Returns the frames of all positions, limited to the rows in memory. */
  FrameBounds bounds(WindowFrame frame) {
    FrameBounds bounds = frames.get(frame);
    if (bounds == null) {
      chargePermanently(FrameBounds.bytes(rows.size()));
      bounds = FrameBounds.of(rows, frame);
      frames.put(frame, bounds);
    }
    return bounds;
  }

  /** Charges bytes for the lifetime of the slice. A negative number releases bytes. */
  void chargePermanently(long bytes) {
    reservedBytes += bytes;
    context.memory().set(reservedBytes);
  }

  /** Charges bytes until the next call of this method or of {@link #chargePermanently}. */
  void chargeTemporarily(long bytes) {
    context.memory().set(reservedBytes + bytes);
  }

  long reservedBytes() {
    return reservedBytes;
  }
}
