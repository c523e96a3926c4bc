package io.nyala.server.access;

import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Wraps an access control to tell a statement's meter two things: whether policies hide any data in
 * the tables that the statement uses, and what the statement uses outside its tenant. The {@code
 * delegate} makes all access decisions.
 *
 * @param isProtected tells whether policies hide data of a table, with these columns, from anybody
 */
public record RestrictionReportingAccess(
    AccessControl delegate, CostMeter meter, BiPredicate<TableObject, List<String>> isProtected)
    implements PassThroughAccess {
  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    requests.forEach(request -> meter.reach().addObject(request.object()));
    delegate.require(context.withStatementTenant(meter.reach().confiningTenant()), requests);
  }

  private void reportRestriction(String database) {
    meter.markHiddenFromUser();
    meter.reach().addProtectedTableIn(database);
  }

  @Override
  public boolean isAllowed(AccessContext context, AccessRequest request) {
    boolean isAllowed = delegate.isAllowed(context, request);
    if (!isAllowed
        && request.action() == AccessAction.SELECT
        && request.object() instanceof ColumnObject column) {
      reportRestriction(column.database());
    }
    return isAllowed;
  }

  @Override
  public TablePolicy tablePolicy(
      AccessContext context, String database, String table, List<String> columns) {
    TableObject object = new TableObject(database, table);
    meter.reach().addObject(object);
    TablePolicy policy = delegate.tablePolicy(context, database, table, columns);
    if (policy.rowFilter().isPresent() || !policy.masks().isEmpty()) {
      reportRestriction(database);
    } else if (meter.reach().isForeign(database) && isProtected.test(object, columns)) {
      meter.reach().addProtectedTableIn(database);
    }
    return policy;
  }
}
