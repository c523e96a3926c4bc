package io.nyala.security.kerberos;

import io.nyala.security.SecurityKeys;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.identity.DelegationTokenUsers;
import io.nyala.security.identity.SafeNames;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps an authenticated name to a user name and groups. Access policies refer to these user names
 * and groups. Thread-safe.
 */
public final class IdentityResolver {
  private static final Logger LOG = LoggerFactory.getLogger(IdentityResolver.class);

  private final PrincipalMapping principalMapping;
  private final GroupProvider groupProvider;
  private final ProxyRules proxyRules;
  private final Set<String> usersWithGroups = ConcurrentHashMap.newKeySet();

  public IdentityResolver(
      PrincipalMapping principalMapping, GroupProvider groupProvider, ProxyRules proxyRules) {
    this.principalMapping = principalMapping;
    this.groupProvider = groupProvider;
    this.proxyRules = proxyRules;
  }

  /**
   * Creates an instance from the settings in {@code nyala-site.xml}.
   *
   * @param hadoopConfiguration configuration of Hadoop's user names, groups and proxy users
   * @param ownRealm realm of the process's own principal
   * @param groups the provider that the access control has too, so that it learns of lost groups
   */
  public static IdentityResolver fromConfiguration(
      SiteConfiguration configuration,
      org.apache.hadoop.conf.Configuration hadoopConfiguration,
      String ownRealm,
      GroupProvider groups) {
    return new IdentityResolver(
        PrincipalMapping.of(configuration, hadoopConfiguration, ownRealm),
        groups,
        ProxyRules.of(hadoopConfiguration));
  }

  /**
   * Returns the source of groups that is configured in {@code nyala-site.xml}.
   *
   * @param hadoopConfiguration configuration of Hadoop's group mapping
   */
  public static GroupProvider createGroupProvider(
      SiteConfiguration configuration, org.apache.hadoop.conf.Configuration hadoopConfiguration) {
    Path directory = Path.of(configuration.get(SecurityKeys.WORK_DIR), "groups");
    return createGroupProvider(configuration, hadoopConfiguration, Optional.of(directory));
  }

  /**
   * Like the other method of this name.
   *
   * @param directory keeps the groups of users; empty for a program that must write no files
   */
  public static GroupProvider createGroupProvider(
      SiteConfiguration configuration,
      org.apache.hadoop.conf.Configuration hadoopConfiguration,
      Optional<Path> directory) {
    String provider = configuration.get(SecurityKeys.GROUP_PROVIDER);
    return switch (provider) {
      case "hadoop" -> new HadoopGroupProvider(hadoopConfiguration, directory);
      case "static" ->
          StaticGroupProvider.parse(configuration.get(SecurityKeys.GROUP_STATIC_MAPPING));
      default ->
          throw new NyalaException(
              ErrorCode.INVALID_CONFIGURATION,
              "nyala.group.provider is '" + provider + "'. Set it to hadoop or static.");
    };
  }

  /**
   * Returns the identity for a Kerberos principal. Called once per session.
   *
   * @param principal the principal that the handshake authenticated, such as {@code alice@REALM}
   * @param clientAddress textual IP address
   * @throws NyalaException AUTHENTICATION_FAILED if no rule maps the principal, or the name of the
   *     user has characters that {@link SafeNames} rejects
   */
  public UserIdentity identify(String principal, String clientAddress) {
    String user = principalMapping.userOf(principal);
    return new UserIdentity(user, principal, lookUpGroups(user), clientAddress);
  }

  /**
   * Returns the short user name for an authenticated name, without a lookup of groups. Do not use
   * the result for an access decision.
   *
   * @throws NyalaException AUTHENTICATION_FAILED if the name cannot be mapped to a user
   */
  public String userOf(AuthenticatedName authenticated) {
    if (authenticated.authority() == AuthenticatedName.Authority.KERBEROS) {
      return principalMapping.userOf(authenticated.name());
    }
    return authenticated.authority() == AuthenticatedName.Authority.DELEGATION_TOKEN
        ? DelegationTokenUsers.parse(authenticated.name()).user()
        : authenticated.name();
  }

  /**
   * Returns the identity for an authenticated name.
   *
   * @throws NyalaException AUTHENTICATION_FAILED if the name cannot be mapped to a user, or has
   *     characters that {@link SafeNames} rejects
   */
  public UserIdentity identify(AuthenticatedName authenticated, String clientAddress) {
    if (authenticated.authority() == AuthenticatedName.Authority.KERBEROS) {
      return identify(authenticated.name(), clientAddress);
    }
    boolean isDelegationToken =
        authenticated.authority() == AuthenticatedName.Authority.DELEGATION_TOKEN;
    // Only a name from a delegation token can have the form "user via realUser", so only such a
    // name is parsed. Other names are used unchanged.
    DelegationTokenUsers holder =
        isDelegationToken
            ? DelegationTokenUsers.parse(authenticated.name())
            : new DelegationTokenUsers(authenticated.name(), authenticated.name());
    String user = holder.user();
    if (!SafeNames.isSafeUser(user)) {
      throw new NyalaException(
          ErrorCode.AUTHENTICATION_FAILED,
          "The login is refused because the user name contains characters that are not allowed.");
    }
    String source = authenticated.authority().name().toLowerCase(Locale.ROOT);
    UserIdentity identity =
        new UserIdentity(
            user, source + ":" + user, lookUpGroups(user), clientAddress, holder.realUser());
    return isDelegationToken ? identity.asTokenLogin() : identity;
  }

  /**
   * Returns the identity under which a proxy user impersonates another user. Access is then checked
   * for the impersonated user, with that user's groups.
   *
   * @param proxyUser the authenticated user
   * @param user the user to impersonate
   * @throws NyalaException PROXY_DENIED unless the {@code hadoop.proxyuser} settings allow this
   *     impersonation from the proxy user's client address. As in Hadoop, users who logged in by a
   *     delegation token can never impersonate others.
   */
  public UserIdentity impersonate(UserIdentity proxyUser, String user) {
    if (user.equals(proxyUser.user())) {
      return proxyUser;
    }
    if (proxyUser.isImpersonated() || proxyUser.loggedInByToken() || !SafeNames.isSafeUser(user)) {
      throw proxyDeniedError(proxyUser, user);
    }
    Set<String> groupNames = lookUpGroups(user);
    if (!proxyRules.permitsImpersonation(
        proxyUser.user(), proxyUser.clientAddress(), user, groupNames)) {
      throw proxyDeniedError(proxyUser, user);
    }
    return new UserIdentity(
        user, proxyUser.principal(), groupNames, proxyUser.clientAddress(), proxyUser.user());
  }

  private static NyalaException proxyDeniedError(UserIdentity proxyUser, String user) {
    String sanitizedUser = user.replaceAll("[^A-Za-z0-9_.@+-]", "?");
    LOG.warn(
        "{} ({}) at {} is not allowed to impersonate {}",
        proxyUser.realUser(),
        proxyUser.principal(),
        proxyUser.clientAddress(),
        sanitizedUser);
    return new NyalaException(
        ErrorCode.PROXY_DENIED,
        "Failed to validate proxy privilege of "
            + proxyUser.realUser()
            + " for "
            + sanitizedUser
            + (proxyUser.loggedInByToken()
                ? "; users who logged in with a delegation token cannot impersonate others."
                : "; check hadoop.proxyuser."
                    + proxyUser.realUser()
                    + ".hosts, .users and .groups in the server's core-site.xml."));
  }

  /**
   * Looks up the user's groups again and returns the identity with these groups. The group mapping
   * may answer from its cache.
   *
   * @throws NyalaException AUTHENTICATION_FAILED if the groups cannot be looked up. Without the
   *     groups, the user's privileges cannot be determined. ACCESS_DENIED if the user has lost all
   *     groups.
   */
  public UserIdentity withCurrentGroups(UserIdentity identity) {
    Set<String> groupNames = lookUpGroups(identity.user());
    return groupNames.equals(identity.groups()) ? identity : identity.withGroups(groupNames);
  }

  /** Returns a user who need not exist any more. Do not give access to the result. */
  public UserIdentity describe(String user) {
    return new UserIdentity(user, user, groupProvider.groupsOf(user), "");
  }

  private Set<String> lookUpGroups(String user) {
    Set<String> groupNames = groupProvider.groupsOf(user);
    if (!groupNames.isEmpty()) {
      usersWithGroups.add(user);
    } else if (groupProvider.hidesFailures() && usersWithGroups.contains(user)) {
      // Without groups, the user would keep the grants by name, and escape the masks of groups.
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          "User "
              + user
              + " has lost all groups: the account was deleted, or the directory does not answer. Try again later, or ask an administrator to add the user to a group.");
    }
    return groupNames;
  }
}
