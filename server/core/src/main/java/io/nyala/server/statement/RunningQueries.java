package io.nyala.server.statement;

import java.util.Optional;

/** Gives KILL QUERY access to running queries. */
public interface RunningQueries {
  /**
   * The user who runs a query.
   *
   * @param realUser the authenticated user, who differs from {@code user} under impersonation
   * @param tenant the tenant in whose pool the query runs; empty if there is none
   */
  record QueryOwner(String user, String realUser, String tenant) {}

  /** Returns the owner of a query; empty if no such query is running. */
  default Optional<QueryOwner> ownerOf(String queryId) {
    return sessionOf(queryId)
        .map(
            session ->
                new QueryOwner(
                    session.identity().user(), session.identity().realUser(), tenantOf(queryId)));
  }

  /** Returns {@link QueryOwner#tenant} for a query of this coordinator. */
  default String tenantOf(String queryId) {
    return "";
  }

  /** Returns the session that runs a query; empty if the query does not run on this coordinator. */
  Optional<StatementSession> sessionOf(String queryId);

  /**
   * Cancels a query. Does nothing if it has ended.
   *
   * @param user the user who kills the query. The error that the query's client receives names this
   *     user
   */
  void kill(String queryId, String user);
}
