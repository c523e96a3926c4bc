package io.nyala.storage.remote;

import io.nyala.spi.source.RemoteReport;
import java.util.List;
import java.util.Map;

/**
 * The coordinator's side of one INSERT into a remote table. Used by one thread.
 *
 * <p>If an executor is lost, the query's tasks run again within the same transaction. Each writer
 * reports what it has written, and the commit receives only the reports of the run that succeeded.
 */
public interface RemoteTransaction {
  /**
   * Returns the settings that are sent to the writers on the executors, such as the name of a
   * staging table.
   */
  Map<String, String> details();

  /** Commits the rows that the given writer reports describe. The caller never retries a commit. */
  void commit(List<RemoteReport> reports);

  /**
   * Discards everything that is not committed. This method is always called last, even after a
   * commit. Never throws.
   */
  void end();
}
