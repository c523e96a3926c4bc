package io.nyala.storage.jdbc.dialect;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a JDBC URL. The URL that the user wrote is never passed to a driver. The driver gets
 * a URL that is rebuilt from these parts, so it cannot connect to a server that {@link #servers}
 * does not list.
 *
 * <p>Error messages do not repeat the URL, because users put passwords into URLs.
 *
 * @param scheme the text between {@code jdbc:} and the servers, such as {@code postgresql://}
 * @param path the text after the servers, such as {@code /sales}; may be empty
 * @param parameters the driver's parameters, limited to those that the dialect permits
 */
public record JdbcUrl(
    DatabaseDialect dialect,
    String scheme,
    List<Server> servers,
    String path,
    Map<String, String> parameters) {
  private static final int MAX_LENGTH = 4096;
  private static final Pattern SERVER_PATTERN =
      Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]*|\\[[0-9A-Fa-f:.]+\\])(?::([0-9]{1,5}))?");
  private static final Pattern PARAMETER_PATTERN =
      Pattern.compile("([A-Za-z][A-Za-z0-9_.]{0,63})=(.*)", Pattern.DOTALL);
  private static final Pattern PARAMETER_VALUE_PATTERN =
      Pattern.compile("[A-Za-z0-9_.,* -]{1,256}");

  /** A host, in lower case, and a port. An IPv6 address has its brackets. */
  public record Server(String host, int port) {
    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  public JdbcUrl {
    servers = List.copyOf(servers);
    parameters = Map.copyOf(parameters);
    // With "..", "//" or "/./", a user could spell a path differently and evade its access
    // policies.
    if (path.contains("..") || path.contains("//") || path.contains("/./")) {
      throw invalidUrlError("the name of the database must not contain .., // or /./");
    }
  }

  /**
   * Parses a URL of any dialect.
   *
   * @throws NyalaException SEMANTIC_ERROR if the form or a parameter is not permitted
   */
  public static JdbcUrl parse(String text) {
    if (text.length() > MAX_LENGTH) {
      throw invalidUrlError("it has more than " + MAX_LENGTH + " characters");
    }
    for (DatabaseDialect dialect : DatabaseDialects.ALL) {
      if (dialect.urlPrefixes().stream().anyMatch(text::startsWith)) {
        return dialect.parseUrl(text);
      }
    }
    throw invalidUrlError(
        "it must begin with one of "
            + DatabaseDialects.ALL.stream()
                .flatMap(dialect -> dialect.urlPrefixes().stream())
                .collect(Collectors.joining(", ")));
  }

  /**
   * Returns each server in the form used by the administrator's list of allowed servers: {@code
   * postgresql://host:port}.
   */
  public List<String> serverNames() {
    return servers.stream().map(server -> dialect.serverScheme() + "://" + server).toList();
  }

  /**
   * Returns the URLs that access policies check, one for each server. For all dialects, the form is
   * {@code jdbc:scheme://host:port/database}.
   */
  public List<String> policyUrls() {
    String database = dialect.databaseName(this);
    return serverNames().stream()
        .map(server -> "jdbc:" + server + (database.isEmpty() ? "" : "/" + database))
        .toList();
  }

  /** Returns the URL with an explicit port for every server, and without parameters. */
  @Override
  public String toString() {
    return toStringWithScheme(scheme);
  }

  String toStringWithScheme(String otherScheme) {
    return "jdbc:"
        + otherScheme
        + servers.stream().map(Server::toString).collect(Collectors.joining(","))
        + path;
  }

  /** Matches the whole URL, or throws an error that shows the expected form. */
  static Matcher requireMatch(Pattern form, String text, String example) {
    Matcher matcher = form.matcher(text);
    if (!matcher.matches()) {
      throw invalidUrlError("it must have the form " + example);
    }
    return matcher;
  }

  /** Parses {@code host[:port]} entries that are separated by commas. */
  static List<Server> parseServers(String text, int defaultPort) {
    List<Server> servers = new ArrayList<>();
    for (String entry : text.split(",", -1)) {
      Matcher server = SERVER_PATTERN.matcher(entry);
      if (!server.matches()) {
        throw invalidUrlError("each server must be written as host or host:port");
      }
      int port = server.group(2) == null ? defaultPort : Integer.parseInt(server.group(2));
      if (port < 1 || port > 65_535) {
        throw invalidUrlError("a port must be 1 to 65535");
      }
      servers.add(new Server(server.group(1).toLowerCase(Locale.ROOT), port));
    }
    return servers;
  }

  /**
   * Parses {@code name=value} entries. Only listed parameters are accepted, because drivers have
   * parameters that load classes, read or write local files, or name further servers.
   */
  static Map<String, String> parseParameters(
      @Nullable String text, String separator, Set<String> permitted) {
    Map<String, String> parameters = new TreeMap<>();
    for (String entry : text == null ? new String[0] : text.split(separator, -1)) {
      if (entry.isEmpty()) {
        continue;
      }
      Matcher parameter = PARAMETER_PATTERN.matcher(entry);
      if (!parameter.matches()) {
        throw invalidUrlError("each parameter must be written as name=value");
      }
      String name = permittedName(parameter.group(1), permitted);
      if (!PARAMETER_VALUE_PATTERN.matcher(parameter.group(2)).matches()) {
        throw invalidUrlError(
            "the value of " + name + " must consist of letters, digits, blanks and _ . , * -");
      }
      if (parameters.put(name, parameter.group(2)) != null) {
        throw invalidUrlError("it has the parameter " + name + " twice");
      }
    }
    return parameters;
  }

  private static String permittedName(String written, Set<String> permitted) {
    if (Set.of("user", "username", "password").contains(written.toLowerCase(Locale.ROOT))) {
      throw invalidUrlError(
          "it must not hold a user or a password. Set hive.sql.dbcp.username and"
              + " hive.sql.dbcp.password.keystore instead");
    }
    return permitted.stream()
        .filter(written::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(
            () ->
                invalidUrlError(
                    "the parameter "
                        + written
                        + " is not permitted. The permitted parameters are: "
                        + String.join(", ", new TreeSet<>(permitted))));
  }

  private static NyalaException invalidUrlError(String reason) {
    return new NyalaException(ErrorCode.SEMANTIC_ERROR, "Invalid JDBC URL: " + reason);
  }
}
