package io.nyala.sandbox.control.data;

import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxPrincipals;
import java.io.IOException;
import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.GSSName;
import org.ietf.jgss.Oid;

/**
 * A user of the sandbox (Nyala's local test cluster) who is logged in with a keytab. An action that
 * is passed to {@link #runAsUser} runs as this user. Uses only classes of the JDK. Thread-safe
 * after the login.
 */
public final class KerberosUser {
  private static final String SPNEGO_OID = "1.3.6.1.5.5.2";

  private final String name;
  private final Sandbox sandbox;
  private final Subject subject;

  private KerberosUser(String name, Sandbox sandbox, Subject subject) {
    this.name = name;
    this.sandbox = sandbox;
    this.subject = subject;
  }

  /** Logs a user in. From then on this JVM uses the {@code krb5.conf} of the sandbox. */
  public static KerberosUser login(Sandbox sandbox, String name) throws IOException {
    System.setProperty("java.security.krb5.conf", sandbox.layout().krb5Conf().toString());
    Map<String, String> options = new HashMap<>();
    options.put("useKeyTab", "true");
    options.put("keyTab", sandbox.layout().keytab(name).toString());
    options.put("principal", SandboxPrincipals.of(name));
    options.put("storeKey", "true");
    try {
      return new KerberosUser(name, sandbox, runKerberosLoginModule(options));
    } catch (LoginException e) {
      throw new IOException("User " + name + " cannot log in: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a SPNEGO {@code Authorization} header for the person who runs this JVM, from the ticket
   * that kinit has stored. No sandbox is involved.
   */
  public static String spnegoHeaderFromTicketCache(String host) throws IOException {
    // Java ignores KRB5_CONFIG, which tools such as kinit use, so pass it as a system property.
    String krb5Conf = System.getenv("KRB5_CONFIG");
    if (krb5Conf != null) {
      System.setProperty("java.security.krb5.conf", krb5Conf);
    }
    try {
      return spnegoHeader(runKerberosLoginModule(Map.of("useTicketCache", "true")), host);
    } catch (LoginException e) {
      throw new IOException("You have no valid Kerberos ticket. Run kinit, and try again", e);
    }
  }

  /** Logs in with options of the JDK's Kerberos login module. Never asks for a password. */
  private static Subject runKerberosLoginModule(Map<String, String> credentialOptions)
      throws LoginException {
    Map<String, String> options = new HashMap<>(credentialOptions);
    options.put("doNotPrompt", "true");
    options.put("refreshKrb5Config", "true");
    Configuration configuration =
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String section) {
            return new AppConfigurationEntry[] {
              new AppConfigurationEntry(
                  "com.sun.security.auth.module.Krb5LoginModule",
                  LoginModuleControlFlag.REQUIRED,
                  options)
            };
          }
        };
    Subject subject = new Subject();
    new LoginContext("sandbox", subject, null, configuration).login();
    return subject;
  }

  /** Returns the user's short name, without the Kerberos realm. */
  public String name() {
    return name;
  }

  /** Runs an action as this user. */
  public <T> T runAsUser(PrivilegedExceptionAction<T> action) throws Exception {
    try {
      return Subject.doAs(subject, action);
    } catch (PrivilegedActionException e) {
      throw e.getException();
    }
  }

  /** Opens a connection through Nyala's JDBC driver, which performs its own Kerberos login. */
  public Connection connect(String database) throws SQLException, IOException {
    return connectTo(sandbox.jdbcUrl("nyala", database));
  }

  /** Opens a connection through Nyala's JDBC driver with the given URL. */
  public Connection connectTo(String url) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user.principal", SandboxPrincipals.of(name));
    properties.setProperty("keytab", sandbox.layout().keytab(name).toString());
    return DriverManager.getConnection(url, properties);
  }

  /**
   * Returns the value of an {@code Authorization} header that authenticates this user with SPNEGO
   * to an HTTP server on localhost.
   */
  public String spnegoAuthorizationHeader() throws IOException {
    return spnegoAuthorizationHeader("localhost");
  }

  /**
   * Returns the value of a SPNEGO {@code Authorization} header for an HTTP server on the given
   * host.
   */
  public String spnegoAuthorizationHeader(String host) throws IOException {
    return spnegoHeader(subject, host);
  }

  private static String spnegoHeader(Subject user, String host) throws IOException {
    PrivilegedExceptionAction<String> createHeader =
        () -> {
          GSSManager manager = GSSManager.getInstance();
          GSSContext context =
              manager.createContext(
                  manager.createName("HTTP@" + host, GSSName.NT_HOSTBASED_SERVICE),
                  new Oid(SPNEGO_OID),
                  null,
                  GSSContext.DEFAULT_LIFETIME);
          try {
            byte[] token = context.initSecContext(new byte[0], 0, 0);
            return "Negotiate " + Base64.getEncoder().encodeToString(token);
          } finally {
            context.dispose();
          }
        };
    try {
      return Subject.doAs(user, createHeader);
    } catch (PrivilegedActionException e) {
      throw new IOException(
          "Cannot get a Kerberos service ticket for HTTP/"
              + host
              + ": "
              + e.getException().getMessage(),
          e);
    }
  }
}
