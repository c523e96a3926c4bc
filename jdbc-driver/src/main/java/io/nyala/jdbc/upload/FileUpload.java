package io.nyala.jdbc.upload;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Sends the files of one LOAD DATA LOCAL in chunks, while the statement runs. The server's class
 * {@code UploadChunk} describes the protocol. An instance is used for one upload and is not
 * thread-safe.
 */
public final class FileUpload {
  /**
   * The setting with which the client announces that it will upload files for a statement. A server
   * that accepts uploads also returns this key when a session is opened.
   */
  public static final String ANNOUNCEMENT_KEY = "nyala.upload";

  /**
   * The driver sends this path in the Thrift call UploadData to ask whether the server accepts
   * uploads. Such a call transfers no file.
   */
  public static final String PROBE_PATH = "nyala/probe";

  private static final int CHUNK_BYTES = 1 << 20;

  /** A chunk is sent after this time even if it is not full, which happens with a slow stream. */
  private static final long MAX_CHUNK_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Sends chunks to the server with the Thrift call UploadData. */
  @FunctionalInterface
  public interface ChunkCall {
    /**
     * Sends one chunk.
     *
     * @return false if the server could not accept the chunk yet, so that the chunk must be sent
     *     again
     * @throws SQLException the statement's error, if the statement has failed or was cancelled
     */
    boolean send(String path, ByteBuffer bytes) throws SQLException;
  }

  private final AllowedFiles allowedFiles;
  private final List<Path> files;

  /** The content that the application supplied instead of files; null if files are uploaded. */
  private final InputStream content;

  private final String contentFileName;
  private final long totalBytes;

  private FileUpload(
      AllowedFiles allowedFiles,
      List<Path> files,
      InputStream content,
      String name,
      long totalBytes) {
    this.allowedFiles = allowedFiles;
    this.files = files;
    this.content = content;
    this.contentFileName = name;
    this.totalBytes = totalBytes;
  }

  /** Creates an upload of the local files that match the path in a LOAD DATA LOCAL statement. */
  public static FileUpload ofPath(String path, AllowedFiles allowedFiles) throws SQLException {
    List<Path> files = allowedFiles.findFiles(path);
    long bytes = files.stream().mapToLong(file -> file.toFile().length()).sum();
    return new FileUpload(allowedFiles, files, null, null, bytes);
  }

  /**
   * Creates an upload that sends a stream as one file. The file is named after the last component
   * of {@code path}.
   */
  public static FileUpload ofContent(String path, InputStream content) {
    return new FileUpload(null, List.of(), content, path.substring(path.lastIndexOf('/') + 1), -1);
  }

  /** Returns the size of all files; -1 for a stream. */
  public long totalBytes() {
    return totalBytes;
  }

  /**
   * Sends all files. If this method throws, the caller must close the operation, so that the server
   * removes the bytes that it has received.
   *
   * @param operationId the 16-byte GUID in the statement's Thrift operation handle
   * @param progress receives the number of bytes sent so far
   */
  public void send(byte[] operationId, ChunkCall call, LongConsumer progress) throws SQLException {
    ByteBuffer id = ByteBuffer.wrap(operationId);
    ChunkSender chunks = new ChunkSender(new UUID(id.getLong(), id.getLong()), call, progress);
    String name = contentFileName;
    try {
      if (content != null) {
        chunks.sendFile(name, content);
      }
      for (Path file : files) {
        name = file.toString();
        try (InputStream in =
            Files.newInputStream(allowedFiles.resolveLinks(file), LinkOption.NOFOLLOW_LINKS)) {
          chunks.sendFile(file.getFileName().toString(), in);
        }
      }
    } catch (IOException e) {
      throw new SQLException("Cannot read " + name + ", so nothing was loaded: " + e, "58030", e);
    }
    chunks.send("end/", 0);
  }

  /** Numbers and sends the chunks of one operation. */
  private static final class ChunkSender {
    private final UUID operationId;
    private final ChunkCall call;
    private final LongConsumer progress;
    private final byte[] buffer = new byte[CHUNK_BYTES];
    private long nextChunkNumber;
    private long sentBytes;

    ChunkSender(UUID operationId, ChunkCall call, LongConsumer progress) {
      this.operationId = operationId;
      this.call = call;
      this.progress = progress;
    }

    /**
     * Sends one file. Its first chunk is empty, so that the client sends no content before the
     * server has authorized the statement.
     */
    void sendFile(String name, InputStream in) throws IOException, SQLException {
      send("file/" + name, 0);
      int read = 0;
      while (read >= 0) {
        int length = 0;
        long start = System.nanoTime();
        while (read >= 0
            && length < buffer.length
            && System.nanoTime() - start < MAX_CHUNK_DELAY_NANOS) {
          read = in.read(buffer, length, buffer.length - length);
          length += Math.max(0, read);
        }
        if (length > 0) {
          send("data/", length);
          sentBytes += length;
          progress.accept(sentBytes);
        }
      }
    }

    void send(String kindAndName, int length) throws SQLException {
      String path = "nyala/" + operationId + "/" + nextChunkNumber++ + "/" + kindAndName;
      do {
        if (Thread.currentThread().isInterrupted()) {
          throw new SQLException(
              "The thread was interrupted, so the statement was cancelled", "HY008");
        }
      } while (!call.send(path, ByteBuffer.wrap(buffer, 0, length)));
    }
  }
}
