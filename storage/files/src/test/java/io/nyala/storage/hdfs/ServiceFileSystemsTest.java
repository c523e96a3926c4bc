package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.PrivilegedExceptionAction;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An HDFS client connects at its first call, so these tests need no NameNode. */
class ServiceFileSystemsTest {
  private static final Path FILE = new Path("hdfs://localhost:1/file");

  private final Configuration configuration = new Configuration();
  private final ServiceFileSystems fileSystems = new ServiceFileSystems(configuration);

  @BeforeEach
  void disableHadoopsCache() {
    configuration.setBoolean("fs.hdfs.impl.disable.cache", true);
  }

  @Test
  void reusesAClientOnlyForItsOwnCluster() throws IOException {
    try (FileSystem first = fileSystems.fileSystemOf(FILE)) {
      assertThat(fileSystems.fileSystemOf(FILE.getParent())).isSameAs(first);
      assertThat(fileSystems.fileSystemOf(new Path("file:///")).getScheme()).isEqualTo("file");
      try (FileSystem other = fileSystems.fileSystemOf(new Path("hdfs://localhost:2/file"))) {
        assertThat(other.getUri()).hasPort(2);
      }
    }
  }

  @Test
  void replacesAClosedClient() throws IOException {
    FileSystem closed = fileSystems.fileSystemOf(FILE);
    closed.close();
    try (FileSystem next = fileSystems.fileSystemOf(FILE)) {
      assertThat(next).isNotSameAs(closed);
    }
  }

  @Test
  void loginUserDoesNotGetTheClientOfAnotherUser() throws Exception {
    PrivilegedExceptionAction<FileSystem> lookUp = () -> fileSystems.fileSystemOf(FILE);
    try (FileSystem foreign = UserGroupInformation.createRemoteUser("analyst").doAs(lookUp);
        FileSystem own = lookUp.run()) {
      assertThat(own).isNotSameAs(foreign);
    }
  }
}
