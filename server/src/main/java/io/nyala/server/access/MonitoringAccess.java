package io.nyala.server.access;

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
import java.util.List;
import java.util.Set;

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
public record MonitoringAccess(AccessControl accessControl, Set<String> listedAdministrators) {
  private static final AccessRequest ADMINISTER_SERVICE =
      new AccessRequest(AccessAction.SERVICEADMIN, new ServiceObject());

  /** The text that the audit record of a refusal shows in place of a SQL statement. */
  private static final String AUDITED_REQUEST =
      "refused: request of the web interface, the REST API or a replay bundle";

  public MonitoringAccess {
    listedAdministrators = Set.copyOf(listedAdministrators);
  }

  /** Returns whether a user may see the queries, pools and costs of all users. */
  public boolean isAdministrator(UserIdentity user) {
    return listedAdministrators.contains(user.user())
        || accessControl.isAllowed(new AccessContext(user, "", ""), ADMINISTER_SERVICE);
  }

  /**
   * Checks that no policy hides a part of a system table from a user. Call this method before the
   * table's data is shown in another way than by SQL. Administrators are not exempt. A refusal is
   * audited with the policy that causes it.
   *
   * @param table the name of a table in the database {@code sys}
   * @throws NyalaException ACCESS_DENIED if the user has a row filter or a mask on the table, or
   *     has SELECT on the table but not on all of its columns; POLICY_UNAVAILABLE if the policies
   *     are not available
   */
  public void requireUnrestricted(UserIdentity user, String table, List<Column> columns) {
    AccessContext context = new AccessContext(user, "", "", AUDITED_REQUEST);
    List<String> names = columns.stream().map(Column::name).toList();
    // This call writes audit records only if it finds a row filter or a mask.
    TablePolicy policy = accessControl.tablePolicy(context, SystemDatabase.NAME, table, names);
    if (policy.rowFilter().isPresent()
        || !policy.masks().isEmpty()
        || hasDeniedColumn(context, table, names)) {
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          "A policy restricts what user %s may see of the table sys.%s. Only SQL can apply that policy, so query the table instead."
              .formatted(user.user(), table));
    }
  }

  /** Returns whether the user has SELECT on the table but not on a column. Audits that denial. */
  private boolean hasDeniedColumn(AccessContext context, String table, List<String> columns) {
    if (!accessControl.isAllowed(context, select(new TableObject(SystemDatabase.NAME, table)))) {
      return false;
    }
    List<AccessRequest> denied =
        columns.stream()
            .map(name -> select(new ColumnObject(SystemDatabase.NAME, table, name)))
            .filter(request -> !accessControl.isAllowed(context, request))
            .toList();
    if (denied.isEmpty()) {
      return false;
    }
    try {
      accessControl.require(context, denied);
      return false; // The policies have changed in the meantime.
    } catch (NyalaException audited) {
      return true;
    }
  }

  private static AccessRequest select(SecurableObject object) {
    return new AccessRequest(AccessAction.SELECT, object);
  }
}
