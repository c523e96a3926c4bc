package io.nyala.server.access;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import java.util.List;

/**
 * Hides the columns that a user would see only through the grants on another user's former table.
 * It serves the listings that have no {@link RenameAwareAccess} of a statement, and may block.
 */
public record ColumnListingAccess(AccessControl delegate, SeenNames names)
    implements PassThroughAccess {
  @Override
  public boolean isVisible(AccessContext context, SecurableObject object) {
    return !filterVisible(context, List.of(object)).isEmpty();
  }

  @Override
  public <T extends SecurableObject> List<T> filterVisible(AccessContext context, List<T> objects) {
    RenameAwareAccess grants = RenameAwareAccess.ofCatalog(delegate, names);
    return delegate.filterVisible(context, objects).stream()
        .filter(object ->
            !(object instanceof SecurableObject.ColumnObject)
                || hasOwnGrant(grants, context, object))
        .toList();
  }

  private static boolean hasOwnGrant(
      RenameAwareAccess grants, AccessContext context, SecurableObject column) {
    try {
      return AccessRequest.visibilityRequests(column).stream()
          .anyMatch(request -> !grants.needsInheritedGrant(context, request));
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED || e.code() == ErrorCode.POLICY_UNAVAILABLE) {
        throw e;
      }
      return false; // One broken table must not fail the listing of others.
    }
  }
}
