package io.nyala.engine.operator.join;

import io.nyala.engine.spill.SpillFile;

/**
 * A partition of build and probe rows on disk. Their keys had the same partition number at each
 * level of partitioning, so these rows cannot match rows of other partitions.
 *
 * @param level number of times that the rows have been partitioned before
 */
record JoinPartition(SpillFile build, SpillFile probe, int level) implements AutoCloseable {
  /**
   * Level at which a partition is no longer divided, because further hashing cannot separate many
   * rows with few distinct keys.
   */
  static final int MAX_PARTITIONING_LEVEL = 6;

  /** Returns whether the partition cannot produce any result. */
  boolean producesNoRows(JoinProperties properties) {
    if (properties.isEmptyWithoutBuildRows() && build.rows() == 0) {
      return true;
    }
    return probe.rows() == 0 && (!properties.tracksBuildMatches() || build.rows() == 0);
  }

  @Override
  public void close() {
    build.close();
    probe.close();
  }
}
