package io.nyala.storage.health;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.hdfs.protocol.ErasureCodingPolicy;
import org.apache.hadoop.net.NetworkTopology;

/**
 * The problems that an HDFS block can have, ordered from most to least severe. A block is counted
 * under its worst problem only.
 */
public enum BlockProblem {
  /** No live DataNode has a replica, or too few parts of an erasure-coded block are left. */
  MISSING,
  /** The NameNode knows that all replicas are damaged. */
  CORRUPT,
  /**
   * The block has fewer live replicas or erasure-coded parts than its file's replication factor or
   * erasure coding policy requires.
   */
  UNDER_REPLICATED,
  /** The file's replication factor is 1, although the cluster's default is higher. */
  SINGLE_REPLICA,
  /** All replicas are in one rack. */
  SINGLE_RACK;

  /**
   * Classifies a replicated block.
   *
   * @param replication the replication factor of the block's file
   * @param defaultReplication the replication factor that new files get
   */
  static Optional<BlockProblem> ofReplicated(
      BlockLocation block, int replication, int defaultReplication) throws IOException {
    if (replication == 1 && defaultReplication > 1) {
      return of(block, 1, 1).or(() -> Optional.of(SINGLE_REPLICA));
    }
    return of(block, 1, replication);
  }

  /**
   * Classifies an erasure-coded block group. If a group holds less data than one full stripe, it
   * has fewer data blocks than its policy specifies (Hadoop's {@code
   * BlockInfoStriped.getRealDataBlockNum}).
   */
  static Optional<BlockProblem> ofErasureCoded(BlockLocation group, ErasureCodingPolicy policy)
      throws IOException {
    long cells = (group.getLength() - 1) / policy.getCellSize() + 1;
    int dataBlocks = (int) Math.min(policy.getNumDataUnits(), cells);
    return of(group, dataBlocks, dataBlocks + policy.getNumParityUnits());
  }

  /**
   * Classifies a block by the number of its live replicas or erasure-coded parts.
   *
   * @param neededToRead the number without which the block cannot be read
   * @param wanted the number that a healthy block has
   */
  private static Optional<BlockProblem> of(BlockLocation block, int neededToRead, int wanted)
      throws IOException {
    int live = block.getNames().length;
    if (block.isCorrupt()) {
      return Optional.of(CORRUPT);
    }
    if (live < neededToRead) {
      return Optional.of(MISSING);
    }
    if (live < wanted) {
      return Optional.of(UNDER_REPLICATED);
    }
    return live > 1 && isInOneRack(block) ? Optional.of(SINGLE_RACK) : Optional.empty();
  }

  /**
   * Returns whether all replicas are in one rack. The default rack does not count, because it holds
   * all DataNodes of a cluster that has no topology.
   */
  private static boolean isInOneRack(BlockLocation block) throws IOException {
    List<String> racks =
        Arrays.stream(block.getTopologyPaths())
            .map(path -> path.substring(0, Math.max(0, path.lastIndexOf('/'))))
            .distinct()
            .toList();
    return racks.size() == 1 && !racks.get(0).equals(NetworkTopology.DEFAULT_RACK);
  }
}
