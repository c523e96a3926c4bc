package io.nyala.server.ddl.function;

import io.nyala.server.statement.StatementContext;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import org.apache.hadoop.fs.Path;

/**
 * Checks that a user may read a jar that is named in a statement, such as ADD JAR or CREATE
 * FUNCTION. The policies must allow the user to read the jar. If Nyala is configured to access HDFS
 * as the user (impersonation), the HDFS permissions must allow the read too. The check is needed
 * because Nyala later reads the jar with the permissions of Nyala's service user, no matter who
 * calls the jar's functions.
 */
public final class JarAccessCheck {
  private final HdfsAccess hdfs;

  /**
   * Creates an object that checks access to jars.
   *
   * @param hdfs access to HDFS as Nyala's service user
   */
  public JarAccessCheck(HdfsAccess hdfs) {
    this.hdfs = hdfs;
  }

  /**
   * Checks that the user may read a jar.
   *
   * @return the jar's location as a normalized URL; policies are matched against this form
   * @throws NyalaException ACCESS_DENIED if the user may not read the jar; STORAGE_ERROR if the jar
   *     does not exist
   */
  public String requireReadable(StatementContext context, String jar) {
    String location = context.locations().normalize(jar);
    context.requireOnAllUris(AccessAction.READ, location);
    HdfsAccess userHdfs = hdfs.asUser(hdfs.effectiveUser(context.user()));
    if (!userHdfs.user().isEmpty()) {
      try {
        userHdfs.requireReadable(new Path(location));
      } catch (IOException e) {
        throw HdfsAccess.storageError("read", new Path(location), e);
      }
    }
    return location;
  }
}
