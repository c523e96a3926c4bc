package io.nyala.jdbc.protocol;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;

/** Logs in to Kerberos with a keytab or the ticket cache. Uses only classes of the JDK. */
final class KerberosCredentials {
  private static final String LOGIN_MODULE = "com.sun.security.auth.module.Krb5LoginModule";

  private KerberosCredentials() {}

  static Subject logIn(ConnectionOptions options) throws SQLException {
    Map<String, String> moduleOptions = new HashMap<>();
    String principal = options.userPrincipal();
    String keytab = options.keytab();
    moduleOptions.put("doNotPrompt", "true");
    moduleOptions.put("refreshKrb5Config", "true");
    if (principal != null) {
      moduleOptions.put("principal", principal);
    }
    if (keytab != null) {
      moduleOptions.put("useKeyTab", "true");
      moduleOptions.put("storeKey", "true");
      moduleOptions.put("keyTab", keytab);
    } else {
      moduleOptions.put("useTicketCache", "true");
      String cache = options.ticketCache();
      if (cache != null) {
        moduleOptions.put("ticketCache", cache);
      }
    }
    try {
      LoginContext context =
          new LoginContext(
              "nyala-jdbc", new Subject(), null, createJaasConfiguration(moduleOptions));
      context.login();
      return context.getSubject();
    } catch (LoginException e) {
      String remedy =
          keytab == null
              ? "Run kinit, or set the properties keytab and user.principal"
              : "Check that the keytab "
                  + keytab
                  + " has the current key of the principal "
                  + principal;
      throw new SQLException(
          "Kerberos login failed: " + e.getMessage() + ". " + remedy, "28000", e);
    }
  }

  private static Configuration createJaasConfiguration(Map<String, String> options) {
    AppConfigurationEntry entry =
        new AppConfigurationEntry(LOGIN_MODULE, LoginModuleControlFlag.REQUIRED, options);
    return new Configuration() {
      @Override
      public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
        return new AppConfigurationEntry[] {entry};
      }
    };
  }
}
