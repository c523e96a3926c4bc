package io.nyala.security.authentication;

import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.identity.AuthenticatedName.Authority;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.spi.security.TicketTimeErrors;
import java.util.Base64;
import java.util.List;
import org.ietf.jgss.GSSException;

/**
 * Authenticates Kerberos clients by the HTTP scheme {@code Negotiate} (SPNEGO).
 *
 * <p>Hive's JDBC driver requests a ticket for the server's own service principal, while browsers
 * and curl request one for {@code HTTP/host}. This class therefore has one {@link SpnegoAcceptor}
 * per principal and tries each of them.
 *
 * <p>This class also accepts two quirks of Hive's driver. The driver puts a colon before the token,
 * and sends a plain Kerberos token that is not wrapped in SPNEGO.
 */
public final class NegotiateScheme implements HttpScheme {
  private final List<SpnegoAcceptor> acceptors;

  /**
   * @param acceptors one per principal for which clients may request tickets; at least one
   */
  public NegotiateScheme(List<SpnegoAcceptor> acceptors) {
    this.acceptors = List.copyOf(acceptors);
  }

  @Override
  public String name() {
    return "Negotiate";
  }

  @Override
  public String loginMethodDescription() {
    return "by Kerberos, with a ticket for HTTP/<host of the URL> (in Python:"
        + " kerberos_service_name='HTTP')";
  }

  @Override
  public AcceptedLogin authenticate(String credentials) throws RefusedException {
    String text = credentials.strip();
    byte[] token;
    try {
      token = Base64.getDecoder().decode((text.startsWith(":") ? text.substring(1) : text).strip());
    } catch (IllegalArgumentException e) {
      throw new RefusedException("the Negotiate token is not encoded in Base64");
    }
    GSSException refusal = null;
    for (SpnegoAcceptor acceptor : acceptors) {
      try {
        SpnegoAcceptor.AcceptedClient accepted = acceptor.accept(token);
        return new AcceptedLogin(
            new AuthenticatedName(Authority.KERBEROS, accepted.principal()), accepted.reply());
      } catch (GSSException e) {
        // Do not overwrite an error that says the ticket is expired or not yet valid. That error is
        // the most helpful one for the user. The other acceptors only report that the ticket is for
        // a different principal.
        if (refusal == null || TicketTimeErrors.explainRefusal(refusal).isEmpty()) {
          refusal = e;
        }
      }
    }
    throw refusal == null
        ? new RefusedException("no Kerberos principal is configured for HTTP")
        : new RefusedException(refusal);
  }
}
