package io.nyala.storage.jdbc.dialect;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The list of the supported databases. */
public final class DatabaseDialects {
  public static final List<DatabaseDialect> ALL =
      List.of(
          new PostgresDialect(),
          new MysqlDialect(),
          new SqlServerDialect(),
          new OracleDialect(),
          new H2Dialect());

  private DatabaseDialects() {}

  /** Finds the dialect for a value of {@code hive.sql.database.type}, ignoring case. */
  public static Optional<DatabaseDialect> ofDatabaseType(String type) {
    String name = type.strip().toUpperCase(Locale.ROOT);
    String hiveName = name.equals("MARIADB") ? "MYSQL" : name;
    return ALL.stream().filter(dialect -> dialect.databaseType().equals(hiveName)).findFirst();
  }
}
