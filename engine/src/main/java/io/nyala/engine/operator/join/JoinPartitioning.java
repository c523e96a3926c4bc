package io.nyala.engine.operator.join;

import io.nyala.engine.column.ColumnHash;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partitions for the rows of a spilled join. Each level uses other bits of the hash.
 */
final class JoinPartitioning {
  private JoinPartitioning() {}

  /**
   * Writes the partition number of each row into {@code numbers}.
   *
   * @param hashes hashes of the rows' keys, which are the same at every level; overwritten
   * @param nullKeys flags of the rows with a NULL key, or null if there are no such rows. These
   *     rows cannot match, so they are distributed round-robin instead of filling one partition.
   */
  static void assignPartitions(
      long[] hashes,
      boolean @Nullable [] nullKeys,
      int count,
      int level,
      int partitions,
      int[] numbers) {
    // The exchange uses the plain hash to choose the task, and the hash after one rehash to choose
    // the driver. Rehash once more for each spill level, so that the spill partition is independent
    // of the task, the driver and the partitions of earlier levels.
    for (int i = 0; i < level + 2; i++) {
      ColumnHash.rehash(hashes, count);
    }
    for (int i = 0; i < count; i++) {
      numbers[i] =
          nullKeys != null && nullKeys[i]
              ? i % partitions
              : (int) (((hashes[i] >>> 32) * partitions) >>> 32);
    }
  }
}
