package io.nyala.server.ddl;

import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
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
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Compiles KILL QUERY. Users may cancel their own queries, and a tenant's administrators the
 * queries in its pool. Cancelling any other query requires the privilege SERVICEADMIN.
 */
final class KillStatement {
  private final Supplier<RunningQueries> runningQueries;
  private final AuditLog audit;

  /**
   * Creates the handler.
   *
   * @param runningQueries supplies the running queries; the supplier must not be called before the
   *     coordinator has started to serve clients
   */
  KillStatement(Supplier<RunningQueries> runningQueries, AuditLog audit) {
    this.audit = audit;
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
    if (owner.isEmpty()
        || !(isOwner(context, owner.get()) || allowByTenant(context, queryId, owner.get()))) {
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

  private static boolean isOwner(StatementContext context, QueryOwner owner) {
    UserIdentity caller = context.access().identity();
    return owner.user().equals(caller.user()) && owner.realUser().equals(caller.realUser());
  }

  /** Returns whether the caller administers the query's tenant. If so, audits the decision. */
  private boolean allowByTenant(StatementContext context, String queryId, QueryOwner owner) {
    if (owner.tenant().isEmpty()
        || !context
            .accessControl()
            .activeRoles(context.access().identity())
            .contains(TenantRole.ADMINISTRATORS.nameIn(owner.tenant()))) {
      return false;
    }
    audit.record(
        new AuditRecord(
            System.currentTimeMillis(),
            AuditRecord.Requester.of(context.access()),
            new AuditRecord.Access("kill", owner.tenant(), "@tenant", List.of()),
            AuditRecord.Outcome.withoutPolicy(true, "query " + queryId + " of " + owner.user()),
            AuditRecord.Restrictions.NONE,
            context.access().statement(),
            1));
    return true;
  }
}
