package io.nyala.security.authentication;

import com.unboundid.ldap.sdk.FailoverServerSet;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPSearchException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.ServerSet;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import com.unboundid.ldap.sdk.SingleServerSet;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import io.nyala.security.identity.SafeNames;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks user names and passwords against an LDAP directory. A check searches for the user's entry
 * and binds as that entry. If the configuration requires membership in a group, the check also
 * looks up the user's groups. Each check uses its own connection, so that its searches never run as
 * the user of a previous check. Thread-safe.
 */
public final class LdapDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(LdapDirectory.class);
  private static final int MAX_GROUPS_SEARCHED = 1_000;

  private final SiteConfiguration configuration;
  private final ServerSet servers;
  private final String searchAccountDn;
  private final String searchAccountPassword;
  private final Set<String> requiredGroups;

  private LdapDirectory(
      SiteConfiguration configuration, ServerSet servers, String searchAccountPassword) {
    this.configuration = configuration;
    this.servers = servers;
    this.searchAccountDn = configuration.get(LdapKeys.BIND_DN);
    this.searchAccountPassword = searchAccountPassword;
    this.requiredGroups =
        Stream.of(configuration.get(LdapKeys.REQUIRED_GROUPS).split(",", -1))
            .map(name -> name.strip().toLowerCase(Locale.ROOT))
            .filter(name -> !name.isEmpty())
            .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Creates an instance from the configuration. Does not connect to an LDAP server yet.
   *
   * @throws io.nyala.spi.error.NyalaException INVALID_CONFIGURATION
   */
  public static LdapDirectory of(SiteConfiguration configuration) {
    LdapSettings.validate(configuration);
    List<ServerSet> servers = new ArrayList<>();
    for (LDAPURL url : LdapSettings.urls(configuration)) {
      boolean usesTls = url.getScheme().equals("ldaps");
      LDAPConnectionOptions options = new LDAPConnectionOptions();
      int timeout = configuration.get(LdapKeys.TIMEOUT);
      options.setConnectTimeoutMillis(timeout);
      options.setResponseTimeoutMillis(timeout);
      options.setFollowReferrals(false);
      if (usesTls) {
        options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
      }
      servers.add(
          new SingleServerSet(
              url.getHost(),
              url.getPort(),
              usesTls ? LdapSettings.tlsSocketFactory(configuration) : SocketFactory.getDefault(),
              options));
    }
    return new LdapDirectory(
        configuration,
        new FailoverServerSet(servers),
        LdapSettings.readSecret(LdapKeys.BIND_PASSWORD_FILE, configuration));
  }

  /**
   * Checks a password and returns the user name exactly as it is stored in the directory.
   *
   * @throws HttpScheme.RefusedException if the password is wrong, the user does not exist, the user
   *     is in none of the required groups, or no server answers; the message is for the log only
   */
  public String authenticate(String name, String password) throws HttpScheme.RefusedException {
    // LDAP treats a bind with an empty password as an anonymous login, which would succeed for
    // every user name.
    if (password.isEmpty() || !SafeNames.isSafeUser(name)) {
      throw new HttpScheme.RefusedException(
          "The password is empty, or the user name contains invalid characters");
    }
    try (LDAPConnection connection = servers.getConnection()) {
      bindAsSearchAccount(connection);
      SearchResultEntry entry = findUserEntry(connection, name);
      connection.bind(new SimpleBindRequest(entry.getDN(), password));
      if (!requiredGroups.isEmpty()) {
        bindAsSearchAccount(connection);
        requireGroupMembership(connection, entry.getDN());
      }
      String user = entry.getAttributeValue(configuration.get(LdapKeys.USER_ATTRIBUTE));
      if (user == null || !SafeNames.isSafeUser(user)) {
        throw new HttpScheme.RefusedException(
            entry.getDN()
                + " has no valid user name in the attribute "
                + configuration.get(LdapKeys.USER_ATTRIBUTE));
      }
      return user;
    } catch (LDAPException e) {
      if (!e.getResultCode().equals(ResultCode.INVALID_CREDENTIALS)) {
        LOG.warn("The LDAP server cannot check a password: {}", e.getExceptionMessage());
      }
      throw new HttpScheme.RefusedException(name + ": " + e.getResultCode().getName());
    }
  }

  /**
   * Refuses a user whose account an administrator has disabled. A user without an entry passes,
   * because services often exist only in the KDC. A lock after wrong passwords does not count,
   * because anybody can cause it.
   *
   * @throws NyalaException AUTHENTICATION_FAILED, also if no server answers
   */
  public void requireNotDisabled(String user) {
    String filter =
        configuration.get(LdapKeys.USER_FILTER).replace("{user}", Filter.encodeValue(user));
    try (LDAPConnection connection = servers.getConnection()) {
      bindAsSearchAccount(connection);
      if (connection
          .search(
              configuration.get(LdapKeys.USER_BASE),
              SearchScope.SUB,
              filter,
              "userAccountControl",
              "nsAccountLock",
              "pwdAccountLockedTime")
          .getSearchEntries()
          .stream()
          .anyMatch(LdapDirectory::isDisabled)) {
        throw new NyalaException(
            ErrorCode.AUTHENTICATION_FAILED,
            "The account of user "
                + user
                + " is disabled in LDAP. Enable it, or use another account.");
      }
    } catch (LDAPException e) {
      LOG.warn("The LDAP server cannot check an account: {}", e.getExceptionMessage());
      throw new NyalaException(
          ErrorCode.AUTHENTICATION_FAILED,
          "The account of user " + user + " cannot be checked in LDAP. Try again later.",
          e);
    }
  }

  /** Reads the marks of Active Directory, of FreeIPA and 389 Directory Server, and of OpenLDAP. */
  private static boolean isDisabled(SearchResultEntry entry) {
    Long flags = entry.getAttributeValueAsLong("userAccountControl");
    return (flags != null && (flags & 2) != 0)
        || "true".equalsIgnoreCase(entry.getAttributeValue("nsAccountLock"))
        || "000001010000Z".equals(entry.getAttributeValue("pwdAccountLockedTime"));
  }

  private void bindAsSearchAccount(LDAPConnection connection) throws LDAPException {
    connection.bind(new SimpleBindRequest(searchAccountDn, searchAccountPassword));
  }

  private SearchResultEntry findUserEntry(LDAPConnection connection, String name)
      throws LDAPException, HttpScheme.RefusedException {
    List<SearchResultEntry> entries =
        search(
            connection,
            LdapKeys.USER_BASE,
            configuration.get(LdapKeys.USER_FILTER).replace("{user}", Filter.encodeValue(name)),
            configuration.get(LdapKeys.USER_ATTRIBUTE),
            2);
    if (entries.size() != 1) {
      throw new HttpScheme.RefusedException(
          entries.isEmpty()
              ? "The directory has no entry for " + name
              : "The directory has more than one entry for " + name);
    }
    return entries.get(0);
  }

  private List<SearchResultEntry> search(
      LDAPConnection connection,
      io.nyala.spi.config.ConfigKey<String> base,
      String filter,
      String attribute,
      int limit)
      throws LDAPException {
    SearchRequest request =
        new SearchRequest(
            configuration.get(base), SearchScope.SUB, Filter.create(filter), attribute);
    request.setSizeLimit(limit);
    try {
      return connection.search(request).getSearchEntries();
    } catch (LDAPSearchException e) {
      if (e.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED)) {
        return e.getSearchEntries();
      }
      throw e;
    }
  }

  private void requireGroupMembership(LDAPConnection connection, String entry)
      throws LDAPException, HttpScheme.RefusedException {
    Set<String> visitedGroups = new HashSet<>();
    Deque<String> pendingEntries = new ArrayDeque<>(List.of(entry));
    while (!pendingEntries.isEmpty() && visitedGroups.size() < MAX_GROUPS_SEARCHED) {
      String filter =
          configuration
              .get(LdapKeys.GROUP_FILTER)
              .replace("{dn}", Filter.encodeValue(pendingEntries.remove()));
      String attribute = configuration.get(LdapKeys.GROUP_ATTRIBUTE);
      for (SearchResultEntry group :
          search(connection, LdapKeys.GROUP_BASE, filter, attribute, MAX_GROUPS_SEARCHED)) {
        String name = group.getAttributeValue(attribute);
        if (name != null && requiredGroups.contains(name.toLowerCase(Locale.ROOT))) {
          return;
        }
        if (visitedGroups.add(group.getDN()) && configuration.get(LdapKeys.FOLLOW_NESTED_GROUPS)) {
          pendingEntries.add(group.getDN());
        }
      }
    }
    throw new HttpScheme.RefusedException(entry + " is not a member of any required group");
  }
}
