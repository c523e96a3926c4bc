package io.nyala.storage.hdfs.testing;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.authorize.AuthorizationException;
import org.apache.hadoop.util.Progressable;

/**
 * Local files that some users may not read or write, as a NameNode keeps them: it goes by whom the
 * client was made for, and knows who made what. Nobody can be made {@link #STRANGER}. Directories
 * called {@link #SHARED} have the sticky bit.
 */
public final class GuardedFiles extends PosixFiles {
  /** A user for whom no service may act. */
  public static final String STRANGER = "stranger";

  public static final String SHARED = "tmp";

  /** {@code user path}, for files and for all in directories. */
  private static final Set<String> FORBIDDEN = ConcurrentHashMap.newKeySet();

  /** {@code user path}, likewise for changes. */
  private static final Set<String> CLOSED = ConcurrentHashMap.newKeySet();

  /** For whom no service may act at present. */
  private static final Set<String> STRANGERS = ConcurrentHashMap.newKeySet();

  /** By path. */
  private static final Map<String, String> MAKERS = new ConcurrentHashMap<>();

  private static volatile boolean failsRemovals;

  private String user = "";

  /** The configuration of a cluster with such files, which sees its users. */
  public static Configuration cluster() {
    Configuration hadoop = new Configuration(false);
    hadoop.set("fs.defaultFS", "guarded:///");
    hadoop.set("fs.guarded.impl", GuardedFiles.class.getName());
    hadoop.set("hive.server2.enable.doAs", "true");
    return hadoop;
  }

  public static void forbid(String user, java.nio.file.Path path) {
    FORBIDDEN.add(user + " " + path);
  }

  public static void allow(String user, java.nio.file.Path path) {
    FORBIDDEN.remove(user + " " + path);
  }

  /** Lets a user read but change nothing at and below a path. */
  public static void close(String user, java.nio.file.Path path) {
    CLOSED.add(user + " " + path);
  }

  public static void reopen(String user, java.nio.file.Path path) {
    CLOSED.remove(user + " " + path);
  }

  /** Whether services may act for a user. */
  public static void recognize(String user, boolean known) {
    boolean unused = known ? STRANGERS.remove(user) : STRANGERS.add(user);
  }

  /** Whether directories can neither be deleted nor trashed, as when HDFS does not answer. */
  public static void failRemovals(boolean fails) {
    failsRemovals = fails;
  }

  /** Who made a file or directory, or moved it to where it is; empty if nobody did it here. */
  public static String maker(java.nio.file.Path path) {
    return MAKERS.getOrDefault(path.toString(), "");
  }

  @Override
  public URI getUri() {
    return URI.create("guarded:///");
  }

  @Override
  public void initialize(URI uri, Configuration conf) throws IOException {
    super.initialize(uri, conf);
    user = UserGroupInformation.getCurrentUser().getShortUserName();
  }

  private void require(Path path) throws IOException {
    if (user.equals(STRANGER) || STRANGERS.contains(user)) {
      throw new AuthorizationException("User: nyala is not allowed to impersonate " + user);
    }
    for (Path place = path; place != null; place = place.getParent()) {
      if (FORBIDDEN.contains(user + " " + place.toUri().getPath())) {
        throw new AccessControlException("Permission denied: user=" + user + ", inode=" + place);
      }
    }
  }

  private void requireChangeable(Path path) throws IOException {
    require(path);
    for (Path place = path; place != null; place = place.getParent()) {
      if (CLOSED.contains(user + " " + place.toUri().getPath())) {
        throw new AccessControlException(
            "Permission denied: user=" + user + ", access=WRITE, inode=" + place);
      }
    }
  }

  private void note(Path path) {
    MAKERS.put(path.toUri().getPath(), user);
  }

  @Override
  public FSDataOutputStream create(
      Path file,
      FsPermission permission,
      boolean overwrite,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress)
      throws IOException {
    requireChangeable(file);
    note(file);
    return super.create(file, permission, overwrite, bufferSize, replication, blockSize, progress);
  }

  @Override
  public boolean mkdirs(Path directory) throws IOException {
    if (failsRemovals && directory.toString().contains("/.Trash/")) {
      throw new IOException("timed out");
    }
    if (!new File(directory.toUri().getPath()).isDirectory()) {
      requireChangeable(directory);
      note(directory);
    }
    return super.mkdirs(directory);
  }

  @Override
  public boolean mkdirs(Path directory, FsPermission permission) throws IOException {
    return mkdirs(directory);
  }

  /** Makes no parents, as in HDFS. */
  @Override
  public boolean rename(Path source, Path target) throws IOException {
    requireChangeable(source);
    requireChangeable(target);
    if (!new File(target.getParent().toUri().getPath()).isDirectory()) {
      return false;
    }
    note(target);
    return super.rename(source, target);
  }

  /** Asks for the right first, as HDFS does, whether there is anything or not. */
  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    requireChangeable(path);
    if (failsRemovals && recursive && new File(path.toUri().getPath()).isDirectory()) {
      throw new IOException("timed out");
    }
    return super.delete(path, recursive);
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    require(path);
    return super.open(path, bufferSize);
  }

  @Override
  public void access(Path path, FsAction mode) throws IOException {
    if (mode.implies(FsAction.WRITE)) {
      requireChangeable(path);
    }
    require(path);
  }

  /** What directories above allow, as in HDFS. */
  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    require(path.getParent() == null ? path : path.getParent());
    return plain(super.getFileStatus(path));
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    require(path);
    return Arrays.stream(super.listStatus(path))
        .map(GuardedFiles::plain)
        .toArray(FileStatus[]::new);
  }

  /** Without permissions, for which Hadoop would ask the disk by another scheme. */
  private static FileStatus plain(FileStatus status) {
    return new FileStatus(
        status.getLen(),
        status.isDirectory(),
        1,
        status.getBlockSize(),
        status.getModificationTime(),
        0,
        status.getPath().getName().equals(SHARED) ? new FsPermission("1777") : null,
        "",
        "",
        status.getPath());
  }

  @Override
  public RemoteIterator<LocatedFileStatus> listLocatedStatus(Path directory) throws IOException {
    require(directory);
    return super.listLocatedStatus(directory);
  }
}
