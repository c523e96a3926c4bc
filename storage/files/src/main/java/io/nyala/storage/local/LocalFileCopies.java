package io.nyala.storage.local;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.Sha256;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.local.LocalDirectories.LocalFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Copies local files into a private directory in HDFS, from which executors on other hosts read
 * them. There is one copy for each version of a file. Thread-safe; blocks on HDFS.
 */
public final class LocalFileCopies {
  private static final long MAX_FILE_BYTES = 512L << 20;

  /** A copy that was not used for this time is removed when another file is copied. */
  private static final Duration RETENTION = Duration.ofDays(30);

  private static final Duration RENEWAL_INTERVAL = Duration.ofDays(1);

  private final HdfsAccess hdfs;
  private final Path directory;
  private final String coordinator;
  private final InstantSource clock;

  /**
   * @param coordinator the name of this coordinator. Another host can have another file at the same
   *     path
   */
  public LocalFileCopies(HdfsAccess hdfs, Path directory, String coordinator, InstantSource clock) {
    this.hdfs = hdfs;
    this.directory = directory;
    this.coordinator = coordinator;
    this.clock = clock;
  }

  /**
   * Returns the URI of the copy of a file's current version.
   *
   * @throws NyalaException STORAGE_ERROR if the file is missing, unreadable or too large
   */
  public String copyOf(LocalFile file) {
    if (!Files.isRegularFile(file.path(), NOFOLLOW_LINKS) || !Files.isReadable(file.path())) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "File " + file.url() + " does not exist, or the server may not read it");
    }
    try {
      BasicFileAttributes version = Files.readAttributes(file.path(), BasicFileAttributes.class);
      if (version.size() > MAX_FILE_BYTES) {
        throw new NyalaException(
            ErrorCode.STORAGE_ERROR,
            "File " + file.url() + " is larger than " + MAX_FILE_BYTES + " bytes");
      }
      String identity =
          List.of(
                  coordinator,
                  file.path(),
                  version.size(),
                  version.lastModifiedTime(),
                  Files.getAttribute(file.path(), "unix:ctime"))
              .toString();
      Path copy = new Path(directory, Sha256.hex(identity.getBytes(StandardCharsets.UTF_8)));
      FileStatus status = hdfs.statusOrNull(copy);
      if (status == null) {
        upload(file, copy);
      } else if (isOlderThan(status, RENEWAL_INTERVAL)) {
        hdfs.fileSystem(copy).setTimes(copy, clock.millis(), -1);
      }
      return copy.toString();
    } catch (IOException e) {
      throw HdfsAccess.storageError("write", directory, e);
    }
  }

  private void upload(LocalFile file, Path copy) throws IOException {
    FileSystem files = hdfs.fileSystem(directory);
    files.mkdirs(directory, new FsPermission("700"));
    for (FileStatus other : files.listStatus(directory)) {
      if (isOlderThan(other, RETENTION)) {
        files.delete(other.getPath(), false);
      }
    }
    Path unfinished = new Path(directory, UUID.randomUUID().toString());
    try (InputStream in = Files.newInputStream(file.path(), NOFOLLOW_LINKS);
        OutputStream out = HdfsOutput.create(files, unfinished, false)) {
      in.transferTo(out);
    }
    if (!files.rename(unfinished, copy)) { // another statement has copied the file meanwhile
      files.delete(unfinished, false);
    }
  }

  private boolean isOlderThan(FileStatus status, Duration age) {
    return clock.millis() - status.getModificationTime() > age.toMillis();
  }
}
