package io.nyala.storage.commit.log;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads and caches the records that a listing of the commit directory has found. A record is read
 * only once, although its file is renamed with each change of its state. Thread-safe.
 */
final class CommitRecordReader {
  /**
   * The file of a record, as a listing showed it.
   *
   * @param stem the file's name without the suffix of its state
   */
  record RecordFile(String stem, CommitState state, long length, long modificationTime) {
    String name() {
      return stem + state.suffix();
    }

    private ContentKey contentKey() {
      return new ContentKey(stem, state == CommitState.INTENT, length, modificationTime);
    }
  }

  /** Identifies the content of a file. A rename in HDFS keeps the file's modification time. */
  private record ContentKey(String stem, boolean isIntent, long length, long modificationTime) {}

  private final HdfsAccess hdfs;
  private final Path directory;
  private final Map<ContentKey, CommitRecord> cache = new ConcurrentHashMap<>();

  CommitRecordReader(HdfsAccess hdfs, Path directory) {
    this.hdfs = hdfs;
    this.directory = directory;
  }

  /**
   * Reads the commit record in a file that a directory listing has found. Returns null if the write
   * has ended since the listing and its record was removed.
   *
   * <p>A file that was renamed after the listing is read under its new name, and keeps its listed
   * state. Leaving it out would show readers the files of a commit that is only partly applied. An
   * intent record that has disappeared is replaced by the write's current record.
   */
  CommitLog.@Nullable Entry read(RecordFile listed) {
    CommitRecord record = readIfExists(listed);
    if (record != null) {
      return new CommitLog.Entry(record, listed.state());
    }
    boolean isIntent = listed.state() == CommitState.INTENT;
    for (CommitState state : listed.state().laterStates()) {
      FileStatus file = hdfs.statusOrNull(new Path(directory, listed.stem() + state.suffix()));
      if (file != null && (isIntent || file.getLen() == listed.length())) {
        record =
            readIfExists(
                new RecordFile(listed.stem(), state, file.getLen(), file.getModificationTime()));
        if (record != null) {
          return new CommitLog.Entry(record, isIntent ? state : listed.state());
        }
      }
    }
    return null;
  }

  private @Nullable CommitRecord readIfExists(RecordFile file) {
    CommitRecord cached = cache.get(file.contentKey());
    if (cached != null) {
      return cached;
    }
    Path path = new Path(directory, file.name());
    byte[] bytes = new byte[(int) file.length()];
    try (FSDataInputStream in = hdfs.fileSystem(directory).open(path)) {
      in.readFully(0, bytes);
      CommitRecord record = CommitRecord.decode(bytes);
      cache.put(file.contentKey(), record);
      return record;
    } catch (FileNotFoundException e) {
      return null;
    } catch (IOException e) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot read the commit record " + path + ": " + HdfsAccess.firstLineOfMessage(e),
          e);
    }
  }

  /**
   * Removes the cached commit records whose files were deleted. Does nothing until the cache holds
   * about twice as many records as there are files.
   */
  void evictAllExcept(List<RecordFile> existingFiles) {
    if (cache.size() > 2 * existingFiles.size() + 64) {
      cache
          .keySet()
          .retainAll(
              existingFiles.stream().map(RecordFile::contentKey).collect(Collectors.toSet()));
    }
  }
}
