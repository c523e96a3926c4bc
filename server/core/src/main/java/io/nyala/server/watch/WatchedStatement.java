package io.nyala.server.watch;

import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.security.UserIdentity;

/**
 * Describes a statement to its observers (metrics and lineage collectors), with the facts that are
 * known before compilation.
 *
 * @param database the current database of the session
 * @param text the text as the client sent it, with literals and possibly with passwords
 * @param workload the resource pool of the statement, and how long the statement has waited in
 *     queues so far
 * @param live gives access to the statement's session and to its current state
 */
public record WatchedStatement(
    String queryId,
    UserIdentity identity,
    String database,
    String text,
    long startedAtMillis,
    StatementWorkload workload,
    LiveStatement live) {

  /** Describes a statement that runs in its user's personal pool. */
  public WatchedStatement(
      String queryId, UserIdentity identity, String database, String text, long startedAtMillis) {
    this(
        queryId,
        identity,
        database,
        text,
        startedAtMillis,
        StatementWorkload.inPersonalPool(identity.user()),
        LiveStatement.NONE);
  }
}
