package io.nyala.security.audit;

import io.nyala.spi.error.DistinctExceptionOutputStream;
import io.nyala.spi.session.Backoff;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies line-oriented files from the local disk to HDFS while the files grow. A copy is always a
 * prefix of its source file, byte for byte. Copying can therefore resume at the byte offset where
 * the copy ends, even after the process or the machine was killed during a write. This class is
 * thread-safe. A call that copies lines blocks until HDFS has answered.
 */
final class AppendOnlyFileCopier {
  private static final Logger LOG = LoggerFactory.getLogger(AppendOnlyFileCopier.class);
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int LEASE_RECOVERY_ATTEMPTS = 50;
  private static final long LEASE_RECOVERY_PAUSE_MILLIS = 100;
  private static final FsPermission DIRECTORY_PERMISSION = new FsPermission((short) 0700);
  private static final FsPermission FILE_PERMISSION = new FsPermission((short) 0600);

  private final Configuration hadoopConfiguration;
  private final java.nio.file.Path sourceDirectory;
  private final Path targetDirectory;
  private final Function<String, Optional<String>> targetPathForSourceName;

  /** How far each source file has been copied, by file name. */
  private final Map<String, Progress> progressByFile = new ConcurrentHashMap<>();

  /**
   * Records how far a source file was copied.
   *
   * @param sourceSize size of the source file in bytes when the copying began
   * @param copyLength length of the copy in bytes; -1 if there is no copy
   */
  private record Progress(long sourceSize, long copyLength) {}

  /**
   * @param sourceDirectory directory whose files are copied; files may only be appended to
   * @param targetDirectory directory in HDFS that receives the copies; only the user of this
   *     process has access to the directory
   * @param targetPathForSourceName returns the path of the copy for the name of a source file,
   *     relative to {@code targetDirectory}. An empty result means that the file is not copied. No
   *     other process may write to the returned path.
   */
  AppendOnlyFileCopier(
      Configuration hadoopConfiguration,
      java.nio.file.Path sourceDirectory,
      Path targetDirectory,
      Function<String, Optional<String>> targetPathForSourceName) {
    this.hadoopConfiguration = hadoopConfiguration;
    this.sourceDirectory = sourceDirectory;
    this.targetDirectory = targetDirectory;
    this.targetPathForSourceName = targetPathForSourceName;
  }

  /**
   * Copies all complete lines that were not copied yet.
   *
   * @throws IOException if HDFS does not accept the lines; the next call continues with the same
   *     lines
   */
  synchronized void copyNewLines() throws IOException {
    for (java.nio.file.Path file : listSourceFiles()) {
      Optional<String> copyPath = targetPathForSourceName.apply(fileName(file));
      if (copyPath.isEmpty()) {
        continue;
      }
      try {
        copyNewLines(file, new Path(targetDirectory, copyPath.get()));
      } catch (NoSuchFileException e) {
        progressByFile.remove(fileName(file)); // The file was deleted in the meantime.
      } catch (IOException e) {
        // Forgets the cached length, so that the next attempt gets the length of the copy from
        // HDFS.
        progressByFile.remove(fileName(file));
        throw e;
      }
    }
  }

  private List<java.nio.file.Path> listSourceFiles() {
    if (!Files.isDirectory(sourceDirectory)) {
      return List.of();
    }
    try (Stream<java.nio.file.Path> files = Files.list(sourceDirectory)) {
      return files.sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String fileName(java.nio.file.Path file) {
    return file.getFileName().toString();
  }

  /**
   * Returns whether all complete lines of a file were copied. Call this method only for files that
   * have stopped growing. A killed process can leave a partial last line. Such a line is never
   * copied, and does not affect the result.
   */
  boolean isFullyCopied(java.nio.file.Path file) {
    Progress progress = progressByFile.get(fileName(file));
    try {
      return progress != null && Files.size(file) == progress.sourceSize();
    } catch (IOException e) {
      return false;
    }
  }

  private void copyNewLines(java.nio.file.Path file, Path copy) throws IOException {
    long size = Files.size(file);
    Progress progress = progressByFile.get(fileName(file));
    long copyLength =
        progress == null
            ? recoverLeaseAndGetLength(copy.getFileSystem(hadoopConfiguration), copy)
            : progress.copyLength();
    if (size > copyLength) {
      copyLength = append(file, copy, copyLength);
    }
    progressByFile.put(fileName(file), new Progress(size, copyLength));
  }

  /**
   * Returns the length of a copy that a previous process or attempt wrote; -1 if there is no copy.
   * If the previous writer left the copy open, HDFS does not report its final length. This method
   * therefore first recovers the writer's lease and waits until the NameNode has closed the file.
   */
  static long recoverLeaseAndGetLength(FileSystem fileSystem, Path copy) throws IOException {
    FileStatus status;
    try {
      status = fileSystem.getFileStatus(copy);
    } catch (FileNotFoundException e) {
      return -1;
    }
    if (fileSystem instanceof DistributedFileSystem distributed) {
      for (int attempt = 0; !distributed.isFileClosed(copy); attempt++) {
        if (attempt == LEASE_RECOVERY_ATTEMPTS) {
          throw new IOException(
              "Cannot append to " + copy + ": the NameNode has not closed the file yet");
        }
        distributed.recoverLease(copy);
        pauseForLeaseRecovery();
      }
      status = distributed.getFileStatus(copy);
    }
    return status.getLen();
  }

  private static void pauseForLeaseRecovery() throws IOException {
    if (!Backoff.tryPause(LEASE_RECOVERY_PAUSE_MILLIS)) {
      throw new IOException("Interrupted while waiting for the NameNode to close a file");
    }
  }

  /**
   * Appends complete lines of the source file to the copy, beginning at the byte offset {@code
   * startOffset}. Returns the new length of the copy. An offset of -1 means that the copy does not
   * exist yet.
   */
  private long append(java.nio.file.Path file, Path copy, long startOffset) throws IOException {
    long copyLength = Math.max(0, startOffset);
    try (FileChannel in = FileChannel.open(file)) {
      byte[] lines = readWholeLines(in, copyLength);
      if (lines.length == 0) {
        return startOffset;
      }
      FileSystem fileSystem = copy.getFileSystem(hadoopConfiguration);
      try (OutputStream out =
          new DistinctExceptionOutputStream(openCopy(fileSystem, copy, startOffset < 0))) {
        while (lines.length > 0) {
          out.write(lines);
          copyLength += lines.length;
          lines = readWholeLines(in, copyLength);
        }
      }
    }
    LOG.debug("Appended lines to the copy {}, which now has {} bytes", copy, copyLength);
    return copyLength;
  }

  /** Opens a file for appending, or creates a file that only its owner may read. */
  static FSDataOutputStream openCopy(FileSystem fileSystem, Path copy, boolean isNew)
      throws IOException {
    if (!isNew) {
      return fileSystem.append(copy);
    }
    fileSystem.mkdirs(copy.getParent(), DIRECTORY_PERMISSION);
    return fileSystem.create(
        copy,
        FILE_PERMISSION,
        // HDFS can neither flush nor append to an erasure-coded file.
        EnumSet.of(CreateFlag.CREATE, CreateFlag.SHOULD_REPLICATE),
        BUFFER_BYTES,
        fileSystem.getDefaultReplication(copy),
        fileSystem.getDefaultBlockSize(copy),
        null);
  }

  /**
   * Reads as many complete lines as fit into the buffer, beginning at the byte offset {@code
   * startOffset}. The buffer is enlarged if not even one line fits.
   */
  private static byte[] readWholeLines(FileChannel in, long startOffset) throws IOException {
    for (int size = BUFFER_BYTES; ; size *= 2) {
      ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(size, in.size() - startOffset));
      while (buffer.hasRemaining() && in.read(buffer, startOffset + buffer.position()) >= 0) {
        // Reads until the buffer is full or the file ends.
      }
      int end = buffer.position();
      while (end > 0 && buffer.get(end - 1) != '\n') {
        end--;
      }
      if (end > 0 || buffer.capacity() < size) {
        byte[] lines = new byte[end];
        buffer.get(0, lines);
        return lines;
      }
    }
  }
}
