package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The tests that need a real HDFS run with {@code integration-tests/observer/run}. */
final class ObserverNameNodeTest {
  private static final String SITE = "nyala.test.hdfs.site";
  private static final String PERIOD = "dfs.client.failover.observer.auto-msync-period.observed";

  private static Configuration site() {
    Configuration site = new Configuration();
    site.addResource(new Path(System.getProperty(SITE)));
    return site;
  }

  @Test
  void aSiteCannotChooseStaleReads() {
    Configuration site = new Configuration(false);
    site.set("dfs.client.failover.proxy.provider.observed", "any");
    site.set(PERIOD, "500ms");
    assertThat(new HdfsAccess(site).configuration().get(PERIOD)).isEqualTo("0ms");
  }

  @Test
  @EnabledIfSystemProperty(named = SITE, matches = ".+")
  void readsSeeTheWritesOfOtherClients() throws IOException {
    HdfsAccess hdfs = new HdfsAccess(site());
    try (FileSystem writer = FileSystem.newInstance(site());
        FileSystem plainReader = FileSystem.newInstance(site())) {
      int staleReads = 0;
      for (int i = 0; i < 5; i++) {
        Path delta = new Path("hdfs://observed/table/delta_" + i);
        writer.mkdirs(delta);
        staleReads += plainReader.exists(delta) ? 0 : 1;
        assertThat(hdfs.statusOrNull(delta)).isNotNull();
      }
      assertThat(staleReads).as("stale reads of a client with the site's settings").isPositive();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = SITE, matches = ".+")
  void serviceFilesAreReplicatedBelowAnErasureCodedDirectory() throws IOException {
    Path home = new Path("hdfs://observed/striped");
    FileSystem files = new HdfsAccess(site()).fileSystem(home);
    files.mkdirs(home);
    ((DistributedFileSystem) files).setErasureCodingPolicy(home, "RS-6-3-1024k");
    Path record = new Path(home, "commits/record");
    HdfsOutput.writeSmallFile(files, record, new byte[] {1}, HdfsOutput.Option.SYNC);
    assertThat(files.getFileStatus(record).isErasureCoded()).isFalse();

    Path history = new Path(home, "history/segment");
    FsPermission ownerOnly = new FsPermission("600");
    try (FSDataOutputStream out = HdfsOutput.createReplicated(files, history, ownerOnly, false)) {
      out.write(7);
      out.hflush();
      try (FSDataInputStream in = files.open(history)) {
        assertThat(in.read()).isEqualTo(7);
      }
    }
    assertThat(files.getFileStatus(history).getPermission()).isEqualTo(ownerOnly);
  }
}
