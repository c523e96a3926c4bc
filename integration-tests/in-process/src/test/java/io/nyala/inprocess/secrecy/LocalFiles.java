package io.nyala.inprocess.secrecy;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;

/** The local disk without permissions, for which Hadoop would start a process each time. */
public class LocalFiles extends RawLocalFileSystem {
  private static final int MAX_CACHED_PATHS = 10_000;

  private record Child(Path parent, String name) {}

  // Parsing the paths of a listing takes longer than reading the disk.
  private final Map<Child, Path> children = new ConcurrentHashMap<>();
  private final Map<File, Path> qualifiedPaths = new ConcurrentHashMap<>();

  /**
   * Removes a local file system of another class that an earlier test has left in Hadoop's cache.
   * The cache ignores {@code fs.file.impl}.
   */
  static void evictOtherClass(Configuration hadoop) {
    if (!LocalFiles.class.getName().equals(hadoop.get("fs.file.impl"))) {
      return;
    }
    try {
      FileSystem cached = FileSystem.get(URI.create("file:///"), hadoop);
      if (cached.getClass() != LocalFiles.class) {
        cached.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void setPermission(Path path, FsPermission permission) {}

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    File file = pathToFile(path);
    if (!file.exists()) {
      throw new FileNotFoundException("File " + path + " does not exist");
    }
    Path qualified =
        cached(
            qualifiedPaths,
            file,
            key -> new Path(key.getPath()).makeQualified(getUri(), getWorkingDirectory()));
    return new FileStatus(
        file.length(),
        file.isDirectory(),
        1,
        getDefaultBlockSize(path),
        file.lastModified(),
        qualified);
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    String[] names = pathToFile(path).list();
    if (names == null) {
      return Arrays.stream(super.listStatus(path))
          .map(LocalFiles::plain)
          .toArray(FileStatus[]::new);
    }
    List<FileStatus> statuses = new ArrayList<>();
    for (String name : names) {
      Path child =
          cached(
              children,
              new Child(path, name),
              key -> new Path(key.parent(), new Path(null, null, key.name())));
      try {
        statuses.add(plain(getFileStatus(child)));
      } catch (FileNotFoundException e) {
        // The file was deleted after the listing.
      }
    }
    return statuses.toArray(FileStatus[]::new);
  }

  private static <K> Path cached(Map<K, Path> cache, K key, Function<K, Path> parser) {
    if (cache.size() > MAX_CACHED_PATHS) {
      cache.clear();
    }
    return cache.computeIfAbsent(key, parser);
  }

  private static FileStatus plain(FileStatus status) {
    return new FileStatus(
        status.getLen(),
        status.isDirectory(),
        1,
        status.getBlockSize(),
        status.getModificationTime(),
        status.getPath());
  }
}
