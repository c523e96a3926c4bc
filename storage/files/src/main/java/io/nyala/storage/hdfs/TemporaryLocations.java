package io.nyala.storage.hdfs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.security.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Tells all coordinators which locations users have chosen for temporary tables, because the
 * metastore does not know these tables. Each location is the content of one file, whose name begins
 * with the table's id. Thread-safe; blocks on HDFS.
 */
public final class TemporaryLocations {
  /** Is recorded like a location, and tells that the table has written rows. */
  public static final String WRITTEN = "written";

  private static final long LIFETIME_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** A location of a temporary table or of one of its partitions. */
  public record UsedLocation(String tableId, String location) {}

  private final HdfsAccess hdfs;
  private final Path directory;
  private volatile Map<Path, UsedLocation> lastRead = Map.of();

  TemporaryLocations(HdfsAccess hdfs, Path directory) {
    this.hdfs = hdfs;
    this.directory = directory;
  }

  /**
   * Records a location until an {@link #update} omits it, or until it has not been renewed for an
   * hour.
   */
  public void add(String tableId, String location) {
    Path file = new Path(directory, fileName(tableId, location));
    FileSystem files = hdfs.fileSystem(file);
    FileStatus existing = hdfs.statusOrNull(file);
    if (existing != null && existing.getLen() > 0) {
      return;
    }
    try {
      hdfs.createDirectory(directory.getParent());
      FileSystem.mkdirs(files, directory, new FsPermission("700"));
      try (OutputStream out = HdfsOutput.create(files, file, true)) {
        out.write(location.getBytes(UTF_8));
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("record the location of a temporary table in", directory, e);
    }
  }

  /** Returns the locations of all coordinators. Reads only the files that are new. */
  public List<UsedLocation> all() {
    Map<Path, UsedLocation> known = lastRead;
    Map<Path, UsedLocation> current = new HashMap<>();
    for (FileStatus file : DirectorySearch.list(hdfs, directory)) {
      Path path = file.getPath();
      if (known.containsKey(path)) {
        current.put(path, known.get(path));
      } else if (file.getLen() > 0) { // Otherwise the table does not have the location yet.
        try (InputStream in = hdfs.fileSystem(path).open(path)) {
          current.put(
              path, new UsedLocation(tableIdOf(file), new String(in.readAllBytes(), UTF_8)));
        } catch (IOException e) {
          if (hdfs.statusOrNull(path) != null) {
            throw HdfsAccess.storageError(
                "read the locations of temporary tables in", directory, e);
          }
        }
      }
    }
    lastRead = current;
    return List.copyOf(current.values());
  }

  /** Replaces and renews the locations of some tables, and forgets the expired ones of others. */
  public void update(Map<String, List<String>> byTableId, long nowMillis) {
    Map<String, UsedLocation> missing = new HashMap<>();
    byTableId.forEach(
        (id, locations) ->
            locations.forEach(
                location -> missing.put(fileName(id, location), new UsedLocation(id, location))));
    for (FileStatus file : DirectorySearch.list(hdfs, directory)) {
      long ageMillis = nowMillis - file.getModificationTime();
      String name = file.getPath().getName();
      boolean staysWritten =
          name.equals(fileName(tableIdOf(file), WRITTEN))
              && !byTableId.getOrDefault(tableIdOf(file), List.of()).isEmpty();
      if (staysWritten || (file.getLen() > 0 && missing.remove(name) != null)) {
        if (ageMillis > LIFETIME_MILLIS / 6) {
          renew(file.getPath(), nowMillis);
        }
      } else if (byTableId.containsKey(tableIdOf(file)) || ageMillis > LIFETIME_MILLIS) {
        hdfs.delete(file.getPath());
      }
    }
    missing.values().forEach(used -> add(used.tableId(), used.location()));
  }

  private void renew(Path file, long nowMillis) {
    try {
      hdfs.fileSystem(file).setTimes(file, nowMillis, -1);
    } catch (IOException e) {
      throw HdfsAccess.storageError("renew", file, e);
    }
  }

  private static String fileName(String tableId, String location) {
    return tableId + "." + Sha256.hex(location);
  }

  private static String tableIdOf(FileStatus file) {
    return file.getPath().getName().replaceFirst("\\..*", "");
  }
}
