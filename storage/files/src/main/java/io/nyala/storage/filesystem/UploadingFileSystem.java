package io.nyala.storage.filesystem;

import static org.apache.hadoop.util.functional.FutureIO.awaitFuture;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.MultipartUploader;
import org.apache.hadoop.fs.PartHandle;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.UploadHandle;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;
import org.jspecify.annotations.Nullable;

/**
 * A view of an S3 bucket for the writers of one task. Every file created through this view becomes
 * a {@linkplain PendingUploads pending upload}: a multipart upload that stays invisible until the
 * commit completes it. Thread-safe; each stream is used by one thread at a time.
 */
public final class UploadingFileSystem extends FilterFileSystem {
  /**
   * The size of the first parts of a multipart upload. S3 requires at least 5 MiB for every part
   * but the last.
   */
  private static final int INITIAL_PART_BYTES = 8 << 20;

  /**
   * The part size grows by {@link #INITIAL_PART_BYTES} each time this many parts have been
   * uploaded. The 10,000 parts that S3 allows for a file then hold 430 GiB.
   */
  private static final int PARTS_PER_SIZE_INCREASE = 1_000;

  private final PendingUploads uploads;
  private final UnaryOperator<Path> toBucketPath;
  private final AtomicLong bufferedBytes = new AtomicLong();

  /**
   * Creates a view.
   *
   * @param writerFileSystem the file system through which the writers address their files
   * @param toBucketPath converts a writer's path to a path in the bucket of {@code uploads}
   */
  public UploadingFileSystem(
      FileSystem writerFileSystem, PendingUploads uploads, UnaryOperator<Path> toBucketPath) {
    super(writerFileSystem);
    setConf(writerFileSystem.getConf());
    this.uploads = uploads;
    this.toBucketPath = toBucketPath;
  }

  /**
   * Returns the total heap bytes of the buffers in which the open files collect their next parts.
   */
  public long bufferedBytes() {
    return bufferedBytes.get();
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
    Path staged = toBucketPath.apply(file);
    Path target =
        StagingPaths.defaultFinalPath(staged)
            .orElseThrow(
                () ->
                    new IOException(
                        "Cannot upload " + file + ": it is not in a staging directory"));
    return new FSDataOutputStream(new UploadStream(staged, target), null);
  }

  /** Does nothing: the file system is shared and stays open. */
  @Override
  public void close() {}

  /** Collects the bytes of one part at a time, and uploads the part when it is full. */
  private final class UploadStream extends OutputStream {
    private final Path staged;
    private final Path target;
    private final List<PartHandle> parts = new ArrayList<>();
    private final byte[] singleByte = new byte[1];
    private @Nullable UploadHandle upload;
    private byte[] buffer = new byte[0];
    private int size;
    private boolean closed;

    UploadStream(Path staged, Path target) {
      this.staged = staged;
      this.target = target;
    }

    @Override
    public void write(int value) throws IOException {
      singleByte[0] = (byte) value;
      write(singleByte, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (closed) {
        throw new IOException(
            "Cannot write to "
                + target
                + ": the stream is closed, or the upload of a part has failed");
      }
      for (int done = 0; done < length; ) {
        if (size == currentPartSizeBytes()) {
          uploadPart(false);
        }
        int count = Math.min(length - done, currentPartSizeBytes() - size);
        if (size + count > buffer.length) {
          resizeBuffer(Math.min(currentPartSizeBytes(), Math.max(size + count, 2 * buffer.length)));
        }
        System.arraycopy(bytes, offset + done, buffer, size, count);
        size += count;
        done += count;
      }
    }

    private int currentPartSizeBytes() {
      return INITIAL_PART_BYTES * (1 + parts.size() / PARTS_PER_SIZE_INCREASE);
    }

    private void resizeBuffer(int length) {
      bufferedBytes.addAndGet(length - buffer.length);
      buffer = Arrays.copyOf(buffer, length);
    }

    /**
     * Uploads the buffer as the next part. If the upload fails, the stream is marked as closed,
     * because the file would lack this part.
     */
    private void uploadPart(boolean isLast) throws IOException {
      closed = true;
      try (MultipartUploader uploader = uploads.createUploader(target)) {
        if (upload == null) {
          upload = awaitFuture(uploader.startUpload(target));
          if (!isLast) {
            // Store the upload's handle in a receipt file now, so that the coordinator can abort
            // the upload if this process dies.
            uploads.writeReceipt(staged, new UploadReceipt(upload, List.of()));
          }
        }
        ByteArrayInputStream part = new ByteArrayInputStream(buffer, 0, size);
        parts.add(
            awaitFuture(uploader.putPart(upload, parts.size() + 1, isLast, target, part, size)));
        if (isLast) {
          uploads.writeReceipt(staged, new UploadReceipt(upload, parts));
        }
      }
      size = 0;
      closed = isLast;
    }

    @Override
    public void close() throws IOException {
      try {
        if (!closed) {
          uploadPart(true);
        }
      } finally {
        resizeBuffer(0);
      }
    }
  }
}
