package io.nyala.security.kerberos;

import io.nyala.spi.security.TicketTimeErrors;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.GSSName;
import org.ietf.jgss.Oid;

/** Creates the value of the HTTP header {@code Authorization} for a Kerberos (SPNEGO) client. */
public final class SpnegoToken {
  private static final GSSManager MANAGER = GSSManager.getInstance();
  private static final String SPNEGO_OID = "1.3.6.1.5.5.2";

  /** Fragments of the JDK's messages for a silent KDC, an expired login and a wrong clock. */
  private static final List<String> TEMPORARY_FAILURE_MESSAGES =
      List.of("Cannot get a KDC reply", "Failed to find any Kerberos tgt", "later than end time");

  private SpnegoToken() {}

  /**
   * Returns {@code Negotiate <token>} for the service principal {@code HTTP/host}.
   *
   * @throws Exception a GSSException if there is no ticket or the KDC does not know the service
   */
  public static String authorizationHeader(KerberosLogin login, String host) throws Exception {
    return login.callAsPrincipal(() -> "Negotiate " + createToken(host));
  }

  /** Returns whether {@link #authorizationHeader} failed because of time or an unreachable KDC. */
  public static boolean isTemporaryFailure(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof IOException
          || TEMPORARY_FAILURE_MESSAGES.stream().anyMatch(message::contains)) {
        return true;
      }
    }
    return TicketTimeErrors.explainRefusal(failure).isPresent();
  }

  private static String createToken(String host) throws GSSException {
    GSSName service = MANAGER.createName("HTTP@" + host, GSSName.NT_HOSTBASED_SERVICE);
    GSSContext context =
        MANAGER.createContext(service, new Oid(SPNEGO_OID), null, GSSContext.DEFAULT_LIFETIME);
    try {
      context.requestMutualAuth(true);
      byte[] token = context.initSecContext(new byte[0], 0, 0);
      return Base64.getEncoder().encodeToString(token);
    } finally {
      context.dispose();
    }
  }
}
