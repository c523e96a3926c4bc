package io.nyala.storage.jdbc;

import io.nyala.spi.catalog.RemoteTable;
import io.nyala.storage.jdbc.dialect.DatabaseDialect;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The exact name of a table in another database.
 *
 * @param qualifiers the catalog and the schema; each is present only if the table's properties
 *     specify it
 */
record QualifiedTable(List<String> qualifiers, String name) {
  /**
   * Matches one part of a qualified name, followed by a dot or the end of the text. The part is
   * unquoted, or is in double quotes, backticks or brackets.
   */
  private static final Pattern NAME_PART =
      Pattern.compile(
          "\\G(?:([\\p{L}\\p{N}_$#]+)|\"((?:[^\"]|\"\")++)\"|`([^`]+)`|\\[([^\\]]+)\\])(?:\\.(?!$)|$)");

  private static final int MAX_NAME_LENGTH = 512;
  private static final int MAX_LISTED_TABLES = 100_000;

  /**
   * Reads the name from the properties. A name without quotes is converted to the case in which the
   * database stores such names.
   */
  static QualifiedTable of(RemoteTable table, DatabaseDialect dialect, DatabaseMetaData database)
      throws SQLException {
    List<String> parts = parse(table, JdbcProperties.TABLE, database);
    return new QualifiedTable(
        parts.size() > 1
            ? parts.subList(0, parts.size() - 1)
            : qualifiers(table, dialect, database),
        parts.get(parts.size() - 1));
  }

  /** Returns the namespace that {@code hive.sql.catalog} and {@code hive.sql.schema} name. */
  static List<String> qualifiers(
      RemoteTable table, DatabaseDialect dialect, DatabaseMetaData database) throws SQLException {
    List<String> catalog = parse(table, JdbcProperties.CATALOG, database);
    List<String> schema = parse(table, JdbcProperties.SCHEMA, database);
    if (dialect.hasCatalogsInsteadOfSchemas()) {
      return schema.isEmpty() ? catalog : schema;
    }
    if (schema.isEmpty() && !catalog.isEmpty()) {
      throw table.invalidPropertyError(
          JdbcProperties.CATALOG, "needs " + JdbcProperties.SCHEMA + " too");
    }
    catalog.addAll(schema);
    return catalog;
  }

  private static List<String> parse(RemoteTable table, String key, DatabaseMetaData database)
      throws SQLException {
    List<String> parts = new ArrayList<>();
    String text = table.property(key).orElse("");
    Matcher part = NAME_PART.matcher(text);
    int end = 0;
    while (text.length() <= MAX_NAME_LENGTH && part.find()) {
      end = part.end();
      if (part.group(1) != null) {
        parts.add(toStoredCase(part.group(1), database));
      } else if (part.group(2) != null) {
        parts.add(part.group(2).replace("\"\"", "\""));
      } else {
        parts.add(part.group(3) != null ? part.group(3) : part.group(4));
      }
    }
    if (end < text.length() || parts.size() > 3) {
      throw table.invalidPropertyError(
          key,
          "must be a name such as orders, sales.orders or \"Order Items\". To use a query"
              + " instead, set "
              + JdbcProperties.QUERY);
    }
    return parts;
  }

  static String toStoredCase(String name, DatabaseMetaData database) throws SQLException {
    if (database.storesUpperCaseIdentifiers()) {
      return name.toUpperCase(Locale.ROOT);
    }
    return database.storesLowerCaseIdentifiers() ? name.toLowerCase(Locale.ROOT) : name;
  }

  String toQuotedSql(DatabaseDialect dialect) {
    return qualifiers.stream().map(part -> dialect.quote(part) + ".").collect(Collectors.joining())
        + dialect.quote(name);
  }

  /** Returns another table in the same namespace. */
  QualifiedTable withTableName(String otherName) {
    return new QualifiedTable(qualifiers, otherName);
  }

  /**
   * Returns the schema (in MySQL, the database) that contains this table. For an unqualified name,
   * this is the connection's default.
   */
  Optional<String> namespace(Connection connection, DatabaseDialect dialect) throws SQLException {
    if (!qualifiers.isEmpty()) {
      return Optional.of(qualifiers.get(qualifiers.size() - 1));
    }
    return Optional.ofNullable(
        dialect.hasCatalogsInsteadOfSchemas() ? connection.getCatalog() : connection.getSchema());
  }

  private @Nullable String catalog(DatabaseDialect dialect, String namespace) {
    if (dialect.hasCatalogsInsteadOfSchemas()) {
      return namespace;
    }
    return qualifiers.size() > 1 ? qualifiers.get(0) : null;
  }

  /** Lists the tables and views in this table's namespace whose names match a LIKE pattern. */
  List<String> listTablesInNamespace(Connection connection, DatabaseDialect dialect, String pattern)
      throws SQLException {
    List<String> names = new ArrayList<>();
    Optional<String> namespace = namespace(connection, dialect);
    if (namespace.isEmpty()) {
      return names;
    }
    boolean byCatalog = dialect.hasCatalogsInsteadOfSchemas();
    String catalog = catalog(dialect, namespace.get());
    try (ResultSet tables =
        connection
            .getMetaData()
            .getTables(catalog, byCatalog ? null : namespace.get(), pattern, null)) {
      while (tables.next() && names.size() < MAX_LISTED_TABLES) {
        String type = String.valueOf(tables.getString("TABLE_TYPE"));
        // The driver treats the schema name as a LIKE pattern, so it may list other schemas too.
        boolean isInNamespace =
            byCatalog || namespace.get().equals(tables.getString("TABLE_SCHEM"));
        if (isInNamespace && (type.endsWith("TABLE") || type.endsWith("VIEW"))) {
          names.add(tables.getString("TABLE_NAME"));
        }
      }
    }
    return names;
  }
}
