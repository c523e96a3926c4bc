package io.nyala.storage.hdfs;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Computes SHA-256 digests of whole files. A digest is cached as long as the file's length and
 * modification time stay the same. Thread-safe; blocks on HDFS.
 */
public final class FileDigests {
  private static final int MAX_CACHED_DIGESTS = 10_000;
  private static final int BUFFER_BYTES = 1 << 16;

  private final HdfsAccess hdfs;
  private final Map<DigestKey, String> digests = new ConcurrentHashMap<>();

  private record DigestKey(String uri, long length, long modificationTime) {}

  public FileDigests(HdfsAccess hdfs) {
    this.hdfs = hdfs;
  }

  /**
   * Returns the digest as 64 hexadecimal digits.
   *
   * @throws NyalaException STORAGE_ERROR if the file does not exist or cannot be read
   */
  public String digest(String uri) {
    Path path = new Path(uri);
    FileStatus status = hdfs.statusOrNull(path);
    if (status == null || !status.isFile()) {
      throw new NyalaException(ErrorCode.STORAGE_ERROR, "File " + uri + " does not exist");
    }
    DigestKey version = new DigestKey(uri, status.getLen(), status.getModificationTime());
    String digest = digests.get(version);
    if (digest == null) {
      digest = compute(path);
      if (digests.size() >= MAX_CACHED_DIGESTS) {
        digests.clear();
      }
      digests.put(version, digest);
    }
    return digest;
  }

  private String compute(Path path) {
    try (InputStream in = hdfs.open(path.toString())) {
      MessageDigest digest = Sha256.newDigest();
      byte[] buffer = new byte[BUFFER_BYTES];
      int read = in.read(buffer);
      while (read >= 0) {
        digest.update(buffer, 0, read);
        read = in.read(buffer);
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", path, e);
    }
  }
}
