package io.nyala.storage.connector;

import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.jdbc.JdbcProperties;
import io.nyala.storage.jdbc.dialect.DatabaseDialects;
import io.nyala.storage.jdbc.dialect.JdbcUrl;
import io.nyala.storage.metastore.model.ConnectorInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Validates a connector, and converts it to the properties of JDBC tables. A connector is Hive 4's
 * named connection to another database: a type, a URL and a login.
 */
public final class ConnectorDefinitions {
  private static final List<String> LOGIN_PROPERTIES =
      List.of(JdbcProperties.USER, JdbcProperties.PASSWORD_STORE, JdbcProperties.PASSWORD_ALIAS);

  private static final String FETCH_SIZE_PROPERTY = "hive.sql.jdbc.fetch.size";

  /**
   * Matches the size properties of Hive's connection pool. Nyala stores them, but only Hive uses
   * them.
   */
  private static final Pattern POOL_SIZE_PROPERTY =
      Pattern.compile("hive\\.sql\\.dbcp\\.(initialSize|minIdle|max(Active|Idle|Total|Wait\\w*))");

  private ConnectorDefinitions() {}

  /**
   * Checks a connector that is about to be stored. Hive and its metastore use the stored connector
   * too. Both pass the properties {@code hive.connector.*} to the JDBC driver, and the properties
   * {@code hive.sql.*} can override the URL (see Hive's AbstractJDBCConnectorProvider). Among the
   * properties whose names begin with {@code hive.}, this method therefore accepts only the login,
   * the fetch size and the sizes of the connection pool.
   *
   * @throws NyalaException DDL_FAILED
   */
  public static void requireSafeToStore(ConnectorInfo connector) {
    var unused = parseUrl(connector);
    if (connector.properties().containsKey(JdbcProperties.PASSWORD)) {
      throw invalidConnectorError(
          connector,
          "it must not hold "
              + JdbcProperties.PASSWORD
              + ", because other clients of the metastore could read it. Create the connector with"
              + " the password in a credential store, and set "
              + JdbcProperties.PASSWORD_STORE
              + " and "
              + JdbcProperties.PASSWORD_ALIAS);
    }
    for (String key : connector.properties().keySet()) {
      if (key.toLowerCase(Locale.ROOT).startsWith("hive.")
          && !LOGIN_PROPERTIES.contains(key)
          && !key.equals(FETCH_SIZE_PROPERTY)
          && !POOL_SIZE_PROPERTY.matcher(key).matches()) {
        throw invalidConnectorError(
            connector,
            "the property '"
                + key
                + "' is not supported. Remove it; parameters of the driver belong in the URL");
      }
    }
    for (String key : LOGIN_PROPERTIES) {
      if (connector.properties().getOrDefault(key, "").isBlank()) {
        throw invalidConnectorError(
            connector, "the property '" + key + "' is missing. Set it in DCPROPERTIES");
      }
    }
  }

  /**
   * Returns the parsed URL.
   *
   * @throws NyalaException DDL_FAILED if the URL is not permitted or does not fit the type
   */
  public static JdbcUrl parseUrl(ConnectorInfo connector) {
    JdbcUrl url;
    try {
      url = JdbcUrl.parse(connector.url());
    } catch (NyalaException e) {
      throw invalidConnectorError(connector, "its URL is refused. " + e.getMessage());
    }
    if (DatabaseDialects.ofDatabaseType(connector.type()).filter(url.dialect()::equals).isEmpty()) {
      throw invalidConnectorError(
          connector,
          "its type does not fit its URL. Use TYPE '"
              + url.dialect().databaseType().toLowerCase(Locale.ROOT)
              + "'");
    }
    return url;
  }

  /**
   * Returns a JDBC table without columns that has the connector's URL and login. The table's owner
   * is the connector's owner, whose privileges on the URL are checked at each use.
   */
  public static RemoteTable toJdbcTableTemplate(ConnectorInfo connector, TableName name) {
    Map<String, String> properties = new HashMap<>(connector.properties());
    // A connector that Hive created may hold any property, even a password. Keep only the login,
    // the password and the fetch size.
    properties
        .keySet()
        .removeIf(
            key ->
                !LOGIN_PROPERTIES.contains(key)
                    && !key.equals(JdbcProperties.PASSWORD)
                    && !key.equals(FETCH_SIZE_PROPERTY));
    properties.put(JdbcProperties.DATABASE_TYPE, parseUrl(connector).dialect().databaseType());
    properties.put(JdbcProperties.URL, connector.url());
    String owner = connector.ownerType().equals("USER") ? connector.owner() : "";
    return new RemoteTable(RemoteTableKind.JDBC, name, owner, List.of(), properties);
  }

  private static NyalaException invalidConnectorError(ConnectorInfo connector, String problem) {
    return new NyalaException(
        ErrorCode.DDL_FAILED, "The connector " + connector.name() + " is not valid: " + problem);
  }
}
