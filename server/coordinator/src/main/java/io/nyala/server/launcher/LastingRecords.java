package io.nyala.server.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.engine.cluster.zookeeper.ZooKeeperRecords;
import io.nyala.server.provisioning.TenantStore;
import io.nyala.server.store.CopiedRecords;
import io.nyala.server.store.RecordFiles;
import io.nyala.server.workload.control.PoolStore;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;

/** The records that restrict users, and must therefore outlast a loss of ZooKeeper's data. */
record LastingRecords(
    CopiedRecords tenants, CopiedRecords pools, CopiedRecords names, CopiedRecords policyWrites)
    implements AutoCloseable {
  static LastingRecords open(ZooKeeperConnection zooKeeper, CoordinatorStorage storage) {
    return new LastingRecords(
        open(new ZooKeeperRecords(zooKeeper, "tenants"), storage, "declarations", "earlier-grants")
            .keepingNewest("declarations", TenantStore::revisionOf)
            .start(),
        open(new ZooKeeperRecords(zooKeeper, "pools"), storage, "definition")
            .keepingNewest("definition", PoolStore::revisionOf)
            .start(),
        open(new ZooKeeperRecords(zooKeeper, "names"), storage, "tables", "former-owners")
            .toleratingOutages()
            .start(),
        open(new ZooKeeperRecords(zooKeeper, "policies"), storage, "writes", "losses")
            .toleratingOutages()
            .start());
  }

  private static CopiedRecords open(
      ZooKeeperRecords records, CoordinatorStorage storage, String... topNames) {
    RecordFiles files = copiesOf(records, storage.hdfs(), storage.catalog().commitLog());
    return new CopiedRecords(records, files, topNames);
  }

  private static RecordFiles copiesOf(ZooKeeperRecords records, HdfsAccess hdfs, CommitLog log) {
    // Two clusters with different roots in ZooKeeper can share the commit directory.
    String root = URLEncoder.encode(records.root(), UTF_8).replace("%2F", "/");
    Path directory = new Path(log.directory(), "zookeeper" + root);
    return new RecordFiles(hdfs.fileSystem(directory), directory);
  }

  /** Returns the kinds of records that ZooKeeper has lost, and whose copy is not confirmed. */
  static List<String> findUnconfirmed(ZooKeeperConnection zooKeeper, HdfsAccess hdfs, CommitLog log)
      throws IOException {
    List<String> lost = new ArrayList<>();
    for (String kind : List.of("tenants", "pools", "names", "policies")) {
      ZooKeeperRecords records = new ZooKeeperRecords(zooKeeper, kind).readingOnly();
      if (CopiedRecords.needsConfirmation(records, copiesOf(records, hdfs, log))) {
        lost.add(kind);
      }
    }
    return lost;
  }

  boolean awaitsConfirmation() {
    return Stream.of(tenants, pools, names, policyWrites)
        .anyMatch(CopiedRecords::awaitsConfirmation);
  }

  /** Waits for the records whose readers would start without them. Queries check the names. */
  void awaitRestoration(Duration timeout) throws InterruptedException {
    StartupWaits.awaitRecords("pools", () -> pools.read("definition"), timeout);
    StartupWaits.awaitRecords("writes of policies", () -> policyWrites.list("writes"), timeout);
  }

  @Override
  public void close() {
    tenants.close();
    pools.close();
    names.close();
    policyWrites.close();
  }
}
