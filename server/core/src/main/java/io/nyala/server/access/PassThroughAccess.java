package io.nyala.server.access;

import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.TablePolicy;
import java.util.Collection;
import java.util.List;

/**
 * A wrapper that also forwards the access decisions by default. Use it only for a wrapper that
 * leaves most decisions unchanged. A wrapper that changes privileges implements {@link
 * AccessControlWrapper} directly, so that it cannot forget a method.
 */
public interface PassThroughAccess extends AccessControlWrapper {
  @Override
  default void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate().require(context, requests);
  }

  @Override
  default boolean isAllowed(AccessContext context, AccessRequest request) {
    return delegate().isAllowed(context, request);
  }

  @Override
  default boolean isVisible(AccessContext context, SecurableObject object) {
    return delegate().isVisible(context, object);
  }

  @Override
  default <T extends SecurableObject> List<T> filterVisible(
      AccessContext context, List<T> objects) {
    return delegate().filterVisible(context, objects);
  }

  @Override
  default TablePolicy tablePolicy(
      AccessContext context, String database, String table, List<String> columns) {
    return delegate().tablePolicy(context, database, table, columns);
  }
}
