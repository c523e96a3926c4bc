package io.nyala.storage.orc.stream;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.column.VectorPieces;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the ranges of list elements to decode for a batch. The ranges cover either all rows or
 * only the rows that a filter selected. If the gap between two ranges is small, decoding the
 * unselected elements in the gap is cheaper than skipping them. Such ranges are joined into a run:
 * one contiguous range that includes the gaps.
 */
final class ElementRangesToDecode {
  /** Largest gap between two ranges, in elements, that is decoded instead of skipped. */
  private static final int MAX_DECODED_GAP = 32;

  /**
   * Maximum number of elements to decode in one step. Memory for a step is allocated in advance, so
   * this limit keeps a damaged list length from causing a huge allocation.
   */
  private static final int MAX_PREALLOCATED_ELEMENTS = 1 << 20;

  private record ElementRun(int from, int end) {}

  private final List<ElementRun> runs = new ArrayList<>();
  private int elementsInCompletedRuns;
  private int runStart;
  private int runEnd;

  /**
   * Adds a range of elements to decode. Ranges must be added in ascending order.
   *
   * @param first position of the range's first element among all elements of the batch
   * @param count number of elements; at least 1
   * @return position of the range's first element in the decoded vector
   */
  int add(int first, int count) {
    if (first - runEnd > MAX_DECODED_GAP) {
      endRun();
      runStart = first;
    }
    runEnd = first + count;
    return elementsInCompletedRuns + first - runStart;
  }

  private void endRun() {
    if (runEnd > runStart) {
      runs.add(new ElementRun(runStart, runEnd));
      elementsInCompletedRuns += runEnd - runStart;
    }
  }

  /** Completes the last run. Call this method once, after the last range was added. */
  ElementRangesToDecode finish() {
    endRun();
    return this;
  }

  /**
   * Decodes the selected elements and skips the others. A damaged file can contain huge list
   * lengths. Long ranges are therefore decoded in pieces of at most {@link
   * #MAX_PREALLOCATED_ELEMENTS} elements. For each piece that reaches this maximum, memory is
   * reserved in {@code memory} until this method returns.
   *
   * @param totalElements number of elements in the batch
   */
  Vector read(NullableColumnDecoder elements, int totalElements, MemoryContext memory) {
    List<Vector> pieces = new ArrayList<>(runs.size());
    int consumed = 0;
    long chargedBytes = 0;
    try {
      for (ElementRun run : runs) {
        elements.skip(run.from - consumed);
        for (consumed = run.from;
            consumed < run.end;
            consumed += pieces.get(pieces.size() - 1).size()) {
          Vector piece = elements.read(Math.min(run.end - consumed, MAX_PREALLOCATED_ELEMENTS));
          pieces.add(piece);
          if (piece.size() == MAX_PREALLOCATED_ELEMENTS) {
            // Reserves memory for the piece and for its copy in the joined vector.
            long bytes = 2 * piece.retainedBytes();
            memory.reserve(bytes);
            chargedBytes += bytes;
          }
        }
      }
      elements.skip(totalElements - consumed);
      return pieces.isEmpty() ? elements.read(0) : VectorPieces.concatenate(pieces);
    } finally {
      memory.release(chargedBytes);
    }
  }
}
