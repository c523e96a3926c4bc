package io.nyala.security.audit;

import java.util.List;

/**
 * One recorded decision. A row filter is recorded as a digest, and masks as the names of the masked
 * columns.
 *
 * @param timeMillis epoch milliseconds
 * @param realUser the user who impersonated {@code user}; empty without impersonation
 * @param sessionId empty outside a session
 * @param queryId empty outside a query
 * @param action Ranger's name of the access type
 * @param resource path of the object
 * @param resourceType Ranger's name of the kind of object, such as {@code @table}
 * @param columns the columns if the decision covers several columns of one table, otherwise empty
 * @param policyId the policy that decided, -1 if none matched
 * @param policyVersion version of the service's policies
 * @param roleVersion version of the roles
 * @param reason short reason of the decision
 * @param filterDigest SHA-256 in hex of the applied row filter, empty without one
 * @param maskedColumns columns that are masked
 * @param statement text of the statement, or empty if the text is not to be recorded
 * @param count number of events of the same kind that the record represents
 */
public record AuditRecord(
    long timeMillis,
    String user,
    String principal,
    String realUser,
    String clientAddress,
    String sessionId,
    String queryId,
    String action,
    String resource,
    String resourceType,
    List<String> columns,
    boolean allowed,
    long policyId,
    long policyVersion,
    long roleVersion,
    String reason,
    String filterDigest,
    List<String> maskedColumns,
    String statement,
    long count) {
  public AuditRecord {
    columns = List.copyOf(columns);
    maskedColumns = List.copyOf(maskedColumns);
  }

  /**
   * Creates the record of a single access, without a statement text. The resource type is
   * {@code @column} if columns are given, and {@code @table} otherwise.
   */
  public AuditRecord(
      long timeMillis,
      String user,
      String principal,
      String realUser,
      String clientAddress,
      String sessionId,
      String queryId,
      String action,
      String resource,
      List<String> columns,
      boolean allowed,
      long policyId,
      long policyVersion,
      long roleVersion,
      String reason,
      String filterDigest,
      List<String> maskedColumns) {
    this(
        timeMillis,
        user,
        principal,
        realUser,
        clientAddress,
        sessionId,
        queryId,
        action,
        resource,
        columns.isEmpty() ? "@table" : "@column",
        columns,
        allowed,
        policyId,
        policyVersion,
        roleVersion,
        reason,
        filterDigest,
        maskedColumns,
        "",
        1);
  }
}
