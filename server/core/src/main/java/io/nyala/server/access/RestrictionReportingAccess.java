package io.nyala.server.access;

import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.TablePolicy;
import java.util.Collection;
import java.util.List;

/**
 * Wraps an access control to detect whether access policies hide any data in the tables that a
 * statement uses. The {@code delegate} makes all access decisions.
 *
 * @param onRestriction runs whenever the statement finds a row filter, a mask, or a column that the
 *     user may not read
 */
public record RestrictionReportingAccess(AccessControl delegate, Runnable onRestriction)
    implements AccessControlWrapper {
  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(context, requests);
  }

  @Override
  public boolean isAllowed(AccessContext context, AccessRequest request) {
    boolean isAllowed = delegate.isAllowed(context, request);
    if (!isAllowed
        && request.action() == AccessAction.SELECT
        && request.object() instanceof ColumnObject) {
      onRestriction.run();
    }
    return isAllowed;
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
    TablePolicy policy = delegate.tablePolicy(context, database, table, columns);
    if (policy.rowFilter().isPresent() || !policy.masks().isEmpty()) {
      onRestriction.run();
    }
    return policy;
  }
}
