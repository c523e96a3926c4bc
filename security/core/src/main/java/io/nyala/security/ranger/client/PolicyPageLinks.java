package io.nyala.security.ranger.client;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends the logins of a coordinator's web interface to the policy page. The policy admin believes
 * the coordinator, so pass only users whom the web interface has authenticated. Methods block.
 * Thread-safe.
 */
public final class PolicyPageLinks {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyPageLinks.class);
  private static final String LOGINS_PATH = "/nyala/v1/logins";

  /**
   * A login to the web interface.
   *
   * @param webInterface the scheme, host and port to which the policy page links back
   * @param remainingMillis the login to the policy page ends after this time at the latest
   */
  public record WebLogin(
      String user, String principal, String webInterface, long remainingMillis) {}

  private final PolicyAdminClient admin;

  public PolicyPageLinks(PolicyAdminClient admin) {
    this.admin = admin;
  }

  /** Returns the address of the policy page, which logs nobody in. */
  public String pageUrl() {
    return admin.url() + "/";
  }

  /**
   * Returns a link that logs a browser in to the policy page. Returns {@link #pageUrl} if the
   * server issues no link, as a Ranger Admin.
   *
   * @throws NyalaException POLICY_UNAVAILABLE if the server does not answer
   */
  public String createLink(WebLogin login) {
    try {
      String path = admin.call("POST", LOGINS_PATH, login).path("path").asText();
      return path.startsWith("/") ? admin.url() + path : pageUrl();
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.POLICY_UNAVAILABLE) {
        throw new NyalaException(
            e.code(),
            "The policy admin at " + pageUrl() + " is not available. Try again later.",
            e);
      }
      LOG.info("{} issued no login link: {}", admin.url(), e.getMessage());
      return pageUrl();
    }
  }

  /** Logs a user out of the policy page. A failure is only logged. */
  public void endLogins(String user) {
    try {
      admin.call("DELETE", LOGINS_PATH + "/" + PolicyAdminClient.urlEncode(user), null);
    } catch (NyalaException e) {
      LOG.info("{} did not end the logins of {}: {}", admin.url(), user, e.getMessage());
    }
  }
}
