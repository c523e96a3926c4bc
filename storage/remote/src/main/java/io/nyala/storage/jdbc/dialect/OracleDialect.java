package io.nyala.storage.jdbc.dialect;

import io.nyala.storage.jdbc.dialect.DatabaseColumn.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The dialect of Oracle Database 12 and later, with the thin driver. URLs that hold a connect
 * descriptor or a TNS alias are refused, because they specify servers, wallets and files in ways
 * that cannot be checked.
 */
final class OracleDialect extends DatabaseDialect {
  private static final Pattern SERVICE_URL_PATTERN =
      Pattern.compile("jdbc:oracle:thin:@(//|tcps?://)?([^/,]+)(/[\\w$.-]+)");
  private static final Pattern SID_URL_PATTERN =
      Pattern.compile("jdbc:oracle:thin:@([^/,:]+:[0-9]+)(:[\\w$]+)");
  private static final int DEFAULT_PORT = 1521;

  // Type codes from the driver's class oracle.jdbc.OracleTypes.
  private static final int BINARY_FLOAT = 100;
  private static final int BINARY_DOUBLE = 101;
  private static final int TIMESTAMPTZ = -101;
  private static final int TIMESTAMPLTZ = -102;

  @Override
  public String databaseType() {
    return "ORACLE";
  }

  @Override
  public String serverScheme() {
    return "oracle";
  }

  /** Returns the database name in lower case, because the server ignores its case. */
  @Override
  String databaseName(JdbcUrl url) {
    return super.databaseName(url).toLowerCase(Locale.ROOT);
  }

  @Override
  List<String> urlPrefixes() {
    return List.of("jdbc:oracle:");
  }

  @Override
  JdbcUrl parseUrl(String text) {
    Matcher sid = SID_URL_PATTERN.matcher(text);
    if (sid.matches()) {
      return url("", sid.group(1), sid.group(2));
    }
    Matcher service =
        JdbcUrl.requireMatch(
            SERVICE_URL_PATTERN,
            text,
            "jdbc:oracle:thin:@[tcps:]//host[:port]/service or jdbc:oracle:thin:@host:port:SID");
    return url(
        "tcps://".equals(service.group(1)) ? "tcps://" : "//", service.group(2), service.group(3));
  }

  private JdbcUrl url(String protocol, String server, String path) {
    return new JdbcUrl(
        this,
        "oracle:thin:@" + protocol,
        JdbcUrl.parseServers(server, DEFAULT_PORT),
        path,
        Map.of());
  }

  @Override
  List<DriverClass> drivers(JdbcUrl url) {
    return List.of(new DriverClass("oracle.jdbc.OracleDriver", url.scheme()));
  }

  @Override
  Map<String, String> fixedProperties(JdbcUrl url, Duration connectTimeout) {
    return Map.of(
        "oracle.net.CONNECT_TIMEOUT", Long.toString(connectTimeout.toMillis()),
        "oracle.jdbc.ReadTimeout", Long.toString(connectTimeout.toMillis()));
  }

  @Override
  public List<String> sessionSetupStatements(boolean readOnly) {
    return List.of("ALTER SESSION SET TIME_ZONE = '+00:00'");
  }

  @Override
  DatabaseColumn correctColumnType(DatabaseColumn column, int jdbcType) {
    return switch (jdbcType) {
      case BINARY_FLOAT -> column.withKindAndSize(Kind.FLOAT, 0);
      case BINARY_DOUBLE -> column.withKindAndSize(Kind.DOUBLE, 0);
      case TIMESTAMPTZ, TIMESTAMPLTZ -> column.withKindAndSize(Kind.INSTANT, 0);
      default -> column;
    };
  }
}
