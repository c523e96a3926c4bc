package io.nyala.server.lineage;

import io.nyala.planner.lineage.StatementLineage.RemoteName;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.jdbc.JdbcProperties;
import io.nyala.storage.jdbc.dialect.JdbcUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the topic or database table behind a remote table by OpenLineage's conventions, once for
 * each server. Only the table's properties are used, so a missing schema is taken to be the usual
 * default of the database.
 */
final class RemoteNames {
  private static final Pattern NAME_PART = Pattern.compile("\"[^\"]+\"|`[^`]+`|\\[[^\\]]+]|[^.]+");

  private RemoteNames() {}

  /** Returns no names for a table with files, for a query, and for H2, which has no convention. */
  static List<RemoteName> of(TableSnapshot table) {
    return table.remoteKind().isPresent() ? of(RemoteTable.of(table)) : List.of();
  }

  static List<RemoteName> of(RemoteTable table) {
    if (table.kind() == RemoteTableKind.KAFKA) {
      String topic = table.requiredProperty("kafka.topic");
      return Stream.of(table.requiredProperty("kafka.bootstrap.servers").split(",", -1))
          .map(server -> new RemoteName("kafka://" + server.strip(), topic))
          .toList();
    }
    if (table.property(JdbcProperties.TABLE).isEmpty()) {
      return List.of();
    }
    JdbcUrl url = new JdbcProperties(table).validatedUrl();
    String database =
        url.parameters().getOrDefault("databaseName", url.path().replaceFirst("^[/:]", ""));
    String server = url.serverNames().get(0);
    return switch (server.substring(0, server.indexOf(':'))) {
      case "mysql" -> names("mysql", url, qualify(table, name -> name, List.of(database)));
      case "postgresql" ->
          names(
              "postgres",
              url,
              qualify(
                  table,
                  name -> name.toLowerCase(Locale.ROOT),
                  List.of(database, url.parameters().getOrDefault("currentSchema", "public"))));
      case "sqlserver" ->
          names("mssql", url, qualify(table, name -> name, List.of(database, "dbo")));
      case "oracle" -> {
        UnaryOperator<String> toUpperCase = name -> name.toUpperCase(Locale.ROOT);
        String user = table.property(JdbcProperties.USER).map(toUpperCase).orElse("");
        yield names("oracle", url, qualify(table, toUpperCase, List.of(database, user)));
      }
      default -> List.of();
    };
  }

  private static List<RemoteName> names(String scheme, JdbcUrl url, String name) {
    return url.servers().stream()
        .map(server -> new RemoteName(scheme + "://" + server, name))
        .toList();
  }

  /**
   * Returns the full name of the table in its database.
   *
   * @param toStoredCase converts a name without quotes
   * @param defaults the qualifiers that apply where the properties name none
   */
  private static String qualify(
      RemoteTable table, UnaryOperator<String> toStoredCase, List<String> defaults) {
    List<String> parts = new ArrayList<>();
    for (String key :
        List.of(JdbcProperties.TABLE, JdbcProperties.SCHEMA, JdbcProperties.CATALOG)) {
      Optional<String> text = table.property(key);
      if (text.isPresent()) {
        List<String> written =
            NAME_PART
                .matcher(text.get())
                .results()
                .map(match -> match.group())
                .map(
                    part ->
                        "\"`[".indexOf(part.charAt(0)) < 0
                            ? toStoredCase.apply(part)
                            : part.substring(1, part.length() - 1))
                .toList();
        parts.addAll(0, written);
        if (written.size() > 1 || parts.size() > defaults.size()) {
          break;
        }
      }
    }
    parts.addAll(0, defaults.subList(0, Math.max(0, defaults.size() + 1 - parts.size())));
    return String.join(".", parts);
  }
}
