package io.nyala.server.upload;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One piece of the files that a client sends for LOAD DATA LOCAL. The upload protocol extends
 * HiveServer2's Thrift protocol:
 *
 * <ol>
 *   <li>The client calls ExecuteStatement asynchronously, with {@link #ANNOUNCEMENT_KEY} among the
 *       statement's settings.
 *   <li>The client calls UploadData once for each chunk. The field {@code values} holds the bytes.
 *       The field {@code path} holds {@code nyala/<operation id>/<number>/<kind>/<file name>}. If
 *       the status is STILL_EXECUTING, the statement was busy, and the client repeats the call.
 *   <li>After the chunk of kind {@code end}, the client waits for the statement as usual.
 * </ol>
 *
 * <p>The server never asks for a file by name, so it cannot make the client send other files.
 *
 * @param operationId the public part of the statement's operation handle
 * @param number the chunk's sequence number within the statement, starting at 0, so that a repeated
 *     call is recognized
 * @param fileName the name of the file for a chunk of kind FILE; empty for the other kinds
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
public record UploadChunk(UUID operationId, long number, Kind kind, String fileName, byte[] bytes) {
  /**
   * The setting by which a client announces files for a statement. The OpenSession response has
   * this key too, to announce that the server takes files.
   */
  public static final String ANNOUNCEMENT_KEY = "nyala.upload";

  /** The path of a call that only asks whether the server takes files. */
  public static final String PROBE_PATH = "nyala/probe";

  private static final Pattern PATH =
      Pattern.compile(
          "nyala/(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})/(\\d{1,18})/(file|data|end)/(.{0,4096})",
          Pattern.DOTALL);

  /** The role of a chunk in the upload. */
  public enum Kind {
    /** Begins a file, and holds its first bytes. */
    FILE,
    /** Holds further bytes of the current file. */
    DATA,
    /** Signals that all files are complete. */
    END
  }

  /**
   * Reads the fields of an UploadData call.
   *
   * @throws NyalaException NOT_SUPPORTED if the call does not follow the protocol
   */
  public static UploadChunk parse(String path, byte[] bytes) {
    Matcher parts = PATH.matcher(path);
    if (!parts.matches()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Uploading data is not supported by this server, except for LOAD DATA LOCAL with Nyala's"
              + " JDBC driver or Beeline.");
    }
    return new UploadChunk(
        UUID.fromString(parts.group(1)),
        Long.parseLong(parts.group(2)),
        Kind.valueOf(parts.group(3).toUpperCase(Locale.ROOT)),
        parts.group(4),
        bytes);
  }
}
