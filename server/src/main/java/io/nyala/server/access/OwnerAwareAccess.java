package io.nyala.server.access;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.storage.metastore.OwnerLookup;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Wraps an {@link AccessControl} and adds the privileges that policies grant to the owner of a
 * database or table. The owner is looked up only if the policies contain grants to owners, and the
 * user's other privileges are not enough for the request.
 *
 * <p>The lookup does not reveal whether an object exists. A user who is not the owner is denied in
 * the same way for an existing object and for a missing one.
 */
public record OwnerAwareAccess(AccessControl delegate, OwnerLookup owners)
    implements AccessControlWrapper {
  /**
   * Marks a request as made by the object's owner. Returns the request unchanged if the user is not
   * the owner, if the policies grant nothing to owners, or if the policies allow the request even
   * without ownership.
   */
  private AccessRequest withOwnershipIfNeeded(AccessContext context, AccessRequest request) {
    return delegate.hasOwnerPolicies()
            && !delegate.isAllowed(context, request)
            && isOwner(context.identity().user(), request)
        ? request.asOwner()
        : request;
  }

  private boolean isOwner(String user, AccessRequest request) {
    if (request.object() instanceof DatabaseObject database) {
      return owners.ownsDatabase(user, database.database());
    }
    if (request.object() instanceof TableObject table) {
      return request.action() == AccessAction.CREATE // a new table has no owner yet
          ? owners.ownsDatabase(user, table.database())
          : owners.ownsTable(user, new TableName(table.database(), table.table()));
    }
    return request.object() instanceof ColumnObject column
        && owners.ownsTable(user, new TableName(column.database(), column.table()));
  }

  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(
        context,
        requests.stream().map(request -> withOwnershipIfNeeded(context, request)).toList());
  }

  @Override
  public boolean isAllowed(AccessContext context, AccessRequest request) {
    return delegate.isAllowed(context, withOwnershipIfNeeded(context, request));
  }

  @Override
  public boolean isVisible(AccessContext context, SecurableObject object) {
    return delegate.isVisible(context, object)
        || (delegate.hasOwnerPolicies()
            && AccessRequest.visibilityRequests(object).stream()
                .anyMatch(request -> isAllowed(context, request)));
  }

  /**
   * Returns the objects that the user may see, including those that the user may see only as their
   * owner. One lookup per database finds all tables that the user owns there.
   */
  @Override
  public <T extends SecurableObject> List<T> filterVisible(AccessContext context, List<T> objects) {
    List<T> visible = delegate.filterVisible(context, objects);
    if (visible.size() == objects.size() || !delegate.hasOwnerPolicies()) {
      return visible;
    }
    String user = context.identity().user();
    Set<T> visibleByPolicy = new HashSet<>(visible);
    Map<String, Set<TableName>> ownedTablesByDatabase = new HashMap<>();
    return objects.stream()
        .filter(
            object -> {
              if (visibleByPolicy.contains(object)) {
                return true;
              }
              if (object instanceof TableObject table
                  && !ownedTablesByDatabase
                      .computeIfAbsent(table.database(), name -> owners.tablesOwnedBy(user, name))
                      .contains(new TableName(table.database(), table.table()))) {
                return false;
              }
              return isVisible(context, object);
            })
        .toList();
  }

  @Override
  public TablePolicy tablePolicy(
      AccessContext context, String database, String table, List<String> columns) {
    return delegate.tablePolicy(context, database, table, columns);
  }
}
