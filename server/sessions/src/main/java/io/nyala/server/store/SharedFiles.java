package io.nyala.server.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * Gives access to a directory that all coordinators share, so that one coordinator can continue the
 * query results of another. File names are paths relative to that directory. Methods block.
 * Thread-safe.
 */
public interface SharedFiles {
  /** Creates a file and its parents. After {@code flush}, other processes can read the bytes. */
  OutputStream create(String name) throws IOException;

  /** Opens a file for reading, even if its writer still has it open. */
  InputStream open(String name) throws IOException;

  /** Deletes a file or a whole directory, if it exists. */
  void delete(String name) throws IOException;

  /** Returns the names of the top-level entries. */
  List<String> list() throws IOException;
}
