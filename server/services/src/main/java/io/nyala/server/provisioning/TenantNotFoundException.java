package io.nyala.server.provisioning;

import io.nyala.server.workload.pool.JsonFields;

/** Tells a platform administrator that no tenant has a name. */
public final class TenantNotFoundException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  TenantNotFoundException(String name) {
    super(
        "There is no tenant \""
            + JsonFields.shorten(name)
            + "\". nyala tenant list shows the tenants.");
  }
}
