package io.nyala.security.audit;

import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.UserIdentity;
import java.util.List;

/**
 * Describes one access decision in the audit log: who requested which access, and whether the
 * access was allowed.
 *
 * @param timeMillis epoch milliseconds
 * @param restrictions row filter and masks that were applied
 * @param statement text of the statement, or empty if the text is not to be recorded
 * @param eventCount number of events that the record represents, usually 1. The count is higher if
 *     a rate limit suppressed the records of earlier refused requests. Those requests are then
 *     counted in this record.
 */
public record AuditRecord(
    long timeMillis,
    Requester requester,
    Access access,
    Outcome outcome,
    Restrictions restrictions,
    String statement,
    long eventCount) {
  /** Renames the action of a rehearsed statement, so that no search takes it for a real access. */
  public AuditRecord {
    String prefix = AccessContext.REHEARSAL_PREFIX;
    if (requester.sessionId().startsWith(prefix) && !access.action().startsWith(prefix)) {
      access =
          new Access(
              prefix + access.action(),
              access.resource(),
              access.resourceType(),
              access.columns(),
              access.policyDatabases());
    }
  }

  AuditRecord withColumns(List<String> columns) {
    Access changed =
        new Access(
            access.action(),
            access.resource(),
            access.resourceType(),
            columns,
            access.policyDatabases());
    return new AuditRecord(
        timeMillis, requester, changed, outcome, restrictions, statement, eventCount);
  }

  /**
   * The origin of a request.
   *
   * @param principal the full authenticated name, such as a Kerberos principal
   * @param realUser the user who impersonated {@code user}; empty without impersonation
   * @param sessionId empty outside a session
   * @param queryId empty outside a query
   * @param statementTenant see {@link AccessContext#statementTenant}
   */
  public record Requester(
      String user,
      String principal,
      String realUser,
      String clientAddress,
      String sessionId,
      String queryId,
      String statementTenant) {
    public Requester(
        String user,
        String principal,
        String realUser,
        String clientAddress,
        String sessionId,
        String queryId) {
      this(user, principal, realUser, clientAddress, sessionId, queryId, "");
    }

    public static Requester of(AccessContext context) {
      UserIdentity identity = context.identity();
      return new Requester(
          identity.user(),
          identity.principal(),
          identity.isImpersonated() ? identity.realUser() : "",
          identity.clientAddress(),
          context.sessionId(),
          context.queryId(),
          context.statementTenant());
    }
  }

  /**
   * The requested access.
   *
   * @param action Ranger's name of the access type
   * @param resource path of the object
   * @param resourceType Ranger's name of the kind of object, such as {@code @table}
   * @param columns the requested columns if the decision concerns columns of one table, otherwise
   *     empty
   * @param policyDatabases for a change of a policy, the databases that the policy names
   */
  public record Access(
      String action,
      String resource,
      String resourceType,
      List<String> columns,
      List<String> policyDatabases) {
    public Access {
      columns = List.copyOf(columns);
      policyDatabases = List.copyOf(policyDatabases);
    }

    public Access(String action, String resource, String resourceType, List<String> columns) {
      this(action, resource, resourceType, columns, List.of());
    }
  }

  /**
   * The result of an access decision. The outcome also identifies the deciding policy and the
   * versions of policies and roles.
   *
   * @param policyId id of the policy that allowed or denied the access; -1 if no policy matched
   * @param policyVersion version of the policies; -1 if no policies were evaluated
   * @param roleVersion version of the role definitions; -1 if no roles were evaluated
   * @param reason short explanation of the decision
   */
  public record Outcome(
      boolean allowed, long policyId, long policyVersion, long roleVersion, String reason) {
    /**
     * Returns the outcome of a decision that is made without evaluating policies, such as a login.
     */
    public static Outcome withoutPolicy(boolean allowed, String reason) {
      return new Outcome(allowed, -1, -1, -1, reason);
    }
  }

  /**
   * The row filter and the masks that were applied to a table.
   *
   * @param rowFilterDigest SHA-256 in hex of the row filter, empty without a row filter
   * @param maskedColumns names of the masked columns
   */
  public record Restrictions(String rowFilterDigest, List<String> maskedColumns) {
    /** Neither a row filter nor a mask. */
    public static final Restrictions NONE = new Restrictions("", List.of());

    public Restrictions {
      maskedColumns = List.copyOf(maskedColumns);
    }
  }
}
