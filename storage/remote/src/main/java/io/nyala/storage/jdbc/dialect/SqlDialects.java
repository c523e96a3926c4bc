package io.nyala.storage.jdbc.dialect;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The list of the supported databases. */
public final class SqlDialects {
  public static final List<SqlDialect> ALL =
      List.of(
          new PostgresDialect(),
          new MysqlDialect(),
          new SqlServerDialect(),
          new OracleDialect(),
          new H2Dialect());

  private SqlDialects() {}

  /** Finds the dialect for a value of {@code hive.sql.database.type}, ignoring case. */
  public static Optional<SqlDialect> ofDatabaseType(String type) {
    String name = type.strip().toUpperCase(Locale.ROOT);
    String hiveName = name.equals("MARIADB") ? "MYSQL" : name;
    return ALL.stream().filter(dialect -> dialect.databaseType().equals(hiveName)).findFirst();
  }
}
