package io.nyala.jdbc.protocol;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.sql.SQLException;
import java.util.Base64;
import java.util.Map;
import javax.security.auth.Subject;
import org.apache.thrift.transport.TTransportException;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.Oid;

/** Creates the headers that authenticate the user to a server over HTTP. */
final class HttpCredentials {
  private static final String KERBEROS_OID = "1.2.840.113554.1.2.2";
  private static final String KRB5_PRINCIPAL_NAME_OID = "1.2.840.113554.1.2.2.1";

  private static final Map<String, String> LOGIN_REFUSED_MESSAGES =
      Map.of(
          "kerberos",
              "The server refused the Kerberos ticket. Check that the connection property"
                  + " 'principal' is correct, that klist shows a valid ticket, and that the clocks"
                  + " of client and server agree",
          "password", "The server refused the user name or the password",
          "jwt",
              "The server refused the web token (JWT). Check that the token has not expired and"
                  + " that it was issued for this service");

  private final ConnectionOptions options;
  private final String authenticationMethod;

  private HttpCredentials(ConnectionOptions options) {
    this.options = options;
    this.authenticationMethod = options.authenticationMethod();
  }

  /**
   * @throws SQLException with SQLSTATE 28000 if the Kerberos login fails
   */
  static HttpCredentials of(ConnectionOptions options) throws SQLException {
    if (options.usesKerberos()) {
      // Log in now, so that a missing ticket or keytab is reported as a login error and not as a
      // failure of the first HTTP request.
      KerberosCredentials.logIn(options);
    }
    return new HttpCredentials(options);
  }

  /**
   * Creates the authentication headers for one request. The headers are not cached: a Kerberos
   * token can be used only once, and the file with the web token (JWT) may change.
   */
  Map<String, String> createAuthenticationHeaders() throws TTransportException {
    if (authenticationMethod.equals("kerberos")) {
      return authorizationHeader(
          "Negotiate " + Base64.getEncoder().encodeToString(createKerberosToken()));
    }
    if (authenticationMethod.equals("password")) {
      String userAndPassword = options.user() + ":" + options.password();
      return authorizationHeader(
          "Basic "
              + Base64.getEncoder()
                  .encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8)));
    }
    return authenticationMethod.equals("jwt")
        ? authorizationHeader("Bearer " + readWebToken())
        : Map.of();
  }

  private static Map<String, String> authorizationHeader(String value) {
    return Map.of("Authorization", value);
  }

  private String readWebToken() throws TTransportException {
    String file = options.tokenFile();
    if (file == null) {
      return options.token();
    }
    try {
      return Files.readString(Path.of(file)).strip();
    } catch (IOException e) {
      throw new TTransportException(
          "cannot read the token file " + file + " (property tokenFile)", e);
    }
  }

  @SuppressWarnings("removal")
  private byte[] createKerberosToken() throws TTransportException {
    try {
      Subject subject = KerberosCredentials.logIn(options);
      String serverPrincipal = options.serverPrincipal();
      return Subject.doAs(
          subject, (PrivilegedExceptionAction<byte[]>) () -> createKerberosToken(serverPrincipal));
    } catch (PrivilegedActionException | SQLException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new TTransportException(
          "cannot get a Kerberos ticket for the server: "
              + cause.getMessage()
              + ". Check that the connection property 'principal' is correct and that klist shows"
              + " a valid ticket",
          e);
    }
  }

  /**
   * Creates a Kerberos token that does not request mutual authentication.
   *
   * <p>Normally the server's HTTP port and its binary (Thrift over TCP) port have the same
   * principal, such as nyala/host. In that case the HTTP port refuses tokens that request mutual
   * authentication. The refusal prevents a replay attack: logins at the binary port use tokens that
   * request mutual authentication, and an attacker could otherwise intercept such a token and reuse
   * it over HTTP.
   */
  private static byte[] createKerberosToken(String serverPrincipal) throws GSSException {
    GSSManager manager = GSSManager.getInstance();
    Oid mechanism = new Oid(KERBEROS_OID);
    GSSContext context =
        manager.createContext(
            manager.createName(serverPrincipal, new Oid(KRB5_PRINCIPAL_NAME_OID)),
            mechanism,
            null,
            GSSContext.DEFAULT_LIFETIME);
    try {
      context.requestMutualAuth(false);
      return context.initSecContext(new byte[0], 0, 0);
    } finally {
      context.dispose();
    }
  }

  String loginRefusedMessage() {
    return LOGIN_REFUSED_MESSAGES.getOrDefault(
        authenticationMethod,
        "The server requires authentication. Set the property auth to kerberos, password"
            + " or jwt");
  }
}
