package io.nyala.storage.health;

import java.util.List;
import java.util.Optional;

/**
 * The state of the cluster's default file system, an HDFS, at one moment.
 *
 * @param nameService the name of the file system, as in {@code hdfs://name}
 * @param totals the disk space and block counts of the whole file system; empty if no NameNode is
 *     active
 * @param dataNodes the live and the dead DataNodes; empty if they could not be read
 * @param journalNodes the JournalNodes; empty if they could not be read, or if HDFS uses no
 *     JournalNodes
 * @param gaps messages about the parts of the state that could not be read; each message gives the
 *     reason
 */
public record HdfsState(
    String nameService,
    List<NameNodeState> nameNodes,
    Optional<FileSystemTotals> totals,
    List<DataNodeState> dataNodes,
    List<JournalNodeState> journalNodes,
    List<String> gaps) {
  public HdfsState {
    nameNodes = List.copyOf(nameNodes);
    dataNodes = List.copyOf(dataNodes);
    journalNodes = List.copyOf(journalNodes);
    gaps = List.copyOf(gaps);
  }

  /**
   * A NameNode.
   *
   * @param id the name in {@code dfs.ha.namenodes}; empty without high availability
   * @param role active, standby, observer, initializing, stopping or unreachable
   */
  public record NameNodeState(String id, String address, String role) {}

  /**
   * The disk space and block counts of the whole file system, as reported by the active NameNode.
   *
   * @param usedBytes the disk space that blocks take, with all their replicas
   * @param corruptBlocks the blocks that have at least one damaged replica
   */
  public record FileSystemTotals(
      long capacityBytes,
      long usedBytes,
      long remainingBytes,
      long missingBlocks,
      long corruptBlocks,
      long underReplicatedBlocks,
      boolean isInSafeMode) {}

  /**
   * A DataNode.
   *
   * @param rack empty if the NameNode's version does not report the rack
   * @param state "dead", or the administrative state in lower case, such as "in service"
   */
  public record DataNodeState(
      String name,
      String rack,
      String state,
      long capacityBytes,
      long usedBytes,
      long secondsSinceContact,
      long failedVolumes) {}

  /**
   * A JournalNode, as the active NameNode sees it.
   *
   * @param state "in sync", "behind", "out of sync" or "unknown"
   */
  public record JournalNodeState(String address, String state) {}
}
