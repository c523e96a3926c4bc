package io.nyala.jdbc;

import io.nyala.jdbc.discovery.DiscoveredServer;
import io.nyala.jdbc.discovery.ServerAddress;
import io.nyala.jdbc.protocol.ConnectionOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A parsed and validated JDBC URL with its connection properties. If the URL has several hosts,
 * {@link #servers} returns a copy for each coordinator. Immutable.
 */
final class ConnectionUrl implements ConnectionOptions {
  static final String URL_PREFIX = "jdbc:nyala:";
  private static final int DEFAULT_PORT = 10000;
  private static final int DEFAULT_ZOOKEEPER_PORT = 2181;

  /**
   * The driver trusts a server principal that it has read from ZooKeeper only if the principal has
   * this prefix. For any other principal, the user must set the property {@code principal}.
   */
  private static final String DISCOVERED_PRINCIPAL_PREFIX = "nyala/_HOST@";

  private static final Pattern URL_PATTERN =
      Pattern.compile("jdbc:nyala://([^/;?#]+)(?:/([^;]*))?((?:;[^;]*)*)");

  /** The URL without its properties, which can contain secrets. Used in messages. */
  private final String displayUrl;

  /** The hosts of the URL: coordinators, or ZooKeeper servers. */
  private final List<ServerAddress> listedAddresses;

  /**
   * The server to connect to. It is the first listed host, except in the copies that {@link
   * #servers} returns.
   */
  private final ServerAddress address;

  private final String database;
  private final Map<DriverProperty, String> properties;

  /** Session settings for the server, given as {@code set.<name>=<value>}. */
  private final Map<String, String> settings;

  private ConnectionUrl(
      String displayUrl,
      List<ServerAddress> listedAddresses,
      ServerAddress address,
      String database,
      Map<DriverProperty, String> properties,
      Map<String, String> settings) {
    this.displayUrl = displayUrl;
    this.listedAddresses = listedAddresses;
    this.address = address;
    this.database = database;
    this.properties = properties;
    this.settings = settings;
  }

  /** Returns whether a URL is meant for this driver. */
  static boolean isNyalaUrl(String url) {
    return url != null && url.startsWith(URL_PREFIX);
  }

  static ConnectionUrl parse(String url, Properties givenProperties) throws SQLException {
    Matcher matcher = URL_PATTERN.matcher(url);
    if (!matcher.matches()) {
      throw invalidUrlError(
          "The JDBC URL is invalid. Use the form"
              + " jdbc:nyala://host:port/database;name=value;name=value");
    }
    String database = matcher.group(2) == null ? "" : matcher.group(2);
    Map<DriverProperty, String> properties = new EnumMap<>(DriverProperty.class);
    Map<String, String> settings = new LinkedHashMap<>();
    for (String name :
        givenProperties == null
            ? new Properties().stringPropertyNames()
            : givenProperties.stringPropertyNames()) {
      putProperty(properties, settings, name, givenProperties.getProperty(name));
    }
    for (String part : matcher.group(3).split(";")) {
      if (!part.isBlank()) {
        int equalsIndex = part.indexOf('=');
        if (equalsIndex <= 0) {
          throw invalidUrlError(
              // The message omits the malformed part, because it may be the rest of a password that
              // contains a semicolon.
              "A part of the URL between two semicolons does not have the form name=value. Pass a"
                  + " value that contains a semicolon as a connection property");
        }
        putProperty(
            properties,
            settings,
            part.substring(0, equalsIndex).trim(),
            part.substring(equalsIndex + 1));
      }
    }
    List<ServerAddress> addresses =
        ServerAddress.parseList(
            matcher.group(1), usesZooKeeper(properties) ? DEFAULT_ZOOKEEPER_PORT : DEFAULT_PORT);
    String hosts = addresses.stream().map(ServerAddress::toString).collect(Collectors.joining(","));
    ConnectionUrl parsed =
        new ConnectionUrl(
            "jdbc:nyala://" + hosts + "/" + database,
            addresses,
            addresses.get(0),
            database.isEmpty() ? "default" : database,
            properties,
            settings);
    parsed.validate();
    return parsed;
  }

  private static void putProperty(
      Map<DriverProperty, String> properties,
      Map<String, String> settings,
      String name,
      String value)
      throws SQLException {
    if (name.startsWith(DriverProperty.SETTING_PREFIX)) {
      settings.put(name.substring(DriverProperty.SETTING_PREFIX.length()), value.trim());
      return;
    }
    Optional<DriverProperty> property = DriverProperty.findByKey(name);
    if (property.isEmpty()) {
      throw invalidUrlError(
          "Unknown connection property '"
              + name
              + "'. The valid properties are "
              + DriverProperty.commaSeparatedKeys()
              + ". To pass a session setting, write set.<name>=<value>");
    }
    properties.put(
        property.get(), property.get() == DriverProperty.PASSWORD ? value : value.trim());
  }

  private void validate() throws SQLException {
    requireOneOf(DriverProperty.AUTHENTICATION, "kerberos", "password", "jwt", "none");
    requireOneOf(DriverProperty.TRANSPORT, "binary", "http");
    requireOneOf(DriverProperty.SSL, "true", "false");
    if (!usesZooKeeper(properties)) {
      requireOneOf(DriverProperty.SERVICE_DISCOVERY_MODE, "none", "zooKeeper");
    }
    requireOneOf(DriverProperty.HOST_ORDER, "random", "listed");
    requireOneOf(DriverProperty.FAILOVER, "auto", "true", "false");
    getNonNegativeInt(DriverProperty.FAILOVER_TIMEOUT);
    getNonNegativeInt(DriverProperty.LIVENESS_TIMEOUT);
    if (get(DriverProperty.KEYTAB) != null && get(DriverProperty.USER_PRINCIPAL) == null) {
      throw invalidUrlError(
          "The property user.principal is missing. Set it to the principal of the keytab,"
              + " such as etl@REALM");
    }
    requireOneOf(DriverProperty.SASL_QOP, "auth", "auth-int", "auth-conf");
    getNonNegativeInt(DriverProperty.CONNECT_TIMEOUT);
    getNonNegativeInt(DriverProperty.SOCKET_TIMEOUT);
    getNonNegativeInt(DriverProperty.QUERY_TIMEOUT);
    if (getNonNegativeInt(DriverProperty.FETCH_SIZE) == 0) {
      throw invalidUrlError("The property fetchSize is 0. Set it to 1 or more");
    }
  }

  private static boolean usesZooKeeper(Map<DriverProperty, String> properties) {
    return "zooKeeper".equalsIgnoreCase(properties.get(DriverProperty.SERVICE_DISCOVERY_MODE));
  }

  @Override
  public List<ConnectionOptions> servers() throws SQLException {
    List<ConnectionOptions> servers = new ArrayList<>();
    if (usesZooKeeper(properties)) {
      int livenessMillis = livenessTimeoutMillis();
      for (DiscoveredServer published :
          DiscoveredServer.readAll(
              listedAddresses,
              get(DriverProperty.ZOOKEEPER_NAMESPACE),
              livenessMillis > 0 ? livenessMillis : connectTimeoutMillis())) {
        servers.add(forDiscoveredServer(published));
      }
    } else {
      for (ServerAddress listed : listedAddresses) {
        servers.add(copyForServer(listed, properties));
      }
    }
    if (get(DriverProperty.HOST_ORDER).equals("random")) {
      Collections.shuffle(servers);
    }
    return servers;
  }

  /**
   * Returns the connection options for a server whose address was read from ZooKeeper. An attacker
   * on the network could change ZooKeeper's answer to name any server. The properties that the user
   * has set must therefore be enough to verify the server's identity.
   */
  ConnectionUrl forDiscoveredServer(DiscoveredServer published) throws SQLException {
    ConnectionUrl url = copyForServer(published.address(), withPublishedSettings(published));
    String missing =
        url.adviceForUnverifiableServer(properties.containsKey(DriverProperty.PRINCIPAL));
    if (missing != null && !listedAddresses.stream().allMatch(ConnectionUrl::isKnownLoopback)) {
      throw invalidUrlError(
          "The driver does not log in at "
              + published.address()
              + ", because ZooKeeper's answer is not authenticated and could name an "
              + "attacker's server. "
              + missing);
    }
    return url;
  }

  /**
   * Returns a message that names the properties that the user must set before the driver can verify
   * the server's identity. Returns null if no property is missing.
   */
  private String adviceForUnverifiableServer(boolean isPrincipalGiven) {
    // A fake server could log in as the user by replaying a password, a web token, or a Kerberos
    // token sent over HTTP.
    boolean sendsReusableCredentials =
        usesKerberos()
            ? usesHttp() && !saslQop().equals("auth")
            : !authenticationMethod().equals("none");
    if (sendsReusableCredentials && (!usesTls() || trustStore() == null)) {
      return "Set ssl=true, and set trustStore to a file that trusts only the coordinators' "
          + "certificates";
    }
    if (usesKerberos()
        && !isPrincipalGiven
        && !get(DriverProperty.PRINCIPAL).startsWith(DISCOVERED_PRINCIPAL_PREFIX)) {
      return "Set the property principal to the coordinators' principal, such as hive/_HOST@REALM";
    }
    return null;
  }

  private static boolean isKnownLoopback(ServerAddress server) {
    try {
      return InetAddress.getByName(server.host()).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /**
   * Returns the user's connection properties, merged with the settings that the server has
   * published in ZooKeeper. The user's values take precedence. The published SASL protection level
   * ({@code saslQop}) is never used, because ZooKeeper's answer is not authenticated.
   */
  private Map<DriverProperty, String> withPublishedSettings(DiscoveredServer published)
      throws SQLException {
    Map<DriverProperty, String> merged = new EnumMap<>(DriverProperty.class);
    String transport = published.usesHttp() ? "http" : "binary";
    merged.put(DriverProperty.TRANSPORT, transport);
    merged.put(DriverProperty.SSL, Boolean.toString(published.usesTls()));
    merged.put(DriverProperty.HTTP_PATH, published.httpPath());
    merged.put(DriverProperty.PRINCIPAL, published.principal());
    merged.values().removeIf(Objects::isNull);
    merged.putAll(properties);
    if (!merged.get(DriverProperty.TRANSPORT).equals(transport)) {
      throw invalidUrlError(
          "The ZooKeeper namespace "
              + get(DriverProperty.ZOOKEEPER_NAMESPACE)
              + " lists ports for transport="
              + transport
              + ". Remove the property transport, or set zooKeeperNamespace to the namespace for"
              + " the transport that you want");
    }
    return merged;
  }

  private ConnectionUrl copyForServer(
      ServerAddress server, Map<DriverProperty, String> allProperties) throws SQLException {
    ConnectionUrl url =
        new ConnectionUrl(displayUrl, listedAddresses, server, database, allProperties, settings);
    url.checkCredentials();
    if (url.usesKerberos()) {
      url.checkPrincipal();
    }
    return url;
  }

  private void checkPrincipal() throws SQLException {
    String principal = get(DriverProperty.PRINCIPAL);
    if (principal == null) {
      throw invalidUrlError(
          "The property principal is missing. Add the Kerberos principal of the server,"
              + " such as ;principal=nyala/"
              + (listedAddresses.size() > 1 ? "_HOST" : host())
              + "@REALM");
    }
    if (!principal.matches("[^/@]+/[^/@]+(@[^/@]+)?")) {
      throw invalidUrlError(
          "The property principal has the invalid value '"
              + principal
              + "'. Use the form name/host@REALM");
    }
  }

  /**
   * Returns whether the connection should switch to another coordinator when its current
   * coordinator fails.
   */
  @Override
  public boolean asksForFailover() {
    String failover = get(DriverProperty.FAILOVER);
    return failover.equals("auto")
        ? listedAddresses.size() > 1 || usesZooKeeper(properties)
        : failover.equals("true");
  }

  @Override
  public int failoverTimeoutMillis() throws SQLException {
    return toTimeoutMillis(getNonNegativeInt(DriverProperty.FAILOVER_TIMEOUT));
  }

  @Override
  public int livenessTimeoutMillis() throws SQLException {
    return asksForFailover()
        ? toTimeoutMillis(getNonNegativeInt(DriverProperty.LIVENESS_TIMEOUT))
        : 0;
  }

  private void requireOneOf(DriverProperty property, String... values) throws SQLException {
    if (!Arrays.asList(values).contains(get(property))) {
      throw invalidUrlError(
          "The property "
              + property.key()
              + " has the invalid value '"
              + get(property)
              + "'. Set it to "
              + String.join(" or ", values));
    }
  }

  /**
   * Checks that a required password or token is present, and that it is sent only over TLS or to a
   * loopback address. Kerberos over HTTP also needs TLS or a loopback address, because Kerberos
   * does not encrypt HTTP traffic. The user can waive this requirement for Kerberos by setting
   * {@code saslQop=auth}.
   */
  private void checkCredentials() throws SQLException {
    String authentication = get(DriverProperty.AUTHENTICATION);
    boolean usesPassword = authentication.equals("password");
    boolean usesToken = authentication.equals("jwt");
    if (usesPassword
        && (get(DriverProperty.USER) == null
            || get(DriverProperty.PASSWORD) == null
            || get(DriverProperty.PASSWORD).isEmpty())) {
      throw invalidUrlError(
          "The user name or the password is missing. With auth=password, set the properties user"
              + " and password");
    }
    if (usesToken && get(DriverProperty.TOKEN) == null && get(DriverProperty.TOKEN_FILE) == null) {
      throw invalidUrlError(
          "The JSON web token is missing. With auth=jwt, set the property token or tokenFile");
    }
    if (usesToken && !usesHttp()) {
      throw invalidUrlError("auth=jwt works only over HTTP. Set the property transport to http");
    }
    if ((usesPassword || usesToken) && !usesTls() && !isLoopback()) {
      throw invalidUrlError(
          "auth="
              + authentication
              + " requires ssl=true. Without TLS, the password or token would be sent unencrypted");
    }
    if (usesKerberos()
        && usesHttp()
        && !get(DriverProperty.SASL_QOP).equals("auth")
        && !usesTls()
        && !isLoopback()) {
      throw invalidUrlError(
          "Cannot connect with transport=http and without TLS, because statements, rows and the"
              + " session cookie would be sent"
              + " unencrypted. Add ssl=true. If you trust the network, you can instead"
              + " add saslQop=auth to allow unencrypted traffic");
    }
  }

  private boolean isLoopback() throws SQLException {
    try {
      return InetAddress.getByName(host()).isLoopbackAddress();
    } catch (UnknownHostException e) {
      throw new SQLException("The host " + host() + " cannot be resolved", "08001", e);
    }
  }

  @Override
  public boolean usesTls() {
    return get(DriverProperty.SSL).equals("true");
  }

  /** Returns the value of a numeric property, such as a timeout in seconds or the fetch size. */
  int getNonNegativeInt(DriverProperty property) throws SQLException {
    String text = get(property);
    if (!text.matches("\\d{1,7}")) {
      throw invalidUrlError(
          "The property "
              + property.key()
              + " has the invalid value '"
              + text
              + "'. Set it to a number from 0 to 9999999");
    }
    return Integer.parseInt(text);
  }

  /**
   * Returns how long to wait for the connection, in milliseconds. The property {@code
   * connectTimeout} has precedence over JDBC's login timeout.
   */
  @Override
  public int connectTimeoutMillis() throws SQLException {
    int loginTimeoutSeconds = DriverManager.getLoginTimeout();
    boolean hasConnectTimeout = properties.containsKey(DriverProperty.CONNECT_TIMEOUT);
    return toTimeoutMillis(
        loginTimeoutSeconds > 0 && !hasConnectTimeout
            ? loginTimeoutSeconds
            : getNonNegativeInt(DriverProperty.CONNECT_TIMEOUT));
  }

  String get(DriverProperty property) {
    return properties.getOrDefault(property, property.defaultValue());
  }

  @Override
  public boolean usesKerberos() {
    return authenticationMethod().equals("kerberos");
  }

  @Override
  public String serverPrincipal() throws SQLException {
    String principal = get(DriverProperty.PRINCIPAL);
    if (!principal.contains("/_HOST")) {
      return principal;
    }
    try {
      String canonicalHostName = InetAddress.getByName(host()).getCanonicalHostName();
      return principal.replace("/_HOST", "/" + canonicalHostName.toLowerCase(Locale.ROOT));
    } catch (UnknownHostException e) {
      throw new SQLException("The host " + host() + " cannot be resolved", "08001", e);
    }
  }

  @Override
  public String displayUrl() {
    return displayUrl;
  }

  @Override
  public String host() {
    return address.host();
  }

  @Override
  public int port() {
    return address.port();
  }

  @Override
  public String address() {
    return address.toString();
  }

  @Override
  public String database() {
    return database;
  }

  @Override
  public Map<String, String> settings() {
    return settings;
  }

  @Override
  public boolean usesHttp() {
    return get(DriverProperty.TRANSPORT).equals("http");
  }

  @Override
  public String httpPath() {
    return get(DriverProperty.HTTP_PATH);
  }

  @Override
  public String trustStore() {
    return get(DriverProperty.TRUST_STORE);
  }

  @Override
  public String trustStorePassword() {
    return get(DriverProperty.TRUST_STORE_PASSWORD);
  }

  @Override
  public String authenticationMethod() {
    return get(DriverProperty.AUTHENTICATION);
  }

  @Override
  public String user() {
    return get(DriverProperty.USER);
  }

  @Override
  public String password() {
    return get(DriverProperty.PASSWORD);
  }

  @Override
  public String token() {
    return get(DriverProperty.TOKEN);
  }

  @Override
  public String tokenFile() {
    return get(DriverProperty.TOKEN_FILE);
  }

  @Override
  public String userPrincipal() {
    return get(DriverProperty.USER_PRINCIPAL);
  }

  @Override
  public String keytab() {
    return get(DriverProperty.KEYTAB);
  }

  @Override
  public String ticketCache() {
    return get(DriverProperty.TICKET_CACHE);
  }

  @Override
  public String saslQop() {
    return get(DriverProperty.SASL_QOP);
  }

  @Override
  public String proxyUser() {
    return get(DriverProperty.PROXY_USER);
  }

  @Override
  public int socketTimeoutMillis() throws SQLException {
    return toTimeoutMillis(getNonNegativeInt(DriverProperty.SOCKET_TIMEOUT));
  }

  /**
   * Converts a timeout from seconds to milliseconds. A socket timeout is an int of milliseconds, so
   * the result is capped at about 24 days.
   */
  private static int toTimeoutMillis(int seconds) {
    return (int) Math.min(seconds * 1000L, Integer.MAX_VALUE);
  }

  private static SQLException invalidUrlError(String message) {
    return new SQLException(message, "08001");
  }
}
