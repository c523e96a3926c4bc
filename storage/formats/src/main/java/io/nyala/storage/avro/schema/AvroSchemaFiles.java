package io.nyala.storage.avro.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.Locations;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Reads the files that {@code avro.schema.url} names. Only paths that a statement may name are
 * opened: no HTTP, no local disk, no directory of the server. Errors show nothing of a file's
 * content, because a table that another engine created can name any file. Thread-safe.
 */
public final class AvroSchemaFiles {
  private static final int MAX_MEBIBYTES = 4;

  private final HdfsAccess hdfs;
  private final Locations locations;

  public AvroSchemaFiles(HdfsAccess hdfs, Locations locations) {
    this.hdfs = hdfs;
    this.locations = locations;
  }

  /**
   * Returns the text of a schema that defines columns; empty if the file does not exist. Blocks.
   *
   * @param hdfsUser the user who opens the file; empty for the server's account
   * @throws NyalaException DDL_FAILED if the URL or the file cannot be used
   */
  public Optional<String> read(String url, String hdfsUser) {
    Path path = new Path(locations.normalize(url));
    HdfsAccess files = hdfs.asUser(hdfsUser);
    FileStatus status = files.statusOrNull(path);
    if (status == null) {
      return Optional.empty();
    }
    if (!status.isFile() || status.getLen() > MAX_MEBIBYTES << 20) {
      throw unusableError(url, "is not a file of at most " + MAX_MEBIBYTES + " MiB");
    }
    String text;
    try (InputStream in = files.fileSystem(path).open(path)) {
      text = new String(in.readNBytes(MAX_MEBIBYTES << 20), UTF_8);
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", path, e);
    }
    try {
      String schema = text.startsWith("\uFEFF") ? text.substring(1) : text;
      var unused = AvroTableSchema.columns(schema);
      return Optional.of(schema);
    } catch (RuntimeException e) {
      throw unusableError(url, "does not hold a valid Avro schema of a record without recursion");
    }
  }

  /** Returns the error for a statement that needs a schema whose file is missing. */
  public static NyalaException missingFileError(String url) {
    return unusableError(url, "does not exist");
  }

  private static NyalaException unusableError(String url, String problem) {
    return new NyalaException(
        ErrorCode.DDL_FAILED,
        "The file '%s' of %s %s. Store the schema there, or set %s to its text"
            .formatted(
                url, AvroTableSchema.SCHEMA_URL_KEY, problem, AvroTableSchema.SCHEMA_LITERAL_KEY));
  }
}
