package io.nyala.server.result;

import io.nyala.semantics.hash.ValueHash;
import io.nyala.spi.vector.VectorBatch;

/**
 * A position in a query result: a row count, and checksums of the rows before the position. If the
 * query runs again after a failure, the checksums verify that the second run has produced the rows
 * that the client already has.
 *
 * @param rows the number of rows before the position
 * @param sequenceChecksum a checksum that depends on the order of the rows
 * @param multisetChecksum a checksum that does not depend on the order of the rows
 */
public record RowPosition(long rows, long sequenceChecksum, long multisetChecksum) {
  public static final RowPosition START = new RowPosition(0, 0, 0);

  public RowPosition {
    if (rows < 0) {
      throw new IllegalArgumentException("A position cannot have " + rows + " rows before it");
    }
  }

  /**
   * Returns the position after the first {@code count} rows of a batch. The {@code seed} selects
   * the hash function, and must be the same for all batches of one result.
   */
  public RowPosition after(VectorBatch batch, int count, long seed) {
    return after(RowHasher.forChecksums(seed).hash(batch.columns(), 0, count), count);
  }

  /**
   * Returns this position advanced by {@code count} rows, whose hashes must come from {@link
   * RowHasher#forChecksums}.
   */
  RowPosition after(long[] hashes, int count) {
    long sequence = sequenceChecksum;
    long multiset = multisetChecksum;
    for (int i = 0; i < count; i++) {
      sequence = RowHasher.combine(sequence, hashes[i]);
      multiset += multisetTerm(hashes[i]);
    }
    return new RowPosition(rows + count, sequence, multiset);
  }

  /** Returns what a row adds to the multiset checksum. */
  static long multisetTerm(long hash) {
    // Mix the bits of the hash before it is added to the sum. The hashes of similar rows grow
    // almost linearly with the value of the last column. Without mixing, different sets of such
    // rows could have the same sum.
    return ValueHash.mix(hash);
  }
}
