package io.nyala.server.statement;

import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.server.profile.ProfileSource;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.source.WrittenFile;
import java.util.List;
import java.util.Optional;

/**
 * Receives the log lines, progress and profile of a statement, for the operation log and the
 * progress bar that the client shows. May be called from several threads.
 */
public interface ExecutionListener {
  ExecutionListener NONE = line -> {};

  /**
   * Receives a line for the operation log. The line must not contain literals from the statement or
   * data from tables.
   */
  void log(String line);

  default void progress(QueryProgress progress) {}

  /** Sends a warning to the client. The rules of {@link #log} apply to its text. */
  default void warn(String warning) {
    workload().ifPresentOrElse(workload -> workload.warn(warning), () -> log(warning));
  }

  /**
   * Called for each privilege check on a table or view that the statement has passed, possibly more
   * than once for the same privilege. Temporary tables are not reported, nor are the tables that a
   * view reads.
   */
  default void onAuthorized(AccessAction action, TableName table) {}

  /**
   * Called when a run on the executors begins. The query profile can be built from {@code source}
   * at any later time, on any thread.
   */
  default void onRunStarted(ProfileSource source) {}

  /**
   * Returns the object that connects the statement to its resource pool, and that records the
   * statement's waits and warnings. Empty for work that no client has submitted as a statement.
   */
  default Optional<StatementWorkload> workload() {
    return Optional.empty();
  }

  /**
   * Returns whether a plan may wait in the queue of its resource pool. If not, the plan fails with
   * QUEUE_FULL when the pool is full.
   */
  default boolean mayWaitForPool() {
    return true;
  }

  /**
   * Receives the resource usage of a run on the executors, even if the run failed. The profile
   * contains no data from tables.
   */
  default void profile(QueryProfile profile) {}

  /**
   * Receives the new files after an INSERT into a plain or transactional table has committed. The
   * partition names of these files contain values from the table, and must not be logged.
   */
  default void onFilesCommitted(List<WrittenFile> files) {}

  /**
   * Returns whether the listener needs the statement's lineage, that is, the source tables and
   * columns of its output. The lineage is computed only if it is needed.
   */
  default boolean wantsLineage(boolean isWrite) {
    return false;
  }

  /**
   * Receives the lineage of a query or write that is about to run. The lineage names the tables
   * behind views, so it must not be shown to the statement's user.
   */
  default void lineage(StatementLineage lineage) {}
}
