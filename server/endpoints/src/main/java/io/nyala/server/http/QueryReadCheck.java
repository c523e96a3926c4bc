package io.nyala.server.http;

import io.nyala.security.identity.AuthenticatedName;
import io.nyala.spi.tenant.Tenant;
import java.util.List;

/** Checks whether policies allow a user to read queries through the status API. */
@FunctionalInterface
public interface QueryReadCheck {
  /**
   * Checks that the read is allowed, and returns the tenants whose queries the user may see. May
   * block.
   *
   * @param readsProfile whether the request asks for the profile of a query
   * @throws io.nyala.spi.error.NyalaException if the read is refused or cannot be checked
   */
  List<Tenant> require(AuthenticatedName user, String clientAddress, boolean readsProfile);
}
