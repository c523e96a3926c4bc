package io.nyala.storage.remote;

import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import java.util.Map;

/** Writes the rows of one task to a remote table, with blocking calls by one thread at a time. */
public interface RemoteWriter {
  /** Writes a batch with all columns of the table. The batch is valid only during the call. */
  void write(VectorBatch batch) throws IOException;

  /**
   * Waits until all rows are stored, and returns the data that the coordinator needs to commit
   * them.
   */
  Map<String, String> finish() throws IOException;

  /** Releases connections and discards unfinished work. Always called last. Never throws. */
  void close();
}
