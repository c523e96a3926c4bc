package io.nyala.server.watch;

import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.server.profile.ProfileSource;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import java.util.Optional;

/**
 * A listener for the events of one statement, used to collect metrics and lineage. The methods are
 * called on the statement's threads, so they must not block.
 */
public interface StatementWatch {
  StatementWatch NONE = (failure, modifiedRows, endedAtMillis) -> {};

  /**
   * Receives each privilege on a table or view that was granted to the statement, possibly more
   * than once. Temporary tables are not reported, nor are the tables that a view reads.
   */
  default void onAuthorized(AccessAction action, TableName table) {}

  /**
   * Is called when the statement begins a run on the executors. The query profile can be built from
   * {@code source} at any later time, on any thread.
   */
  default void onRunStarted(ProfileSource source) {}

  /**
   * Receives the profile (the counters of all operators) of each run of the statement on the
   * executors. The profile holds only what the statement's user may see.
   */
  default void onProfile(QueryProfile profile) {}

  /**
   * Returns whether this listener needs the statement's lineage. {@code isWrite} is true for a
   * write and false for a query.
   */
  default boolean wantsLineage(boolean isWrite) {
    return false;
  }

  /** Receives the lineage of a query or write that is about to run. */
  default void onLineage(StatementLineage lineage) {}

  /**
   * Receives the statement's cost on the coordinator and the executors, just before {@link
   * #onEnded}.
   *
   * @param isProtected whether the cost must be hidden from the statement's user, because the cost
   *     would reveal how much data the security policies hide from that user
   */
  default void onCost(Cost cost, boolean isProtected) {}

  /**
   * Is called once, when the work of the statement has ended.
   *
   * @param failure empty if the statement has succeeded
   * @param modifiedRows the number of rows that were written; -1 if there is no such number
   */
  void onEnded(Optional<NyalaException> failure, long modifiedRows, long endedAtMillis);
}
