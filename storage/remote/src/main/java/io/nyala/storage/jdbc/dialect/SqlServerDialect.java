package io.nyala.storage.jdbc.dialect;

import io.nyala.storage.jdbc.dialect.DatabaseColumn.Kind;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The dialect of Microsoft SQL Server. A URL must not specify a named instance, because the driver
 * would then look the port up on the host, and the port could not be checked against the list of
 * allowed servers.
 */
final class SqlServerDialect extends DatabaseDialect {
  private static final String SCHEME = "sqlserver://";
  private static final Pattern URL_PATTERN = Pattern.compile("jdbc:sqlserver://([^;,]+)(?:;(.*))?");
  private static final Set<String> PERMITTED_URL_PARAMETERS =
      Set.of(
          "databaseName",
          "encrypt",
          "trustServerCertificate",
          "hostNameInCertificate",
          "applicationName",
          "applicationIntent",
          "multiSubnetFailover");

  /** The driver's {@code microsoft.sql.Types.DATETIMEOFFSET}. */
  private static final int DATETIMEOFFSET = -155;

  @Override
  public String databaseType() {
    return "MSSQL";
  }

  @Override
  public String serverScheme() {
    return "sqlserver";
  }

  /** Returns the database name in lower case, because the server ignores its case. */
  @Override
  String databaseName(JdbcUrl url) {
    return url.parameters().getOrDefault("databaseName", "").strip().toLowerCase(Locale.ROOT);
  }

  @Override
  List<String> urlPrefixes() {
    return List.of("jdbc:sqlserver:");
  }

  @Override
  JdbcUrl parseUrl(String text) {
    Matcher url =
        JdbcUrl.requireMatch(URL_PATTERN, text, "jdbc:sqlserver://host[:port][;name=value;…]");
    return new JdbcUrl(
        this,
        SCHEME,
        JdbcUrl.parseServers(url.group(1), 1433),
        "",
        JdbcUrl.parseParameters(
            expandParameterAliases(url.group(2)), ";", PERMITTED_URL_PARAMETERS));
  }

  private static String expandParameterAliases(@Nullable String parameters) {
    return parameters == null ? "" : parameters.replaceAll("(?i)(^|;)database=", "$1databaseName=");
  }

  @Override
  List<DriverClass> drivers(JdbcUrl url) {
    return List.of(new DriverClass("com.microsoft.sqlserver.jdbc.SQLServerDriver", SCHEME));
  }

  @Override
  Map<String, String> fixedProperties(JdbcUrl url, Duration connectTimeout) {
    return Map.of(
        "integratedSecurity", "false",
        "responseBuffering", "adaptive",
        "loginTimeout", Long.toString(connectTimeout.toSeconds()));
  }

  @Override
  int timeScale(ResultSetMetaData result, int index) throws SQLException {
    return switch (result.getColumnTypeName(index).toLowerCase(Locale.ROOT)) {
      case "datetime" -> DatabaseColumn.TICKS;
      case "smalldatetime" -> DatabaseColumn.MINUTES;
      default -> result.getScale(index);
    };
  }

  /** SQL Server's TINYINT holds 0 to 255, so it is read as SMALLINT. */
  @Override
  DatabaseColumn correctColumnType(DatabaseColumn column, int jdbcType) {
    if (jdbcType == DATETIMEOFFSET) {
      return column.withKindAndSize(Kind.INSTANT, 0);
    }
    return switch (column.typeName()) {
      case "tinyint" -> column.withKindAndSize(Kind.INTEGER, 16);
      case "uniqueidentifier", "xml" -> column.withKindAndSize(Kind.OTHER, 0);
      default -> column;
    };
  }

  /**
   * Returns how closely SQL Server's comparisons of a column agree with Hive's. Comparisons of
   * timestamps other than DATETIME2 do not agree, so they are not pushed down. The database
   * compares DATETIME values in units of 1/300 second, whereas Nyala sees them rounded to
   * milliseconds.
   */
  @Override
  public ComparisonAgreement comparisonAgreement(
      DatabaseColumn column, TextComparisonSupport textRules) {
    return column.kind() == Kind.TIMESTAMP && !column.typeName().equals("datetime2")
        ? ComparisonAgreement.NONE
        : super.comparisonAgreement(column, textRules);
  }

  @Override
  public String quote(String name) {
    return '[' + name.replace("]", "]]") + ']';
  }

  @Override
  public String countFunctionName() {
    return "COUNT_BIG";
  }

  @Override
  public boolean canIntegerSumOverflow() {
    return true;
  }

  /**
   * Returns the SQL of the modulo operation as three texts: before, between and after the operands.
   */
  @Override
  public List<String> remainderSyntax() {
    return List.of("((", ") % ", ")");
  }

  @Override
  public boolean hasNullsFirstClause() {
    return false;
  }

  @Override
  public String addRowLimit(String query, long rows) {
    return "SELECT TOP (" + rows + ")" + query.substring("SELECT".length());
  }

  /** Returns a SELECT INTO. Because the query has a join, no column inherits IDENTITY. */
  @Override
  String createTableAsSql(String name, String selectList, String fromAndWhere) {
    return "SELECT " + selectList + " INTO " + name + fromAndWhere;
  }
}
