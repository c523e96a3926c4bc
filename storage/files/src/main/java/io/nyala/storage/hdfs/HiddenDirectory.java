package io.nyala.storage.hdfs;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.hadoop.fs.Path;

/**
 * A directory whose removal has failed. It has been renamed to a hidden name and must be removed
 * later.
 *
 * @param user the user to {@linkplain HdfsAccess#asUser impersonate} for the removal; empty for the
 *     server's own user
 * @param purge true to delete the directory permanently, false to move it to the user's trash
 */
public record HiddenDirectory(String user, Path path, boolean purge) {
  private static final int ENCODED_FIELD_COUNT = 3;

  public byte[] encode() {
    return (user + "\n" + purge + "\n" + path).getBytes(StandardCharsets.UTF_8);
  }

  /** Restores an instance from the bytes that {@link #encode} returned. */
  public static HiddenDirectory decode(byte[] bytes) {
    List<String> parts =
        List.of(new String(bytes, StandardCharsets.UTF_8).split("\n", ENCODED_FIELD_COUNT));
    return new HiddenDirectory(
        parts.get(0), new Path(parts.get(2)), Boolean.parseBoolean(parts.get(1)));
  }
}
