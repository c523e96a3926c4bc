package io.nyala.security.ranger;

import java.util.Optional;

/**
 * Provides the access policies that are currently enforced. Implementations are thread-safe and
 * perform no I/O.
 */
@FunctionalInterface
interface ActivePolicies {
  /**
   * Returns the policies in force. The result is empty until policies are loaded for the first
   * time. The result is also empty if the policies have not been refreshed within the time that the
   * setting {@code nyala.policy.max.staleness} allows.
   */
  Optional<PolicyEngine> current();

  default UnrepairedWrites unrepairedWrites() {
    return UnrepairedWrites.NONE;
  }
}
