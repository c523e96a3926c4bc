package io.nyala.server.access;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.security.UserIdentity;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.service.FileServices;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;

/** The users who could replace an Avro schema file. Reads each permission once. Thread-safe. */
final class SchemaFileWriters {
  private record Question(String user, Path path) {}

  private final Map<Question, Boolean> grants = new ConcurrentHashMap<>();
  private final FileServices files;
  private final String url;
  private final Map<Path, Optional<FileStatus>> statuses = new ConcurrentHashMap<>();

  SchemaFileWriters(FileServices files, String url) {
    this.files = files;
    this.url = url;
  }

  /** Returns true unless both the policies and the file system's permissions exclude a user. */
  boolean mayInclude(AccessControl policies, AccessContext reader) {
    UserIdentity user = reader.identity().withActiveRoles(UserIdentity.ALL_ROLES);
    AccessContext context = new AccessContext(user, reader.queryId(), reader.sessionId());
    String location = files.locations().normalize(url);
    if (!files.hdfs().fileSystems().kindOf(new Path(location)).hasPosixDirectories()
        || files.locations().namesOf(location).stream()
            .anyMatch(
                name ->
                    policies.isAllowed(
                        context, new AccessRequest(AccessAction.WRITE, new UrlObject(name))))) {
      return true;
    }
    for (Path path = new Path(location); path != null; path = path.getParent()) {
      if (statuses
              .computeIfAbsent(path, this::statusOf)
              .map(status -> mayWrite(user, status))
              .orElse(true)
          || grants.computeIfAbsent(new Question(user.user(), path), this::mayBeGranted)) {
        return true;
      }
    }
    return false;
  }

  /**
   * A NameNode's plug-in can grant what modes do not show. Only a call as the user rules that out.
   */
  private boolean mayBeGranted(Question question) {
    HdfsAccess hdfs = files.hdfs();
    if (!hdfs.isImpersonating()) {
      return !"file".equals(question.path().toUri().getScheme());
    }
    FileSystem ofUser = hdfs.asUser(question.user()).fileSystem(question.path());
    try {
      ofUser.access(question.path(), FsAction.WRITE);
      return true;
    } catch (IOException e) {
      throw HdfsAccess.storageError("check the permissions of", question.path(), e);
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.ACCESS_DENIED) {
        throw e;
      }
      return HdfsAccess.isImpersonationRefused(e);
    }
  }

  private Optional<FileStatus> statusOf(Path path) {
    try {
      return Optional.ofNullable(files.hdfs().statusOrNull(path));
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.ACCESS_DENIED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** With an ACL, the group's bits are the upper bound for all of its entries. */
  private static boolean mayWrite(UserIdentity user, FileStatus status) {
    FsPermission mode = status.getPermission();
    boolean isWritable =
        mode.getOtherAction().implies(FsAction.WRITE)
            || (mode.getGroupAction().implies(FsAction.WRITE)
                && (status.hasAcl() || user.groups().contains(status.getGroup())));
    return user.user().equals(status.getOwner())
        || (isWritable && !(status.isDirectory() && mode.getStickyBit()));
  }
}
