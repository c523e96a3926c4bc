package io.nyala.security.kerberos;

import java.util.Base64;
import java.util.Optional;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSCredential;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.Oid;

/**
 * Implements the server's side of the HTTP authentication scheme {@code Negotiate}. Accepts SPNEGO
 * tokens, and the plain Kerberos tokens that some clients send. Supports a single round trip, which
 * is all that HTTP needs. Thread-safe.
 */
public final class SpnegoAcceptor {
  private static final GSSManager MANAGER = GSSManager.getInstance();
  private static final String SPNEGO_OID = "1.3.6.1.5.5.2";
  private static final String KERBEROS_OID = "1.2.840.113554.1.2.2";

  /**
   * The authenticated identity of the client.
   *
   * @param principal the client's principal, including its realm
   * @param reply the server's response token in Base64, if there is one, for the response header
   *     {@code WWW-Authenticate}
   */
  public record AcceptedClient(String principal, Optional<String> reply) {}

  private final KerberosLogin login;
  private final boolean sharesPrincipalWithSasl;

  private SpnegoAcceptor(KerberosLogin login, boolean sharesPrincipalWithSasl) {
    this.login = login;
    this.sharesPrincipalWithSasl = sharesPrincipalWithSasl;
  }

  /**
   * @param login login of the principal HTTP/host@REALM
   */
  public SpnegoAcceptor(KerberosLogin login) {
    this(login, false);
  }

  /**
   * Creates an acceptor for a service principal that also accepts SASL logins. An attacker could
   * intercept the first token of a SASL handshake and replay it over HTTP, where one token is
   * enough to log in. To prevent this replay, the acceptor refuses tokens that request mutual
   * authentication. SASL tokens request mutual authentication, whereas the tokens that Hive's
   * driver sends over HTTP do not.
   */
  public static SpnegoAcceptor forSaslPrincipal(KerberosLogin login) {
    return new SpnegoAcceptor(login, true);
  }

  /**
   * Verifies a client's token and returns the client's identity.
   *
   * @throws GSSException if the token is invalid or the handshake would need another round trip
   */
  public AcceptedClient accept(byte[] token) throws GSSException {
    try {
      return login.callAsPrincipal(() -> acceptAsService(token));
    } catch (GSSException e) {
      throw e;
    } catch (Exception e) {
      GSSException failure = new GSSException(GSSException.FAILURE, 0, String.valueOf(e));
      failure.initCause(e);
      throw failure;
    }
  }

  private AcceptedClient acceptAsService(byte[] token) throws GSSException {
    GSSCredential credential =
        MANAGER.createCredential(
            null,
            GSSCredential.INDEFINITE_LIFETIME,
            new Oid[] {new Oid(SPNEGO_OID), new Oid(KERBEROS_OID)},
            GSSCredential.ACCEPT_ONLY);
    GSSContext context = MANAGER.createContext(credential);
    try {
      byte[] reply = context.acceptSecContext(token, 0, token.length);
      if (!context.isEstablished()) {
        throw new GSSException(
            GSSException.NO_CONTEXT,
            0,
            "The handshake needs more than one round trip, which is not supported");
      }
      if (sharesPrincipalWithSasl && context.getMutualAuthState()) {
        throw new GSSException(
            GSSException.UNAUTHORIZED,
            0,
            "The token is refused because it requests mutual authentication, which is not allowed"
                + " over HTTP for this service principal. Request a ticket for HTTP/<host>"
                + " instead");
      }
      return new AcceptedClient(
          context.getSrcName().toString(),
          Optional.ofNullable(reply).map(Base64.getEncoder()::encodeToString));
    } finally {
      context.dispose();
      credential.dispose();
    }
  }
}
