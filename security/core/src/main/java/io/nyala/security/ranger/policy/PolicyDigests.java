package io.nyala.security.ranger.policy;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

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
    return filter.isEmpty() ? "" : sha256Hex(filter);
  }

  private static String sha256Hex(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("The Java runtime lacks SHA-256", e);
    }
  }
}
