package io.nyala.engine.operator.join;

import io.nyala.engine.spill.SpillFile;

/**
 * One partition of a spilled join: a file of build rows and a file of probe rows. Both sides are
 * partitioned by the hash of their keys, so these rows cannot match rows of other partitions.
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
