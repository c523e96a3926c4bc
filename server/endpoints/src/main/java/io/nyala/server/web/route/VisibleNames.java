package io.nyala.server.web.route;

import io.nyala.server.ddl.inspect.VisibleTables;
import io.nyala.server.ddl.inspect.VisibleTables.NamedTable;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.session.Session;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.UserIdentity;
import java.time.Clock;
import java.util.List;
import java.util.function.Function;

/**
 * Lists the names that the policy page completes. Each list is authorized and audited like the
 * matching SHOW statement.
 */
public record VisibleNames(QueryDriver driver, VisibleTables tables, Clock clock) {
  /**
   * Returns the databases, tables or columns that a user may see.
   *
   * @param parent empty, or the lower-case name of a database, optionally followed by a table
   */
  public List<String> list(UserIdentity user, List<String> parent) {
    if (parent.isEmpty()) {
      return inspect(user, "SHOW DATABASES", tables::databases);
    }
    String database = parent.get(0);
    if (parent.size() == 1) {
      return inspect(
          user,
          "SHOW TABLES IN " + Identifiers.quoteName(database),
          context -> tables.tables(context, database).stream().map(NamedTable::name).toList());
    }
    TableName name = new TableName(database, parent.get(1));
    return inspect(
        user, "SHOW COLUMNS IN " + Identifiers.quoteName(name), context -> columns(context, name));
  }

  private static List<String> columns(StatementContext context, TableName name) {
    TableSnapshot table = context.authorizedTable(AccessAction.ANY, name);
    return table.allColumns().stream()
        .map(Column::name)
        .filter(column -> context.mayDescribe(table, column))
        .toList();
  }

  private List<String> inspect(
      UserIdentity user, String auditText, Function<StatementContext, List<String>> reader) {
    Session session = Session.withoutClient(user, "default", clock);
    return driver.runWithStatementContext(session, "web-" + session.sessionId(), auditText, reader);
  }
}
