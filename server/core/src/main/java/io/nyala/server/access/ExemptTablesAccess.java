package io.nyala.server.access;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.InTable;
import io.nyala.spi.security.TablePolicy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Wraps an {@link AccessControl} and exempts some tables, such as temporary tables, from its
 * checks. An exempt table belongs to the user who runs the statement, and no access policy can
 * refer to such a table. Requests for all other objects are passed to {@code delegate}.
 *
 * @param isExemptTable returns true for the names of exempt tables; must return false for every
 *     name that a permanent table can have
 */
public record ExemptTablesAccess(AccessControl delegate, Predicate<TableName> isExemptTable)
    implements AccessControlWrapper {
  private boolean isExempt(SecurableObject object) {
    return object instanceof InTable member && isExemptTable.test(member.tableName());
  }

  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    List<AccessRequest> checkedRequests =
        requests.stream().filter(request -> !isExempt(request.object())).toList();
    if (!checkedRequests.isEmpty()) {
      delegate.require(context, checkedRequests);
    }
  }

  @Override
  public boolean isAllowed(AccessContext context, AccessRequest request) {
    return isExempt(request.object()) || delegate.isAllowed(context, request);
  }

  @Override
  public boolean isVisible(AccessContext context, SecurableObject object) {
    return isExempt(object) || delegate.isVisible(context, object);
  }

  @Override
  public <T extends SecurableObject> List<T> filterVisible(AccessContext context, List<T> objects) {
    return delegate.filterVisible(context, objects);
  }

  @Override
  public TablePolicy tablePolicy(
      AccessContext context, String database, String name, List<String> columns) {
    return isExemptTable.test(new TableName(database, name))
        ? new TablePolicy(Optional.empty(), Map.of(), delegate.policyVersion())
        : delegate.tablePolicy(context, database, name, columns);
  }
}
