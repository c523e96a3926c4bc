package io.nyala.storage.delta;

import io.delta.kernel.exceptions.TableNotFoundException;
import io.delta.kernel.exceptions.UnsupportedProtocolVersionException;
import io.delta.kernel.exceptions.UnsupportedTableFeatureException;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.error.RedactedFailure;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.Locations;
import java.io.FileNotFoundException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a Delta Lake table, as one HDFS user sees it. A log can name any path, so every
 * path from a log must pass {@link #resolve} or {@link #requireInside}. Otherwise a user who can
 * write one log could read every file that the server can read.
 *
 * <p>Errors have neither paths nor the kernel's messages, because these can contain values that a
 * policy hides.
 *
 * @param root the table's location in normal form, with a slash at the end
 */
record DeltaDirectory(TableName table, String root, HdfsAccess hdfs, Locations locations) {
  private static final Logger LOG = LoggerFactory.getLogger(DeltaDirectory.class);

  private static final Pattern UNESCAPED =
      Pattern.compile("[ \"#<>?\\[\\]^`{|}]|%(?!\\p{XDigit}{2})");

  /**
   * Parses a path of the log. The library delta-rs leaves the names of partition columns unescaped.
   */
  static URI toUri(String recordedPath) {
    return URI.create(
        UNESCAPED
            .matcher(recordedPath)
            .replaceAll(
                match ->
                    "%"
                        + HexFormat.of()
                            .withUpperCase()
                            .formatHex(match.group().getBytes(StandardCharsets.US_ASCII))));
  }

  String logDirectory() {
    return root + "_delta_log/";
  }

  Path commitFile(long version) {
    return new Path(logDirectory() + String.format(Locale.ROOT, "%020d.json", version));
  }

  /**
   * Returns the normal form of a data file's path, which the log gives as a relative or absolute
   * URI.
   */
  String resolve(String recordedPath) {
    URI uri = toUri(recordedPath);
    return requireInside(
        uri.isAbsolute() || recordedPath.startsWith("/")
            ? new Path(new Path(root), new Path(uri)).toString()
            : root + uri.getPath());
  }

  /**
   * Returns the normal form of a path. Callers must open only the returned path.
   *
   * @throws NyalaException NOT_SUPPORTED if the path is outside of the directory
   */
  String requireInside(String path) {
    try {
      String normalized = locations.normalizeStoredLocation(path);
      if (normalized.startsWith(root)) {
        return normalized;
      }
    } catch (NyalaException e) {
      LOG.debug("A path in the log of {} is invalid", table, e);
    }
    LOG.warn(
        "Refused a file outside of the Delta Lake table {}: {}",
        table,
        path.replaceAll("\\p{Cntrl}", "?"));
    throw unsupported(
        "its log names a file outside of the table's location, as that of a shallow clone does. Copy the table with its files. The server's log has the path");
  }

  NyalaException unsupported(String reason) {
    return error(ErrorCode.NOT_SUPPORTED, reason);
  }

  NyalaException error(ErrorCode code, String reason) {
    return new NyalaException(code, "The Delta Lake table " + table + " cannot be read: " + reason);
  }

  /**
   * Runs code that reads the log or interprets its contents, and turns each failure into an error
   * for the client.
   */
  <T> T read(Callable<T> action) {
    try {
      return action.call();
    } catch (Exception | StackOverflowError | AssertionError e) {
      CancellationToken.checkThreadInterrupt();
      throw explain(e);
    }
  }

  private NyalaException explain(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NyalaException known) {
        return known;
      }
      if (cause instanceof UnsupportedTableFeatureException features) {
        return unsupportedFeatures(features.getUnsupportedFeatures());
      }
      if (cause instanceof UnsupportedProtocolVersionException protocol) {
        return unsupported(
            "it needs version "
                + protocol.getVersion()
                + " of the reader protocol. Read it with Spark");
      }
      if (cause instanceof TableNotFoundException) {
        return unsupported(
            "its location has no directory _delta_log with commits. Check the location");
      }
    }
    LOG.warn("Cannot read the log of the Delta Lake table {}", table, RedactedFailure.of(failure));
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof FileNotFoundException) {
        return error(
            ErrorCode.STALE_SNAPSHOT,
            "a file of its log is missing. If the log has just been cleaned, try again");
      }
      if (cause instanceof LogFiles.StorageFailure) {
        return error(
            ErrorCode.STORAGE_ERROR,
            "the file system failed to deliver its log. The server's log has the reason");
      }
    }
    return error(
        ErrorCode.CORRUPT_FILE,
        "its log is damaged or incomplete. The server's log has the reason");
  }

  NyalaException unsupportedFeatures(Collection<String> features) {
    return unsupported(
        "it uses the table feature "
            + String.join(", ", new TreeSet<>(features))
            + ", which Nyala does not support. Read it with Spark, or drop the feature there");
  }
}
