package io.nyala.storage.commit.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.process.SteadyClock;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.partition.PartitionNames;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Stores notes: small files in {@code outcomes/} below the commit directory. A note records a fact
 * about a statement on which all coordinators must agree, for example that a write was rolled back.
 * The first process that writes a note decides its content. Notes are written only after failures,
 * and are kept for two days. Thread-safe; blocks on the NameNode.
 */
public final class OutcomeNotes {
  private static final long RETENTION_MILLIS = TimeUnit.DAYS.toMillis(2);
  private static final String ROLLED_BACK_SUFFIX = ".rolled-back";

  /**
   * The clock for purging. It ignores jumps of the system clock, so that notes are not purged too
   * early.
   */
  private final Clock purgeClock = SteadyClock.create();

  private final HdfsAccess hdfs;
  private final Path directory;

  OutcomeNotes(HdfsAccess hdfs, Path commitDirectory) {
    this.hdfs = hdfs;
    this.directory = new Path(commitDirectory, "outcomes");
  }

  /**
   * Records that a write was rolled back. The mere absence of a commit record would not prove that,
   * because the records of finished writes are purged.
   */
  public void recordRollback(String queryId) {
    write(path(queryId + ROLLED_BACK_SUFFIX), "");
  }

  public boolean isRolledBack(String queryId) {
    return hdfs.statusOrNull(path(queryId + ROLLED_BACK_SUFFIX)) != null;
  }

  /**
   * Stores the proposed content in a new note, unless the note exists. Returns the stored content,
   * which may come from another process.
   */
  public String storeIfAbsent(String name, String proposal) {
    Path note = path(name);
    if (hdfs.statusOrNull(note) == null) {
      Path temporary = path("_" + UUID.randomUUID());
      write(temporary, proposal);
      if (hdfs.rename(temporary, note)) {
        return proposal;
      }
      hdfs.delete(temporary);
    }
    try (InputStream in = hdfs.open(note.toString())) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", note, e);
    }
  }

  private void write(Path file, String content) {
    try {
      HdfsOutput.writeSmallFile(
          hdfs.fileSystem(file), file, content.getBytes(UTF_8), HdfsOutput.Option.OVERWRITE);
    } catch (IOException e) {
      throw HdfsAccess.storageError("write", file, e);
    }
  }

  private Path path(String name) {
    return new Path(directory, PartitionNames.escape(name));
  }

  /** Deletes the notes that are older than two days. */
  public void purgeOldNotes() {
    long oldest = purgeClock.millis() - RETENTION_MILLIS;
    try {
      for (FileStatus note : hdfs.fileSystem(directory).listStatus(directory)) {
        if (note.getModificationTime() < oldest) {
          hdfs.delete(note.getPath());
        }
      }
    } catch (FileNotFoundException e) {
      // No note has been written yet.
    } catch (IOException e) {
      throw HdfsAccess.storageError("list", directory, e);
    }
  }
}
