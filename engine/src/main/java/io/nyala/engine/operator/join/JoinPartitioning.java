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
   * @param nullKeys flags of rows that cannot match; they are distributed evenly, so that many of
   *     them do not form one large partition; null if there are none
   */
  static void assignPartitions(
      long[] hashes,
      boolean @Nullable [] nullKeys,
      int count,
      int level,
      int partitions,
      int[] numbers) {
    // The hash selects the task, and the first rehash selects the driver. Rehash again, so that
    // the partition is independent of both and of the partitions of earlier levels.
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
