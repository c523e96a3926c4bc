package io.nyala.storage.orc.stream;

import java.util.List;

/**
 * The positions of a column's streams at the beginning of one row group. The decoders of the
 * streams consume the positions in order.
 */
public final class RowIndexPositions {
  private final List<Long> positions;
  private int nextIndex;

  public RowIndexPositions(List<Long> positions) {
    this.positions = positions;
  }

  /** Returns the next position; it is never negative. */
  long next() {
    if (nextIndex >= positions.size()) {
      throw new CorruptStreamException("a row index entry has too few stream positions");
    }
    long position = positions.get(nextIndex++);
    if (position < 0) {
      throw new CorruptStreamException("a row index entry has a negative stream position");
    }
    return position;
  }
}
