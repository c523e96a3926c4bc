package io.nyala.server.setup.check;

import io.nyala.security.PolicyAdminCredentials;
import io.nyala.security.PolicyAdminKeys;
import io.nyala.security.SecurityKeys;
import io.nyala.security.kerberos.GroupProvider;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.ranger.client.PolicyAdminClient;
import io.nyala.security.ranger.client.PolicyTls;
import io.nyala.security.ranger.client.RestPolicySource;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.server.http.HttpKeys;
import io.nyala.server.setup.SetupArguments;
import io.nyala.server.setup.check.Checklist.Step;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.hadoop.conf.Configuration;

/**
 * Checks the two inputs of access control: the lookup of users' groups, and the access policies.
 * The policy admin is the server that stores the policies.
 */
final class PolicyChecks {
  private static final Remedies DOWNLOAD_REMEDIES =
      Remedies.of("Start the policy admin, or correct nyala.policy.admin.url.")
          .when(
              "status 401",
              "The policy admin refused the Kerberos login. Run nyala check on its host, and use"
                  + " the"
                  + " host name of its HTTP principal in nyala.policy.admin.url.")
          .when(
              "status 403",
              "Add the principal to nyala.policy.admin.engines of the policy admin. In Ranger, add"
                  + " its short name to the named key of the service.")
          .when("store is closed", "Restore the policies; see docs/operate/backup.md.")
          .when("has no service", "Set nyala.policy.service to the name of the Hive service.")
          .when(
              "PKIX",
              "Java does not trust the policy admin's certificate. Set"
                  + " nyala.policy.admin.tls.truststore; see docs/secure/logins.md.")
          .when(
              "No subject alternative",
              "Use a host name of the certificate in nyala.policy.admin.url.")
          .when("No name matching", "Use a host name of the certificate in nyala.policy.admin.url.")
          .when(
              "service ticket", "Create the principal HTTP/<host> of the policy admin in the KDC.");

  private final Checklist checklist;
  private final CheckedProcess process;
  private final SiteConfiguration site;

  /** Set by the thread of the download, if it has reached a Ranger Admin. */
  private volatile Optional<RangerChecks> rangerChecks = Optional.empty();

  PolicyChecks(Checklist checklist, CheckedProcess process) {
    this.checklist = checklist;
    this.process = process;
    this.site = process.site();
  }

  /**
   * Tests the group lookup by asking for the groups of the first configured administrator.
   * Administrators are the only users whose names the configuration contains.
   */
  void checkGroups(Step<Configuration> hadoop) {
    String remedy =
        "Check nyala.group.provider, and hadoop.security.group.mapping in core-site.xml. By"
            + " default,"
            + " Hadoop asks the operating system of this host.";
    ConfigKey<String> key =
        process.isCoordinator() ? HttpKeys.ADMINISTRATORS : PolicyAdminKeys.ADMINISTRATORS;
    checklist.check(
        "groups",
        Remedies.of(remedy),
        () -> {
          GroupProvider provider =
              IdentityResolver.createGroupProvider(site, hadoop.value(), Optional.empty());
          List<String> administrators = SetupArguments.splitList(site.get(key));
          if (administrators.isEmpty()) {
            return Finding.warning("No administrator is configured.", "Set " + key.name() + ".");
          }
          String user = administrators.get(0);
          Set<String> groups = new TreeSet<>(provider.groupsOf(user));
          return groups.isEmpty()
              ? Finding.warning(
                  "The administrator "
                      + user
                      + " has no groups, so the group lookup may not be working.",
                  remedy)
              : Finding.ok("The administrator " + user + " has the groups " + groups + ".");
        });
  }

  /** Downloads the policies as a coordinator does, but does not store them. */
  void checkDownload(Step<KerberosLogin> login) {
    String urls = site.get(SecurityKeys.POLICY_ADMIN_URL);
    Step<Finding> download =
        checklist.check("policies", DOWNLOAD_REMEDIES, () -> download(login.value(), urls));
    rangerChecks.ifPresent(checks -> checks.run(checklist));
    if (rangerChecks.isEmpty() && download.result().isPresent() && urls.contains(",")) {
      checklist.check(
          "policy admins", DOWNLOAD_REMEDIES, () -> checkAllAdmins(login.value(), urls));
    }
  }

  /**
   * Gets a change id from the first policy admin, and asks all of them about it. Changes no policy.
   * An admin that is down is only a warning, because a coordinator can start without it.
   */
  private Finding checkAllAdmins(KerberosLogin login, String urls) {
    List<PolicyAdminClient> admins =
        new PolicyAdminClient(urls, login, PolicyTls.loadTrustedCertificates(site)).splitByServer();
    String id = "";
    for (PolicyAdminClient admin : admins) {
      try {
        if (id.isEmpty()) {
          id =
              admin.call("POST", PolicyAdminClient.CHANGE_IDS_PATH, null).path("changeId").asText();
        }
        if (admin.closeChangeId(id) == PolicyAdminClient.RequestOutcome.UNKNOWN) {
          return Finding.failure(
              "The policy admins %s and %s do not share a store, so a failover would undo changes."
                  .formatted(admins.get(0).url(), admin.url()),
              "Give both the same PostgreSQL database in nyala.policy.admin.jdbc.url, and the same release.");
        }
      } catch (NyalaException e) {
        return Finding.warning(
            admin.url() + " cannot take over: " + e.getMessage(),
            "Start this policy admin, and run nyala check on its host. Its certificate must name the host.");
      }
    }
    return Finding.ok("All " + admins.size() + " policy admins answer, and share one store.");
  }

  private Finding download(KerberosLogin login, String url)
      throws IOException, InterruptedException {
    String service = site.get(SecurityKeys.POLICY_SERVICE);
    RestPolicySource source =
        new RestPolicySource(
            url,
            service,
            login,
            RestPolicySource.localPluginId(service),
            PolicyTls.loadTrustedCertificates(site),
            () -> {});
    PolicySet policies;
    try {
      policies = source.fetch(-1, -1).orElseThrow();
    } catch (java.net.ConnectException e) {
      throw new IOException("No connection is possible to " + url + ".", e);
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains("status 403")) {
        keepIfApplicable(new RangerChecks(site, login, source, Optional.empty()));
      }
      throw e;
    }
    keepIfApplicable(new RangerChecks(site, login, source, Optional.of(policies)));
    if (policies.lacksAttributes()) {
      return Finding.failure(
          "Policies need the attributes of users, which cannot be downloaded.",
          "Check userstore.download.auth.users of the service, and the server's log.");
    }
    int count = policies.allPolicies().size();
    return count == 0
        ? Finding.warning(
            "The service " + service + " has no policies, so all access is denied.",
            "Write policies; see docs/secure/policies.md.")
        : Finding.ok("The policies of " + service + " were downloaded (" + count + ").");
  }

  private void keepIfApplicable(RangerChecks checks) {
    rangerChecks = Optional.of(checks).filter(RangerChecks::isRangerAdmin);
  }

  /** Checks the settings that only a policy admin has. */
  void checkPolicyAdmin() {
    String key = PolicyAdminKeys.COORDINATOR_PRINCIPALS.name();
    String remedy = "List the full principals of all coordinators in " + key + ", without _HOST.";
    checklist.check(
        "principal lists",
        Remedies.of(remedy),
        () -> {
          List<String> principals =
              SetupArguments.splitList(site.get(PolicyAdminKeys.COORDINATOR_PRINCIPALS));
          if (principals.isEmpty()) {
            return Finding.warning(key + " lists no coordinator.", remedy);
          }
          return principals.stream()
                  .allMatch(name -> name.contains("@") && !name.contains("/_HOST@"))
              ? Finding.ok("The coordinators are " + String.join(", ", principals) + ".")
              : Finding.failure(key + " has an entry that is not a full principal.", remedy);
        });
    checklist.check(
        "policy database",
        Remedies.of("Start the database, or correct the nyala.policy.admin.jdbc keys."),
        this::checkDatabaseLogin);
  }

  private Finding checkDatabaseLogin() throws IOException {
    String url = site.get(PolicyAdminKeys.JDBC_URL);
    if (url.isEmpty() || url.startsWith("jdbc:h2:")) {
      return Finding.ok("The policies are in an H2 database, which the check does not open.");
    }
    if (!url.startsWith("jdbc:postgresql:")) {
      throw new IOException("The URL must start with 'jdbc:postgresql:' or 'jdbc:h2:'.");
    }
    String password = PolicyAdminCredentials.readDatabasePassword(site);
    try (Connection connection =
        DriverManager.getConnection(url, site.get(PolicyAdminKeys.JDBC_USER), password)) {
      String version = connection.getMetaData().getDatabaseProductVersion();
      return Finding.ok("PostgreSQL " + version + " accepted the login.");
    } catch (SQLException e) {
      // The URL can contain a password, so neither the URL nor the cause is reported.
      throw new IOException(String.valueOf(e.getMessage()).replace(url, "<URL>"));
    }
  }
}
