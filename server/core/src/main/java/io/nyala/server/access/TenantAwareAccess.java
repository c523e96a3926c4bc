package io.nyala.server.access;

import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.tenant.Tenants;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Adds what the checks of views between tenants need besides policies. The {@code delegate} makes
 * all access decisions.
 *
 * @param recordSigner signs with the cluster's key, which a {@code delegate} with draft policies
 *     lacks
 */
public record TenantAwareAccess(
    AccessControl delegate, Tenants tenants, UnaryOperator<String> recordSigner)
    implements AccessControlWrapper {
  @Override
  public Map<String, String> tenantsByDatabase() {
    return tenants.namesByDatabase();
  }

  @Override
  public String signRecord(String text) {
    return recordSigner.apply(text);
  }

  @Override
  public void require(AccessContext context, Collection<AccessRequest> requests) {
    delegate.require(context, requests);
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
