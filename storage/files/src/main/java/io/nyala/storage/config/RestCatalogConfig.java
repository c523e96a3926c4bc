package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Settings of one Iceberg REST catalog. The settings say where the catalog's secret (a bearer token
 * or an OAuth2 client secret) is stored. The settings never contain the secret itself.
 *
 * @param name the catalog's name, which is the prefix of its database names. The namespace {@code
 *     sales} appears as the database {@code <name>__sales}
 * @param warehouse the warehouse that Nyala requests from the catalog; may be empty
 * @param directories the directories that may contain the catalog's tables
 * @param secretFile the file with the bearer token or the client secret; may be empty
 * @param secretAlias the name under which Hadoop's credential store holds the bearer token or the
 *     client secret; may be empty
 * @param oauthClient the OAuth2 client to which the configured secret belongs; empty if the secret
 *     is a bearer token
 * @param truststore the file with the trusted certificates; empty to use the certificates of the
 *     Java runtime
 * @param timeoutMillis longest wait for one answer
 */
public record RestCatalogConfig(
    String name,
    URI uri,
    String warehouse,
    List<String> directories,
    String secretFile,
    String secretAlias,
    Optional<OAuthClient> oauthClient,
    String truststore,
    int timeoutMillis) {

  /** The client that asks an OAuth2 server for access tokens. The scope may be empty. */
  public record OAuthClient(URI tokenUri, String clientId, String scope) {}

  private static final String PREFIX = "nyala.iceberg.rest." + ConfigKey.INSTANCE_PLACEHOLDER + ".";
  private static final Pattern LOOPBACK_HOST_PATTERN =
      Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}|\\[::1]");

  private static final ConfigKey<String> CATALOG_URI =
      ConfigKey.string(
          PREFIX + "uri",
          "",
          "Base URL of an Iceberg REST catalog, without /v1. http:// is allowed on loopback only."
              + " Replace NAME in these keys with a name of lower-case letters and digits. The"
              + " catalog's namespace sales then appears as the database NAME__sales.");
  private static final ConfigKey<String> WAREHOUSE =
      ConfigKey.string(
          PREFIX + "warehouse",
          "",
          "Warehouse that Nyala requests from the catalog. Needed if the catalog serves"
              + " several warehouses.");
  private static final ConfigKey<String> DIRECTORIES =
      ConfigKey.string(
          PREFIX + "directories",
          "",
          "Comma-separated list of directories. Every table of the catalog must be stored"
              + " below one of them. Required. Statements cannot name these directories as a"
              + " location.");
  private static final ConfigKey<String> SECRET_FILE =
      ConfigKey.string(
          PREFIX + "secret.file",
          "",
          "File whose first line is the bearer token, or the secret of the OAuth2 client.");
  private static final ConfigKey<String> SECRET_ALIAS =
      ConfigKey.string(
          PREFIX + "secret.alias",
          "",
          "Alternative to secret.file: the alias of the secret in Hadoop's credential"
              + " store, which is configured with hadoop.security.credential.provider.path.");
  private static final ConfigKey<String> CLIENT_ID =
      ConfigKey.string(
          PREFIX + "oauth2.client.id",
          "",
          "OAuth2 client id with which Nyala requests access tokens from oauth2.token.uri. If it"
              + " is empty, Nyala sends the configured secret itself as the bearer token.");
  private static final ConfigKey<String> TOKEN_URI =
      ConfigKey.string(
          PREFIX + "oauth2.token.uri",
          "",
          "URL of the OAuth2 token endpoint. Required with oauth2.client.id.");
  private static final ConfigKey<String> SCOPE =
      ConfigKey.string(PREFIX + "oauth2.scope", "catalog", "OAuth2 scope; empty for none.");
  private static final ConfigKey<String> TRUSTSTORE =
      ConfigKey.string(
          PREFIX + "truststore",
          "",
          "PEM file with the trusted certificates for the catalog and the token endpoint. If empty,"
              + " the certificates of the Java runtime are trusted.");
  private static final ConfigKey<Integer> TIMEOUT =
      ConfigKey.integer(
          PREFIX + "timeout",
          30_000,
          100,
          3_600_000,
          "ms",
          "Longest wait for one answer of the catalog or the token endpoint.");

  static final List<ConfigKey<?>> KEYS =
      List.of(
          CATALOG_URI,
          WAREHOUSE,
          DIRECTORIES,
          SECRET_FILE,
          SECRET_ALIAS,
          CLIENT_ID,
          TOKEN_URI,
          SCOPE,
          TRUSTSTORE,
          TIMEOUT);

  public RestCatalogConfig {
    directories = List.copyOf(directories);
  }

  /**
   * Returns the full name of this catalog's configuration key with the given suffix, such as {@code
   * secret.file}.
   */
  public String keyName(String suffix) {
    return PREFIX.replace(ConfigKey.INSTANCE_PLACEHOLDER, name) + suffix;
  }

  /** Returns the settings of all catalogs for which the site file has a key. */
  static List<RestCatalogConfig> allFrom(SiteConfiguration site) {
    return site.instanceNames(KEYS).stream().map(name -> from(site, name)).toList();
  }

  private static RestCatalogConfig from(SiteConfiguration site, String name) {
    List<String> directories = site.getList(DIRECTORIES.forInstance(name));
    if (directories.isEmpty()) {
      throw invalidKeyError(DIRECTORIES.forInstance(name), "must name at least one directory");
    }
    String secretFile = site.get(SECRET_FILE.forInstance(name));
    String secretAlias = site.get(SECRET_ALIAS.forInstance(name));
    if (!secretFile.isEmpty() && !secretAlias.isEmpty()) {
      throw invalidKeyError(
          SECRET_ALIAS.forInstance(name), "must not be set together with secret.file");
    }
    String clientId = site.get(CLIENT_ID.forInstance(name));
    if (clientId.isEmpty() && !site.get(TOKEN_URI.forInstance(name)).isEmpty()) {
      throw invalidKeyError(
          TOKEN_URI.forInstance(name), "requires that oauth2.client.id is also set");
    }
    if (!clientId.isEmpty() && secretFile.isEmpty() && secretAlias.isEmpty()) {
      throw invalidKeyError(
          CLIENT_ID.forInstance(name), "requires that secret.file or secret.alias is also set");
    }
    return new RestCatalogConfig(
        name,
        readUrl(site, CATALOG_URI.forInstance(name)),
        site.get(WAREHOUSE.forInstance(name)),
        directories,
        secretFile,
        secretAlias,
        clientId.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new OAuthClient(
                    readUrl(site, TOKEN_URI.forInstance(name)),
                    clientId,
                    site.get(SCOPE.forInstance(name)))),
        site.get(TRUSTSTORE.forInstance(name)),
        site.get(TIMEOUT.forInstance(name)));
  }

  /** Reads a URL. Errors do not quote the value, because it might contain a password. */
  private static URI readUrl(SiteConfiguration site, ConfigKey<String> key) {
    URI uri;
    try {
      uri = new URI(site.get(key));
    } catch (URISyntaxException e) {
      throw invalidKeyError(key, "is not a URL");
    }
    if (uri.getHost() == null
        || uri.getUserInfo() != null
        || uri.getQuery() != null
        || uri.getFragment() != null) {
      throw invalidKeyError(
          key, "must be a URL with a host, and without a user, password or query string");
    }
    if (!"https".equals(uri.getScheme())
        && !("http".equals(uri.getScheme())
            && LOOPBACK_HOST_PATTERN.matcher(uri.getHost()).matches())) {
      throw invalidKeyError(key, "must begin with https://, unless its host is a loopback address");
    }
    return uri;
  }

  private static NyalaException invalidKeyError(ConfigKey<?> key, String reason) {
    return new NyalaException(
        ErrorCode.INVALID_CONFIGURATION, "Configuration key " + key.name() + " " + reason);
  }
}
