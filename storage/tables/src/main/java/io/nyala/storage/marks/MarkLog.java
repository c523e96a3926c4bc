package io.nyala.storage.marks;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Stores the write marks of tables. Write marks (marks for short) are key-value pairs, such as
 * Kafka offsets, that change atomically with a table's rows. The marks are stored below Nyala's
 * internal commit directory, which users cannot access.
 *
 * <p>Each table has a directory with numbered files, and the highest number is the current {@link
 * MarkVersion}. HDFS refuses a rename to an existing name, so only one writer can add the next
 * number. Thread-safe; blocks on the NameNode.
 *
 * <p>Marks are not stored as table parameters in the metastore. To change one parameter, an engine
 * rewrites all of them, so a concurrent update of statistics could restore an old mark.
 */
public final class MarkLog {
  /**
   * Matches the file name of a version, which is its number. Also matches a version's temporary
   * file, whose name has an additional suffix.
   */
  private static final Pattern FILE_NAME = Pattern.compile("([0-9]{1,18})(\\..*)?");

  private final HdfsAccess hdfs;
  private final Path root;

  public MarkLog(HdfsAccess hdfs, Path commitDirectory) {
    this.hdfs = hdfs;
    this.root = new Path(commitDirectory, "marks");
  }

  /**
   * Returns the current version.
   *
   * @param tableKey identifies a table; a valid file name
   */
  public MarkVersion current(String tableKey) {
    long number = highestNumber(listFileNames(tableKey));
    while (number > 0) {
      Path file = path(tableKey, Long.toString(number));
      try (InputStream in = hdfs.open(file.toString())) {
        return MarkVersion.decode(in.readAllBytes());
      } catch (IOException e) {
        // Another writer may have added a version and deleted this one.
        long latest = highestNumber(listFileNames(tableKey));
        if (latest == number) {
          throw HdfsAccess.storageError(
              "read the exactly-once records (such as Kafka offsets) in", file, e);
        }
        number = latest;
      }
    }
    return MarkVersion.INITIAL;
  }

  /**
   * Adds the version after the current one, and deletes older versions.
   *
   * @return whether {@code next} is the current version now; false if another writer added that
   *     number first
   */
  public boolean tryAppend(String tableKey, MarkVersion next) {
    Path target = path(tableKey, Long.toString(next.number()));
    Path temporary = target.suffix("." + UUID.randomUUID());
    CancellationToken.beforeExternalChange();
    try {
      write(temporary, next);
    } catch (NyalaException e) {
      if (highestNumber(listFileNames(tableKey)) >= next.number()) {
        return false; // a concurrent writer has won, and deleted the temporary file
      }
      throw e;
    }
    boolean isRenamed = renameIfAbsent(temporary, target);
    List<String> names = listFileNames(tableKey);
    long highest = highestNumber(names);
    if (highest < next.number()) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR, "Cannot rename " + temporary + " to " + target);
    }
    for (String name : names) {
      Matcher file = FILE_NAME.matcher(name);
      if (file.matches()
          && Long.parseLong(file.group(1)) <= highest
          && !name.equals(Long.toString(highest))) {
        hdfs.delete(path(tableKey, name));
      }
    }
    // The rename can succeed although this writer has lost. For example, while this writer is
    // paused, another writer adds version 5. A third one adds 6 and deletes 5, so the name 5 is
    // free again. The highest version is never deleted, so only its writer has won.
    return isRenamed && highest == next.number();
  }

  /**
   * Renames a file unless the target exists. Checks the target first, because a rename in a local
   * file system replaces the target.
   */
  private synchronized boolean renameIfAbsent(Path source, Path target) {
    return hdfs.statusOrNull(target) == null && hdfs.rename(source, target);
  }

  private void write(Path file, MarkVersion version) {
    try {
      HdfsOutput.writeSmallFile(
          hdfs.fileSystem(root), file, version.encode(), HdfsOutput.Option.SYNC);
    } catch (IOException e) {
      throw HdfsAccess.storageError(
          "store the exactly-once records (such as Kafka offsets) in", file, e);
    }
  }

  /**
   * Records that a query's write was committed, so that its pending marks become the current marks.
   * Does nothing if another coordinator has already recorded that.
   */
  public void confirmCommit(String tableKey, String queryId) {
    MarkVersion version = current(tableKey);
    if (version.claim().filter(claim -> claim.writer().queryId().equals(queryId)).isPresent()) {
      boolean unused = tryAppend(tableKey, version.withClaimResolved(true));
    }
  }

  /** Deletes the marks of a table that was dropped. */
  public void delete(String tableKey) {
    hdfs.delete(new Path(root, tableKey));
  }

  private Path path(String tableKey, String name) {
    return new Path(new Path(root, tableKey), name);
  }

  private List<String> listFileNames(String tableKey) {
    Path directory = new Path(root, tableKey);
    try {
      return Arrays.stream(hdfs.fileSystem(root).listStatus(directory))
          .map(FileStatus::getPath)
          .map(Path::getName)
          .toList();
    } catch (FileNotFoundException e) {
      return List.of();
    } catch (IOException e) {
      throw HdfsAccess.storageError(
          "list the exactly-once records (such as Kafka offsets) in", directory, e);
    }
  }

  private static long highestNumber(List<String> names) {
    return names.stream()
        .map(FILE_NAME::matcher)
        .filter(file -> file.matches() && file.group(2) == null)
        .mapToLong(file -> Long.parseLong(file.group(1)))
        .max()
        .orElse(0);
  }
}
