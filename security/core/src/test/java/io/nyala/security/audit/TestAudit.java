package io.nyala.security.audit;

import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;

/** Opens audit files for tests. */
public final class TestAudit {
  private TestAudit() {}

  /** Returns the archive of a directory on a local disk. */
  public static AuditArchive archive(Path directory) {
    return new AuditArchive(
        new Configuration(), List.of(new org.apache.hadoop.fs.Path(directory.toUri())));
  }
}
