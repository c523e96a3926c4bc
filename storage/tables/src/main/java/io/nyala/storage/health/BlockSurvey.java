package io.nyala.storage.health;

import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.filesystem.FileSystemKind;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.hdfs.protocol.ErasureCodingPolicy;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/**
 * Counts the files and blocks below a set of directories, and the blocks that have a problem. The
 * survey uses only directory listings, which need no superuser, and never uses a cache. It skips
 * hidden files. Not thread-safe; blocks on the NameNode.
 */
public final class BlockSurvey {
  /**
   * The numbers of blocks and files that have a particular problem.
   *
   * @param exampleFile the first file that was found with the problem
   */
  public record ProblemCounts(long blocks, long files, String exampleFile) {
    private ProblemCounts plus(ProblemCounts other) {
      return new ProblemCounts(blocks + other.blocks, files + other.files, exampleFile);
    }
  }

  private final HdfsAccess hdfs;
  private final Map<BlockProblem, ProblemCounts> problems = new EnumMap<>(BlockProblem.class);
  private long fileCount;
  private long blockCount;
  private long totalBytes;
  private long filesOutsideHdfs;
  private int defaultReplication = 1;

  public BlockSurvey(HdfsAccess hdfs) {
    this.hdfs = hdfs;
  }

  /**
   * Adds the files at and below a location. Does nothing if the location does not exist.
   *
   * @param fileLengths receives the length of each file
   */
  public void add(String location, LongConsumer fileLengths) {
    // A listing through ViewFs does not report whether files are erasure-coded. Resolve the mount
    // point, and list the directory in the underlying file system.
    Path directory = hdfs.fileSystems().followViewFsLink(new Path(location));
    boolean isHdfs = hdfs.fileSystems().kindOf(directory) == FileSystemKind.HDFS;
    if (isHdfs) {
      defaultReplication = hdfs.fileSystem(directory).getDefaultReplication(directory);
    }
    addFilesBelow(directory, isHdfs, fileLengths);
  }

  private void addFilesBelow(Path directory, boolean isHdfs, LongConsumer fileLengths) {
    CancellationToken.checkThreadInterrupt();
    RemoteIterator<LocatedFileStatus> entries = hdfs.listOrNull(directory);
    try {
      while (entries != null && entries.hasNext()) {
        LocatedFileStatus entry = entries.next();
        if (DataFile.isHiddenName(entry.getPath().getName())) {
          continue;
        }
        if (entry.isDirectory()) {
          addFilesBelow(entry.getPath(), isHdfs, fileLengths);
          continue;
        }
        fileCount++;
        totalBytes += entry.getLen();
        fileLengths.accept(entry.getLen());
        if (isHdfs) {
          addBlocks(entry);
        } else {
          filesOutsideHdfs++;
        }
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("list", directory, e);
    }
  }

  private void addBlocks(LocatedFileStatus file) throws IOException {
    ErasureCodingPolicy policy =
        file instanceof HdfsFileStatus status ? status.getErasureCodingPolicy() : null;
    Map<BlockProblem, Long> counts = new EnumMap<>(BlockProblem.class);
    for (BlockLocation block : file.getBlockLocations()) {
      blockCount++;
      Optional<BlockProblem> problem =
          policy == null
              ? BlockProblem.ofReplicated(block, file.getReplication(), defaultReplication)
              : BlockProblem.ofErasureCoded(block, policy);
      problem.ifPresent(found -> counts.merge(found, 1L, Long::sum));
    }
    counts.forEach(
        (problem, count) ->
            problems.merge(
                problem,
                new ProblemCounts(count, 1, file.getPath().toString()),
                ProblemCounts::plus));
  }

  public long fileCount() {
    return fileCount;
  }

  public long blockCount() {
    return blockCount;
  }

  /** Returns the total length of the files, without replication. */
  public long bytes() {
    return totalBytes;
  }

  /** Returns the number of files in other file systems, whose blocks cannot be checked. */
  public long filesOutsideHdfs() {
    return filesOutsideHdfs;
  }

  /** Returns the replication factor that new files get. */
  public int defaultReplication() {
    return defaultReplication;
  }

  /** Returns the problems that were found, worst first. */
  public Map<BlockProblem, ProblemCounts> problems() {
    return Collections.unmodifiableMap(problems);
  }
}
