package io.nyala.server.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.write.FileTotals;
import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.Test;

final class DirectorySizesTest {
  /** Has /db/ann and /db/bob, with one file of 10 bytes each, which only that user may measure. */
  public static final class PrivateDirectories extends RawLocalFileSystem {
    @Override
    public URI getUri() {
      return URI.create("private:///");
    }

    @Override
    public FileStatus getFileStatus(Path path) {
      return new FileStatus(0, true, 1, 1, 0, 0, null, path.getName(), "", path);
    }

    @Override
    public FileStatus[] listStatus(Path path) throws IOException {
      if (!path.getName().equals("db")) {
        throw new AccessControlException("Permission denied");
      }
      return new FileStatus[] {
        getFileStatus(new Path(path, "ann")), getFileStatus(new Path(path, "bob"))
      };
    }

    @Override
    public ContentSummary getContentSummary(Path path) throws IOException {
      String user = UserGroupInformation.getCurrentUser().getShortUserName();
      if (path.getName().equals("down")) {
        throw new IOException("Connection refused");
      }
      if (user.equals("db") || !user.equals(path.getName())) {
        throw new AccessControlException("Permission denied");
      }
      return new ContentSummary.Builder().length(10).fileCount(1).build();
    }
  }

  private static DirectorySizes sizes(boolean impersonates) {
    Configuration site = new Configuration(false);
    site.set("fs.defaultFS", "private:///");
    site.set("fs.private.impl", PrivateDirectories.class.getName());
    site.setBoolean(HdfsAccess.IMPERSONATION_KEY, impersonates);
    return new DirectorySizes(new HdfsAccess(site));
  }

  @Test
  void privateDirectoriesAreMeasuredAsTheirOwners() {
    DirectorySizes sizes = sizes(true);
    assertThat(sizes.of("private:/db")).isEqualTo(new FileTotals(20, 2));
    assertThat(sizes.unreadableCount()).isZero();
  }

  @Test
  void deniedDirectoriesAreLeftOutButAnOutageFails() {
    DirectorySizes sizes = sizes(false);
    assertThat(sizes.of("private:/db")).isEqualTo(FileTotals.ZERO);
    assertThat(sizes.unreadableCount()).isEqualTo(2);
    assertThatThrownBy(() -> sizes.of("private:/down")).isInstanceOf(NyalaException.class);
  }
}
