package io.nyala.storage.commit;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HiddenDirectory;
import java.io.IOException;
import java.io.InputStream;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes directories of dropped tables and partitions that could not be removed at once, for
 * example because HDFS did not answer in time. Such a directory has been renamed to a hidden name.
 * For each one, a small file (a "note") is stored in the directory of the {@link CommitLog}. The
 * note is deleted when the directory is removed, or when HDFS has denied the removal for so long
 * that {@link HdfsDenialTracker} considers the denial permanent. Thread-safe; blocks on the
 * NameNode.
 */
public record DeferredDeletions(HdfsAccess hdfs, CommitLog commitLog, HdfsDenialTracker refusals) {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredDeletions.class);
  private static final String NOTE_FILE_SUFFIX = ".dropped";

  /** Writes a note about a directory that must be removed later. */
  public void defer(HiddenDirectory directory) {
    Path noteFile = new Path(commitLog.directory(), directory.path().getName() + NOTE_FILE_SUFFIX);
    try {
      commitLog.writeNote(noteFile, directory.encode());
      LOG.info("The hidden directory {} will be deleted later", directory.path());
    } catch (NyalaException e) {
      LOG.warn("Cannot delete {}; delete it manually: {}", directory.path(), e.getMessage());
    }
  }

  /**
   * Retries the removal of each recorded directory. The coordinator calls this method periodically.
   */
  public void retryDeletions() {
    for (Path noteFile : commitLog.listNotes(NOTE_FILE_SUFFIX)) {
      try (InputStream in = hdfs.open(noteFile.toString())) {
        removeDirectoryAndNote(noteFile, HiddenDirectory.decode(in.readAllBytes()));
      } catch (IOException | NyalaException e) {
        LOG.warn(
            "Cannot delete a dropped directory yet; the deletion will be retried (it is recorded"
                + " in the file {}): {}",
            noteFile,
            HdfsAccess.firstLineOfMessage(e));
      }
    }
  }

  private void removeDirectoryAndNote(Path noteFile, HiddenDirectory directory) {
    try {
      hdfs.asUser(directory.user()).removeHiddenDirectory(directory);
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.ACCESS_DENIED
          || !refusals.recordAndCheckPermanent(noteFile.getName())) {
        throw e;
      }
      LOG.warn("Cannot delete {}; delete it manually: {}", directory.path(), e.getMessage());
    }
    refusals.forget(noteFile.getName());
    hdfs.delete(noteFile);
  }
}
