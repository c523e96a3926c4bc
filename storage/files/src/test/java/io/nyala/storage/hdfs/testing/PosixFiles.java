package io.nyala.storage.hdfs.testing;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Reads and sets local permissions through the JDK. Hadoop starts {@code ls} or {@code chmod} each
 * time.
 */
public class PosixFiles extends RawLocalFileSystem {
  /** Adds checksum files, as Hadoop's default for the scheme {@code file} does. */
  public static final class WithChecksums extends LocalFileSystem {
    public WithChecksums() {
      super(new PosixFiles());
    }
  }

  /**
   * Selects {@link WithChecksums}, even if an earlier test left another class in Hadoop's cache.
   */
  public static void select(Configuration hadoop) {
    hadoop.set("fs.file.impl", WithChecksums.class.getName());
    try {
      FileSystem cached = FileSystem.get(URI.create("file:///"), hadoop);
      if (!(cached instanceof WithChecksums)) {
        cached.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void setPermission(Path path, FsPermission permission) throws IOException {
    Files.setAttribute(pathToFile(path).toPath(), "unix:mode", (int) permission.toShort());
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    FileStatus status = super.getFileStatus(path);
    Map<String, Object> attributes;
    try {
      attributes = Files.readAttributes(pathToFile(path).toPath(), "unix:mode,owner,group");
    } catch (NoSuchFileException e) {
      throw new FileNotFoundException("File " + path + " does not exist");
    }
    return new FileStatus(
        status.getLen(),
        status.isDirectory(),
        status.getReplication(),
        status.getBlockSize(),
        status.getModificationTime(),
        status.getAccessTime(),
        new FsPermission(((Integer) attributes.get("mode")).shortValue()),
        attributes.get("owner").toString(),
        attributes.get("group").toString(),
        status.getPath());
  }
}
