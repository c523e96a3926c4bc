package io.nyala.server.health;

import io.nyala.server.health.TableHealth.Finding;
import io.nyala.server.health.TableHealth.Kind;
import io.nyala.storage.health.BlockProblem;
import io.nyala.storage.health.BlockSurvey.ProblemCounts;
import java.util.Locale;

/**
 * Builds the findings of SHOW HDFS HEALTH about damaged or poorly replicated HDFS blocks. A finding
 * has a description, advice, and a shell command to inspect or repair the blocks.
 */
final class BlockAdvice {
  private BlockAdvice() {}

  /**
   * Returns the finding for one problem.
   *
   * @param tableLocation the directory of the table; its partitions may be elsewhere
   */
  static Finding findingFor(
      BlockProblem problem, ProblemCounts affected, String tableLocation, int defaultReplication) {
    long count = affected.blocks();
    String blocks = formatCount(count, "block") + " in " + formatCount(affected.files(), "file");
    String file = affected.exampleFile();
    String directory =
        file.startsWith(tableLocation + "/")
            ? tableLocation
            : file.substring(0, file.lastIndexOf('/'));
    String listBlocks = "hdfs fsck " + quoteForShell(directory) + " -files -blocks -locations";
    return switch (problem) {
      case MISSING ->
          new Finding(
              Kind.MISSING_BLOCKS,
              count,
              "No live DataNode can supply "
                  + blocks
                  + ", such as "
                  + file
                  + ". Queries that read such a block fail. Start the DataNodes that are down. If"
                  + " their disks are lost, load the data again. This command lists the blocks.",
              listBlocks);
      case CORRUPT ->
          new Finding(
              Kind.CORRUPT_BLOCKS,
              count,
              "All replicas of "
                  + blocks
                  + " are damaged, such as in "
                  + file
                  + ". Queries that read such a block fail. Restore the files from a backup, or"
                  + " load the data again. This command lists the blocks.",
              listBlocks);
      case UNDER_REPLICATED ->
          new Finding(
              Kind.UNDER_REPLICATED_BLOCKS,
              count,
              "Replicas of "
                  + blocks
                  + " are missing, for example in "
                  + file
                  + ". HDFS restores them if enough DataNodes are alive and have room. If the"
                  + " number does not fall, start or add DataNodes. This command shows their"
                  + " state.",
              "hdfs dfsadmin -report");
      case SINGLE_REPLICA ->
          new Finding(
              Kind.SINGLE_REPLICA_BLOCKS,
              count,
              "The replication factor is 1 for "
                  + blocks
                  + ", such as "
                  + file
                  + ". The loss of one disk loses data. Raise the replication factor.",
              // Unlike fsck, "hdfs dfs" expands wildcards in a path, so escape them.
              "hdfs dfs -setrep "
                  + defaultReplication
                  + " "
                  + quoteForShell(directory.replaceAll("[\\\\*?\\[\\]{}]", "\\\\$0")));
      case SINGLE_RACK ->
          new Finding(
              Kind.SINGLE_RACK_BLOCKS,
              count,
              "All replicas of "
                  + blocks
                  + " are in one rack, such as in "
                  + file
                  + ". An outage of that rack makes the blocks unreadable. If the cluster has"
                  + " another rack, let the NameNode copy the blocks there.",
              "hdfs fsck " + quoteForShell(directory) + " -replicate");
    };
  }

  /** Returns a number with its noun, such as "1 file" or "1,200 files". */
  static String formatCount(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  /**
   * Quotes a path for a POSIX shell, because a directory name chosen by a user may contain any
   * characters.
   */
  private static String quoteForShell(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
