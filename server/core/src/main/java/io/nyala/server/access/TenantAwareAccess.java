package io.nyala.server.access;

import io.nyala.spi.security.AccessControl;
import io.nyala.spi.tenant.Tenants;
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
    implements PassThroughAccess {
  @Override
  public Map<String, String> tenantsByDatabase() {
    return tenants.namesByDatabase();
  }

  @Override
  public String signRecord(String text) {
    return recordSigner.apply(text);
  }
}
