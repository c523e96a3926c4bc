package io.nyala.security.ranger.policy;

import io.nyala.spi.security.Sha256;

/**
 * Computes the digest that identifies a row filter in an {@link
 * io.nyala.spi.security.AccessDecision}.
 */
public final class PolicyDigests {
  private PolicyDigests() {}

  /**
   * Returns the SHA-256 of a row filter's text in lower-case hex; an empty string if the text is
   * empty, which means that there is no filter.
   */
  public static String digestOfRowFilter(String filter) {
    return filter.isEmpty() ? "" : Sha256.hex(filter);
  }
}
