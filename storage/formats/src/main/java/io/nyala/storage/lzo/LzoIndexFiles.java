package io.nyala.storage.lzo;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;

/**
 * Recognizes and reads the index that Hadoop's LZO indexer stores beside a file. An index lists the
 * offset of each compressed block as a big-endian long. It holds no rows.
 */
public final class LzoIndexFiles {
  /** What the name of an index adds to the name of its file. */
  public static final String SUFFIX = ".index";

  private LzoIndexFiles() {}

  /** Returns whether a name or path is that of an index, which may still be incomplete. */
  public static boolean isIndex(String name) {
    return name.endsWith(".lzo" + SUFFIX) || name.endsWith(".lzo" + SUFFIX + ".tmp");
  }

  /** Returns the last block offset below {@code position} that the index lists; 0 if none. */
  public static long lastBlockBefore(FileSystem fileSystem, Path file, long position)
      throws IOException {
    long found = 0;
    try (DataInputStream index =
        new DataInputStream(new BufferedInputStream(fileSystem.open(file.suffix(SUFFIX))))) {
      for (long next = index.readLong(); next > found && next < position; next = index.readLong()) {
        found = next;
      }
    } catch (EOFException | FileNotFoundException | AccessControlException e) {
      // The reader finds the remaining blocks by their headers.
    }
    return found;
  }
}
