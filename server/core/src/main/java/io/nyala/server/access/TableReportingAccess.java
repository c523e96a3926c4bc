package io.nyala.server.access;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.InTable;
import io.nyala.spi.security.TablePolicy;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Wraps an access control to detect which tables a statement uses. A table counts as used if the
 * statement requires a privilege on it. The {@code delegate} makes all access decisions.
 *
 * @param onPrivilegeChecked is called after each successful privilege check, with the privilege and
 *     the name of the table or view; the same pair may be reported more than once
 */
public record TableReportingAccess(
    AccessControl delegate, BiConsumer<AccessAction, TableName> onPrivilegeChecked)
    implements AccessControlWrapper {
  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(context, requests);
    for (AccessRequest request : requests) {
      if (request.object() instanceof InTable member) {
        onPrivilegeChecked.accept(request.action(), member.tableName());
      }
    }
  }

  @Override
  public boolean isAllowed(AccessContext context, AccessRequest request) {
    return delegate.isAllowed(context, request);
  }

  @Override
  public boolean isVisible(AccessContext context, SecurableObject object) {
    return delegate.isVisible(context, object);
  }

  @Override
  public <T extends SecurableObject> List<T> filterVisible(AccessContext context, List<T> objects) {
    return delegate.filterVisible(context, objects);
  }

  @Override
  public TablePolicy tablePolicy(
      AccessContext context, String database, String table, List<String> columns) {
    return delegate.tablePolicy(context, database, table, columns);
  }
}
