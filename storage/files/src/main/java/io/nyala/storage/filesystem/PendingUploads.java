package io.nyala.storage.filesystem;

import static org.apache.hadoop.util.functional.FutureIO.awaitFuture;

import io.nyala.spi.error.DistinctExceptionOutputStream;
import java.io.DataOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.MultipartUploader;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stages files in S3 so that a commit does not have to copy them. A task uploads the parts of a
 * file to the file's {@linkplain StagingPaths#defaultFinalPath final path}, but does not complete
 * the multipart upload. The file is invisible until the upload is completed. In the staging
 * directory, the task leaves only a small {@linkplain UploadReceipt receipt}, a file with the
 * handles that are needed to complete or abort the upload.
 *
 * <p>In HDFS, a commit renames a staged file and a rollback deletes it. In S3, a commit completes
 * the upload and a rollback aborts it. Commit and crash recovery can therefore follow the same
 * steps in S3 as in HDFS. Thread-safe; all methods block.
 */
public final class PendingUploads {
  private static final Logger LOG = LoggerFactory.getLogger(PendingUploads.class);
  private static final String RECEIPT_SUFFIX = ".nyala-upload";

  private final FileSystem bucketFileSystem;

  /**
   * Creates an instance for one bucket.
   *
   * @param bucketFileSystem a file system that has a {@link MultipartUploader}
   */
  public PendingUploads(FileSystem bucketFileSystem) {
    this.bucketFileSystem = bucketFileSystem;
  }

  /**
   * Completes the upload of a staged file, so that the file appears at its final path. The call may
   * be repeated with the same result until {@link #deleteReceipt} is called.
   *
   * @return the final path of the file; empty if there is no such upload, if not all parts have
   *     been uploaded, or if the upload was aborted
   */
  public Optional<Path> complete(Path stagedFile) throws IOException {
    Optional<Path> target = StagingPaths.defaultFinalPath(stagedFile);
    Optional<UploadReceipt> receipt = target.isEmpty() ? Optional.empty() : readReceipt(stagedFile);
    if (receipt.isEmpty() || receipt.get().parts().isEmpty()) {
      return Optional.empty();
    }
    try (MultipartUploader uploader = createUploader(target.get())) {
      awaitFuture(
          uploader.complete(receipt.get().upload(), target.get(), receipt.get().partsByNumber()));
      return target;
    } catch (FileNotFoundException e) {
      // S3 forgets an upload once it is completed or aborted. The target exists if the upload was
      // completed.
      return bucketFileSystem.exists(target.get()) ? target : Optional.empty();
    }
  }

  public void deleteReceipt(Path stagedFile) throws IOException {
    bucketFileSystem.delete(stagedFile.suffix(RECEIPT_SUFFIX), false);
  }

  /** Aborts the uploads of all files that are staged below a directory. Idempotent. */
  public void abortUploadsBelow(Path directory) throws IOException {
    try {
      for (RemoteIterator<LocatedFileStatus> files = bucketFileSystem.listFiles(directory, true);
          files.hasNext(); ) {
        String path = files.next().getPath().toString();
        if (path.endsWith(RECEIPT_SUFFIX)) {
          abort(new Path(path.substring(0, path.length() - RECEIPT_SUFFIX.length())));
        }
      }
    } catch (FileNotFoundException e) {
      LOG.debug("No files are staged in {}", directory);
    }
  }

  private void abort(Path stagedFile) throws IOException {
    Optional<Path> target = StagingPaths.defaultFinalPath(stagedFile);
    Optional<UploadReceipt> receipt = readReceipt(stagedFile);
    if (target.isEmpty() || receipt.isEmpty()) {
      return;
    }
    try (MultipartUploader uploader = createUploader(target.get())) {
      awaitFuture(uploader.abort(receipt.get().upload(), target.get()));
    } catch (FileNotFoundException e) {
      LOG.debug("The upload of {} has already been completed or aborted", stagedFile);
    }
  }

  MultipartUploader createUploader(Path target) throws IOException {
    return bucketFileSystem.createMultipartUploader(target).build();
  }

  void writeReceipt(Path stagedFile, UploadReceipt receipt) throws IOException {
    try (DataOutputStream out =
        new DataOutputStream(
            new DistinctExceptionOutputStream(
                bucketFileSystem.create(stagedFile.suffix(RECEIPT_SUFFIX), true)))) {
      receipt.write(out);
    }
  }

  private Optional<UploadReceipt> readReceipt(Path stagedFile) throws IOException {
    try (FSDataInputStream in = bucketFileSystem.open(stagedFile.suffix(RECEIPT_SUFFIX))) {
      return Optional.of(UploadReceipt.read(in));
    } catch (FileNotFoundException e) {
      return Optional.empty();
    }
  }
}
