package io.nyala.server.access;

import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.ServiceObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.TenantRole;
import io.nyala.spi.tenant.Tenants;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides who may see queries, executors, pools and costs without a SQL query: on web pages, over
 * REST and in replay bundles. Thread-safe.
 *
 * <p>The tables of the database {@code sys} show the same data, and policies can restrict these
 * tables. Only a SQL query can evaluate a row filter or mask. A user with such a restriction
 * therefore gets the table's data only by SQL.
 *
 * @param accessControl the configured policies, without the rules of {@link OwnRowsAccess}
 * @param listedAdministrators the users who are administrators even without SERVICEADMIN
 */
public record MonitoringAccess(
    AccessControl accessControl,
    Set<String> listedAdministrators,
    AuditLog audit,
    Tenants tenants) {
  private static final AccessRequest ADMINISTER_SERVICE =
      new AccessRequest(AccessAction.SERVICEADMIN, new ServiceObject());

  public MonitoringAccess {
    listedAdministrators = Set.copyOf(listedAdministrators);
  }

  /**
   * Returns the tenants whose rows of a system table a user may see, as their administrator. There
   * are none if a policy denies the user any column of the table.
   */
  public List<Tenant> overseenTenants(UserIdentity user, String table, List<Column> columns) {
    List<Tenant> administered = tenants.withMember(user, TenantRole.ADMINISTRATORS);
    AccessContext context = new AccessContext(user, "", "");
    return administered.isEmpty()
            || columns.stream()
                .map(column -> new ColumnObject(SystemDatabase.NAME, table, column.name()))
                .anyMatch(
                    column ->
                        accessControl.isDeniedByPolicy(
                            context, new AccessRequest(AccessAction.SELECT, column)))
        ? List.of()
        : administered;
  }

  /** Returns whether a user may see the queries, pools and costs of all users. */
  public boolean isAdministrator(UserIdentity user) {
    return listedAdministrators.contains(user.user())
        || accessControl.isAllowed(new AccessContext(user, "", ""), ADMINISTER_SERVICE);
  }

  /**
   * Checks that no policy hides a part of a system table from a user. Call this method before the
   * table's data is shown in another way than by SQL. Administrators are not exempt. Each refusal
   * is audited.
   *
   * @param table the name of a table in the database {@code sys}
   * @throws NyalaException ACCESS_DENIED if the user has a row filter or a mask on the table, or
   *     has SELECT on the table but not on all of its columns; POLICY_UNAVAILABLE if the policies
   *     are not available
   */
  public void requireUnrestricted(UserIdentity user, String table, List<Column> columns) {
    AccessContext context = new AccessContext(user, "", "");
    List<String> names = columns.stream().map(Column::name).toList();
    TablePolicy policy = accessControl.tablePolicy(context, SystemDatabase.NAME, table, names);
    if (policy.rowFilter().isPresent()
        || !policy.masks().isEmpty()
        || hasDeniedColumn(context, table, names)) {
      auditRefusal(context, table);
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          "A policy restricts what user %s may see of the table sys.%s. Only SQL can apply that policy, so query the table instead."
              .formatted(user.user(), table));
    }
  }

  /** Returns whether a row filter, or a mask on one of the columns, can apply to a user. */
  public boolean isRestricted(UserIdentity user, TableObject table, List<String> columns) {
    AccessContext context = new AccessContext(user, "", "");
    return Stream.of(context, context.asTableOwner())
        .map(each -> accessControl.tablePolicy(each, table.database(), table.table(), columns))
        .anyMatch(policy -> policy.rowFilter().isPresent() || !policy.masks().isEmpty());
  }

  private boolean hasDeniedColumn(AccessContext context, String table, List<String> columns) {
    return maySelect(context, new TableObject(SystemDatabase.NAME, table))
        && !columns.stream()
            .allMatch(
                name -> maySelect(context, new ColumnObject(SystemDatabase.NAME, table, name)));
  }

  private boolean maySelect(AccessContext context, SecurableObject object) {
    return accessControl.isAllowed(context, new AccessRequest(AccessAction.SELECT, object));
  }

  private void auditRefusal(AccessContext context, String table) {
    audit.record(
        new AuditRecord(
            System.currentTimeMillis(),
            AuditRecord.Requester.of(context),
            new AuditRecord.Access(
                "read", new TableObject(SystemDatabase.NAME, table).path(), "@table", List.of()),
            AuditRecord.Outcome.withoutPolicy(
                false, "a policy restricts the table, so only SQL may read its data"),
            AuditRecord.Restrictions.NONE,
            "",
            1));
  }
}
