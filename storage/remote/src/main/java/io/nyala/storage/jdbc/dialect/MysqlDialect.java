package io.nyala.storage.jdbc.dialect;

import io.nyala.storage.jdbc.dialect.DatabaseColumn.Kind;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The dialect of MySQL and MariaDB. Either database's driver can be used. The properties of both
 * drivers are always set, because each driver ignores those that it does not know.
 */
final class MysqlDialect extends DatabaseDialect {
  private static final DriverClass MYSQL_DRIVER =
      new DriverClass("com.mysql.cj.jdbc.Driver", "mysql://");
  private static final DriverClass MARIADB_DRIVER =
      new DriverClass("org.mariadb.jdbc.Driver", "mariadb://");
  private static final DateTimeFormatter TIMESTAMP_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS", Locale.ROOT);
  private static final Pattern URL_PATTERN =
      Pattern.compile("jdbc:(mysql://|mariadb://)([^/?]+)(/[\\w$-]*)?(?:\\?(.*))?");
  private static final Set<String> PERMITTED_URL_PARAMETERS =
      Set.of(
          "sslMode",
          "useSSL",
          "requireSSL",
          "verifyServerCertificate",
          "allowPublicKeyRetrieval",
          "useCompression",
          "useUnicode",
          "characterEncoding",
          "zeroDateTimeBehavior");

  @Override
  public boolean listsAllReadableTables() {
    return true;
  }

  @Override
  public String databaseType() {
    return "MYSQL";
  }

  @Override
  public String serverScheme() {
    return "mysql";
  }

  @Override
  List<String> urlPrefixes() {
    return List.of("jdbc:mysql:", "jdbc:mariadb:");
  }

  @Override
  JdbcUrl parseUrl(String text) {
    Matcher url =
        JdbcUrl.requireMatch(
            URL_PATTERN, text, "jdbc:mysql://host[:port][,…][/database][?name=value&…]");
    return new JdbcUrl(
        this,
        url.group(1),
        JdbcUrl.parseServers(url.group(2), 3306),
        url.group(3) == null ? "/" : url.group(3),
        JdbcUrl.parseParameters(url.group(4), "&", PERMITTED_URL_PARAMETERS));
  }

  @Override
  List<DriverClass> drivers(JdbcUrl url) {
    return url.scheme().equals(MYSQL_DRIVER.scheme())
        ? List.of(MYSQL_DRIVER, MARIADB_DRIVER)
        : List.of(MARIADB_DRIVER, MYSQL_DRIVER);
  }

  @Override
  Map<String, String> fixedProperties(JdbcUrl url, Duration connectTimeout) {
    Map<String, String> properties = new HashMap<>();
    // A hostile server could ask its client for any local file, for a Kerberos ticket, or to
    // connect to another host. The following properties refuse these requests.
    properties.put("allowLoadLocalInfile", "false");
    properties.put("allowUrlInLocalInfile", "false");
    properties.put("allowLocalInfile", "false");
    properties.put("permitRedirect", "false");
    properties.put("restrictedAuth", "mysql_native_password,caching_sha2_password,client_ed25519");
    properties.put(
        "disabledAuthenticationPlugins",
        "authentication_kerberos_client,authentication_ldap_sasl_client,authentication_oci_client");
    properties.put("fallbackToSystemKeyStore", "false");
    properties.put("connectTimeout", Long.toString(connectTimeout.toMillis()));
    properties.put("socketTimeout", Long.toString(connectTimeout.toMillis()));
    properties.put("useServerPrepStmts", "true");
    properties.put("useCursorFetch", "true");
    properties.put("characterEncoding", "UTF-8");
    properties.put("zeroDateTimeBehavior", "CONVERT_TO_NULL");
    properties.put("tinyInt1isBit", "false");
    properties.put("yearIsDateType", "false");
    return properties;
  }

  /**
   * Sends a batch as one INSERT. Reads must not have this property: it switches MariaDB's driver to
   * the text protocol, in which the server rounds FLOAT to six digits.
   */
  @Override
  Map<String, String> writeProperties() {
    return Map.of("rewriteBatchedStatements", "true");
  }

  /**
   * Sets the time zone to UTC. For writes, also turns on strict mode, without which the database
   * truncates values that do not fit into a column.
   */
  @Override
  public List<String> sessionSetupStatements(boolean readOnly) {
    List<String> statements = new ArrayList<>(List.of("SET time_zone = '+00:00'"));
    statements.add(
        readOnly
            ? "SET SESSION TRANSACTION READ ONLY"
            : "SET sql_mode = CONCAT_WS(',', NULLIF(@@sql_mode, ''), 'STRICT_ALL_TABLES')");
    return statements;
  }

  @Override
  public boolean hasCatalogsInsteadOfSchemas() {
    return true;
  }

  /** MySQL's driver reports a scale only for decimals. The width of the text tells it. */
  @Override
  int timeScale(ResultSetMetaData result, int index) throws SQLException {
    String widest =
        result.getColumnType(index) == Types.TIME ? "-838:59:59." : "2000-01-01 00:00:00.";
    return Math.max(0, result.getPrecision(index) - widest.length());
  }

  /**
   * Treats BIT(n) with several bits as binary. Treats YEAR as text. Comparisons of YEAR are not
   * pushed down, because MySQL would interpret 70 as 1970. ENUM and SET need no correction: the
   * drivers report them as CHAR, and comparisons of CHAR are not pushed down either.
   */
  @Override
  DatabaseColumn correctColumnType(DatabaseColumn column, int jdbcType) {
    if (column.kind() == Kind.BOOLEAN && column.size() > 1) {
      return column.withKindAndSize(Kind.BINARY, 0);
    }
    if (column.kind() == Kind.TEXT && column.typeName().endsWith("text")) {
      // The limit of these types is in bytes. MySQL's driver reports how many of the widest
      // characters fit.
      return column.withKindAndSize(Kind.TEXT, 0);
    }
    return column.typeName().equals("year") ? column.withKindAndSize(Kind.OTHER, 0) : column;
  }

  /**
   * Returns how closely MySQL's comparisons of a column agree with Hive's. Comparisons of dates may
   * differ, because Nyala reads the date 0000-00-00 as NULL, but the database compares it as the
   * earliest date.
   */
  @Override
  public ComparisonAgreement comparisonAgreement(
      DatabaseColumn column, TextComparisonSupport textRules) {
    return switch (column.kind()) {
      case DATE, TIMESTAMP -> ComparisonAgreement.COMPARISON_SUPERSET;
      case TEXT ->
          column.typeName().equals("json")
              ? ComparisonAgreement.NONE
              : ComparisonAgreement.EQUALITY_SUPERSET;
      default -> super.comparisonAgreement(column, textRules);
    };
  }

  @Override
  public boolean supportsFullJoin() {
    return false;
  }

  @Override
  public String quote(String name) {
    return '`' + name.replace("`", "``") + '`';
  }

  /**
   * Lets the server write the text. The drivers drop leading zeros, so that the YEAR 0000 would be
   * written back as 2000. MariaDB's driver also moves times that the zone of this process lacks.
   */
  @Override
  public String selectAsText(String column) {
    return "CAST(" + column + " AS CHAR)";
  }

  /**
   * Binds a date or timestamp as a string, because MySQL's driver drops the fraction of a second if
   * the server is MariaDB. An instant is sent as its time in UTC, which is the time zone of the
   * connection.
   */
  @Override
  public void bindDateTime(PreparedStatement statement, int index, Temporal value)
      throws SQLException {
    statement.setString(
        index, value instanceof LocalDate ? value.toString() : TIMESTAMP_FORMAT.format(value));
  }

  @Override
  public boolean hasNullsFirstClause() {
    return false;
  }

  @Override
  public String addRowLimit(String query, long rows) {
    return query + " LIMIT " + rows;
  }

  /**
   * Declares each column, and a primary key for servers that require one. CREATE TABLE AS would
   * copy the target's defaults, and fail for a zero date or a default that names another column.
   */
  @Override
  public String createStagingTableSql(Connection connection, StagingLayout staging)
      throws SQLException {
    Map<String, String> types = queryStagingTypes(connection, staging.target());
    List<String> columns = new ArrayList<>();
    for (String column : staging.targetColumns()) {
      if (!types.containsKey(column)) {
        throw new SQLException("its columns have changed. Run the statement again");
      }
      columns.add(StagingLayout.columnName(columns.size()) + " " + types.get(column) + " NULL");
    }
    columns.add(StagingLayout.WRITER_ID_COLUMN + " BIGINT");
    columns.add("staged_row BIGINT AUTO_INCREMENT PRIMARY KEY");
    return "CREATE TABLE " + staging.name() + " (" + String.join(", ", columns) + ")";
  }

  /** Returns the SQL type in which each column of a table is staged, by column name. */
  private Map<String, String> queryStagingTypes(Connection connection, String table)
      throws SQLException {
    Map<String, String> types = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet column = statement.executeQuery("SHOW FULL COLUMNS FROM " + table)) {
      while (column.next()) {
        String type = column.getString("Type");
        String collation = column.getString("Collation");
        // ENUM and SET become TEXT, because the server cannot show every character of their
        // members.
        types.put(
            column.getString("Field"),
            (type.contains("'") ? "TEXT" : type)
                + (collation == null ? "" : " COLLATE " + quote(collation)));
      }
    }
    return types;
  }

  /**
   * Returns false for storage engines without transactions, such as MyISAM, and for views, whose
   * engine is unknown.
   */
  @Override
  public boolean canRollBack(Connection connection, String namespace, String table)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "SELECT e.transactions FROM information_schema.tables t"
                + " JOIN information_schema.engines e ON e.engine = t.engine"
                + " WHERE t.table_schema = ? AND t.table_name = ?")) {
      statement.setString(1, namespace);
      statement.setString(2, table);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() && "YES".equalsIgnoreCase(row.getString(1));
      }
    }
  }
}
