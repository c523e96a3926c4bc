package io.nyala.storage.load;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.UploadConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.load.SourceFiles.SourceFile;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private staging directory that receives the files of one client's upload, one file after the
 * other. Closing removes the directory. Used by one thread at a time; blocks on HDFS.
 */
public final class UploadDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UploadDirectory.class);
  private static final int MAX_NAME_LENGTH = 100;

  private final HdfsAccess hdfs;
  private final String location;
  private final long maxBytes;
  private final int maxFiles;

  /** Deletes the directory and releases its upload slot; runs on close. */
  private final Runnable removeDirectoryAction;

  private final List<SourceFile> files = new ArrayList<>();
  private @Nullable OutputStream openFile;
  private Path openFilePath;
  private long openFileBytes;
  private long totalBytes;
  private boolean closed;

  UploadDirectory(
      HdfsAccess hdfs,
      String location,
      long maxBytes,
      int maxFiles,
      Runnable removeDirectoryAction) {
    this.hdfs = hdfs;
    this.location = location;
    this.maxBytes = maxBytes;
    this.maxFiles = maxFiles;
    this.removeDirectoryAction = removeDirectoryAction;
    this.openFilePath = new Path(location);
  }

  public String location() {
    return location;
  }

  /** Returns the files that are complete, in the order of their arrival. */
  public List<SourceFile> files() {
    return List.copyOf(files);
  }

  /**
   * Ends the current file and begins the next one.
   *
   * @param clientName the file's name on the client; may be any text. The name of the stored file
   *     ends with the client's name, in which special characters are replaced. The client's name is
   *     kept because its extension identifies the compression, and because error messages show the
   *     name
   * @throws NyalaException STATEMENT_TOO_LARGE if there are too many files
   */
  public void beginFile(String clientName) {
    endFile();
    if (files.size() >= maxFiles) {
      throw limitExceededError(maxFiles + " files", UploadConfig.MAX_FILES.name());
    }
    String name = clientName.substring(Math.max(0, clientName.length() - MAX_NAME_LENGTH));
    openFilePath = new Path(location, files.size() + "-" + name.replaceAll("[^A-Za-z0-9_.-]", "_"));
    openFileBytes = 0;
    try {
      openFile = hdfs.fileSystem(openFilePath).create(openFilePath, false);
    } catch (IOException e) {
      throw HdfsAccess.storageError("create", openFilePath, e);
    }
  }

  /**
   * Appends bytes to the current file.
   *
   * @throws NyalaException STATEMENT_TOO_LARGE if the files become too large
   */
  public void write(byte[] bytes, int offset, int length) {
    if (openFile == null) {
      throw new NyalaException(
          ErrorCode.PROTOCOL_ERROR, "The client sent bytes before it started the upload of a file");
    }
    if (length > maxBytes - totalBytes) {
      throw limitExceededError(maxBytes + " bytes", UploadConfig.MAX_BYTES.name());
    }
    try {
      openFile.write(bytes, offset, length);
    } catch (IOException e) {
      throw HdfsAccess.storageError("write", openFilePath, e);
    }
    openFileBytes += length;
    totalBytes += length;
  }

  /** Returns a stream that appends to the current file. Closing the stream has no effect. */
  public OutputStream asStream() {
    return new OutputStream() {
      @Override
      public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) {
        UploadDirectory.this.write(bytes, offset, length);
      }
    };
  }

  /** Completes the current file, if there is one. */
  public void endFile() {
    OutputStream file = openFile;
    if (file == null) {
      return;
    }
    openFile = null;
    try {
      file.close();
    } catch (IOException e) {
      throw HdfsAccess.storageError("write", openFilePath, e);
    }
    files.add(new SourceFile(openFilePath.toString(), openFilePath.getName(), openFileBytes));
  }

  private static NyalaException limitExceededError(String limit, String key) {
    return new NyalaException(
        ErrorCode.STATEMENT_TOO_LARGE,
        "The upload exceeds the limit of %s (%s). Load the data with several statements"
            .formatted(limit, key));
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      endFile();
    } catch (NyalaException e) {
      LOG.debug("Cannot close {} before its removal", openFilePath, e);
    } finally {
      removeDirectoryAction.run();
    }
  }
}
