package io.nyala.server.http;

import io.nyala.security.identity.AuthenticatedName;

/** Checks whether policies allow a user to read queries through the status API. */
@FunctionalInterface
public interface QueryReadCheck {
  /**
   * Returns normally if the read is allowed. May block.
   *
   * @param readsProfile whether the request asks for the profile of a query
   * @throws io.nyala.spi.error.NyalaException if the read is refused or cannot be checked
   */
  void require(AuthenticatedName user, String clientAddress, boolean readsProfile);
}
