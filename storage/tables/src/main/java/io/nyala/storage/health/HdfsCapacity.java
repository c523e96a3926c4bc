package io.nyala.storage.health;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.util.OptionalLong;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FsServerDefaults;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.HdfsConstants.DatanodeReportType;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.AccessControlException;

/**
 * The capacity of the cluster's default file system, with its default block size and replication
 * factor.
 *
 * @param capacityBytes the disk space of all live DataNodes
 * @param usedBytes the disk space that blocks take, with all their replicas
 * @param dataNodes the number of live DataNodes; empty if this process's user may not list the
 *     DataNodes
 * @param journalNodes the number of JournalNodes; empty if {@code hdfs-site.xml} does not name them
 */
public record HdfsCapacity(
    long capacityBytes,
    long usedBytes,
    long remainingBytes,
    long blockBytes,
    int replication,
    OptionalLong dataNodes,
    OptionalLong journalNodes) {
  private static final String SHARED_EDITS_KEY = "dfs.namenode.shared.edits.dir";

  /**
   * Reads the capacity and the defaults from the NameNode.
   *
   * @param hdfs must access HDFS as the user of this process, without impersonation
   * @throws NyalaException NOT_SUPPORTED if the default file system is not HDFS
   */
  public static HdfsCapacity read(HdfsAccess hdfs) {
    Path root = hdfs.fileSystems().defaultRoot();
    if (!(hdfs.fileSystem(root) instanceof DistributedFileSystem fileSystem)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "The default file system "
              + root
              + " is not a single HDFS cluster, so its capacity is unknown. Run hdfs dfs -df"
              + " instead");
    }
    try {
      FsStatus status = fileSystem.getStatus(root);
      FsServerDefaults defaults = fileSystem.getServerDefaults(root);
      return new HdfsCapacity(
          status.getCapacity(),
          status.getUsed(),
          status.getRemaining(),
          defaults.getBlockSize(),
          defaults.getReplication(),
          countLiveDataNodes(fileSystem),
          journalNodes(hdfs.configuration(), fileSystem.getUri().getHost()));
    } catch (IOException e) {
      throw HdfsAccess.storageError("read the capacity of", root, e);
    }
  }

  private static OptionalLong countLiveDataNodes(DistributedFileSystem fileSystem)
      throws IOException {
    try {
      return OptionalLong.of(fileSystem.getDataNodeStats(DatanodeReportType.LIVE).length);
    } catch (IOException e) {
      // Only a superuser may list the DataNodes. The HDFS client may leave the access error wrapped
      // in a RemoteException.
      if (e instanceof AccessControlException
          || (e instanceof RemoteException remote
              && remote.unwrapRemoteException() instanceof AccessControlException)) {
        return OptionalLong.empty();
      }
      throw e;
    }
  }

  /**
   * Returns the number of JournalNodes. The method counts the hosts in the setting for the shared
   * edit log, which has a value such as {@code qjournal://j1:8485;j2:8485;j3:8485/ns}.
   */
  static OptionalLong journalNodes(Configuration site, String nameService) {
    String uri = site.get(SHARED_EDITS_KEY + "." + nameService, site.get(SHARED_EDITS_KEY, ""));
    return uri.startsWith("qjournal://")
        ? OptionalLong.of(uri.split(";", -1).length)
        : OptionalLong.empty();
  }
}
