package io.nyala.security.kerberos;

import java.util.Set;

/**
 * Looks up the groups of users in a source that is configured on the server. Groups that a client
 * reports are never trusted. Implementations are thread-safe and may send requests to a directory
 * service.
 */
@FunctionalInterface
public interface GroupProvider {
  /** Returns the groups of a user; empty if the user has none or is unknown. */
  Set<String> groupsOf(String user);

  /** Returns whether an empty answer can also mean that the lookup has failed. */
  default boolean hidesFailures() {
    return false;
  }
}
