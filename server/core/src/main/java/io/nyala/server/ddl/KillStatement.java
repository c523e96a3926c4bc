package io.nyala.server.ddl;

import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.RunningQueries;
import io.nyala.server.statement.RunningQueries.QueryOwner;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject.ServiceObject;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.TenantRole;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Compiles KILL QUERY. Users may cancel their own queries, and a tenant's administrators the
 * queries in its pool. Cancelling any other query requires the privilege SERVICEADMIN.
 */
final class KillStatement {
  private final Supplier<RunningQueries> runningQueries;

  /**
   * Creates the handler.
   *
   * @param runningQueries supplies the running queries; the supplier must not be called before the
   *     coordinator has started to serve clients
   */
  KillStatement(Supplier<RunningQueries> runningQueries) {
    this.runningQueries = runningQueries;
  }

  CompiledStatement compile(StatementContext context, String queryId) {
    Optional<QueryOwner> owner;
    try {
      owner = runningQueries.get().ownerOf(queryId);
    } catch (NyalaException e) {
      // The lookup fails if one coordinator does not answer and no other runs the query. The error
      // thus reveals where the query is not running. Only administrators may
      // learn this.
      context.require(AccessAction.SERVICEADMIN, new ServiceObject());
      throw e;
    }
    if (owner.isEmpty() || !mayKillWithoutPrivilege(context, owner.get())) {
      // SERVICEADMIN is also required if the query does not exist, so that the error does not
      // reveal which queries are running.
      context.require(AccessAction.SERVICEADMIN, new ServiceObject());
    }
    if (owner.isEmpty()) {
      throw HiveErrors.semanticError(
          "No query '" + queryId + "' is running on any coordinator. Check the query id");
    }
    return CatalogStatementFactory.action(() -> runningQueries.get().kill(queryId, context.user()));
  }

  private static boolean mayKillWithoutPrivilege(StatementContext context, QueryOwner owner) {
    UserIdentity caller = context.access().identity();
    return (owner.user().equals(caller.user()) && owner.realUser().equals(caller.realUser()))
        || (!owner.tenant().isEmpty()
            && context
                .accessControl()
                .activeRoles(caller)
                .contains(TenantRole.ADMINISTRATORS.nameIn(owner.tenant())));
  }
}
