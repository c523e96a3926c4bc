package io.nyala.security.authentication;

import org.jspecify.annotations.Nullable;

/**
 * Adds advice, such as "the token has expired", to the error message for a refused HTTP request.
 */
public final class RefusalHint {
  /**
   * Name of the HTTP request attribute that holds the advice. The attribute is absent if there is
   * no advice.
   */
  public static final String REQUEST_ATTRIBUTE = "nyala.refusal.hint";

  private RefusalHint() {}

  /**
   * Returns the text for the client: the refusal, followed by the advice.
   *
   * @param hint value of the request attribute {@link #REQUEST_ATTRIBUTE}; null if there is no
   *     advice
   */
  public static String appendTo(String refusal, @Nullable Object hint) {
    return hint == null ? refusal : refusal + ": " + hint;
  }
}
