package io.nyala.server.access;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.InTable;
import java.util.Collection;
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
    implements PassThroughAccess {
  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(context, requests);
    for (AccessRequest request : requests) {
      if (request.object() instanceof InTable member) {
        onPrivilegeChecked.accept(request.action(), member.tableName());
      }
    }
  }
}
