package io.nyala.server.web.sql;

import io.nyala.security.audit.LoginAudit;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.server.cost.CoordinatorCosts.ClientCallCost;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.session.SessionRegistry;
import java.time.InstantSource;
import java.util.function.Function;

/** The services that the page shares with the Thrift endpoint. */
public record SqlServices(
    SessionRegistry sessions,
    OperationService operations,
    MetadataService metadata,
    IdentityResolver identities,
    LoginAudit loginAudit,
    InstantSource clock) {

  /**
   * Fetches rows with the user's current groups, and converts them. The operation checks the
   * privileges again. The work is charged to the operation's user and pool.
   */
  <T> T fetch(
      Operation operation,
      boolean fromStart,
      int maxRows,
      int maxBytes,
      Function<ResultPage, T> conversion) {
    operation.session().renewIdentity(identities::withCurrentGroups);
    ClientCallCost cost = operations.costs().startMeasuringClientCall();
    operation.payFor(cost);
    return cost.meter().call(() -> conversion.apply(operation.fetch(fromStart, maxRows, maxBytes)));
  }

  /** Checks the privileges of a statement again, with the user's current groups. */
  void recheckPrivileges(Operation operation) {
    operation.session().renewIdentity(identities::withCurrentGroups);
    operation.recheckPrivileges();
  }
}
