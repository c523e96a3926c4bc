package io.nyala.server.web.route;

import io.nyala.server.ddl.inspect.VisibleTables;
import io.nyala.server.ddl.inspect.VisibleTables.NamedTable;
import io.nyala.server.history.HistoryView;
import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.QueryPage;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.history.QuerySearch;
import io.nyala.server.history.StatementState;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.session.Session;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Serves the pages about tables: lists of databases and tables, the description of one table, the
 * health of its HDFS blocks, and the users who have recently read or written it. Each request is
 * authorized and audited like the matching SHOW or DESCRIBE statement.
 */
public record TableRoutes(
    QueryDriver driver,
    VisibleTables tables,
    WebStatements statements,
    QueryHistory history,
    Clock clock) {
  /** Begins the query id under which the audit records a look at metadata. */
  static final String INSPECTION_PREFIX = "web-";

  private static final int MAX_LISTED_TABLES = 500;
  private static final int MAX_NAME_LENGTH = 256;
  private static final Duration USAGE_PERIOD = Duration.ofDays(7);
  private static final int MAX_COUNTED_QUERIES = 2_000;

  /** The first tables that match a search, and the number of all matching tables. */
  private record TableListAnswer(List<NamedTable> tables, int count) {}

  /** How many successful statements of one user have used a table. */
  private record TableUser(String user, long reads, long writes, long lastUseMillis) {}

  /**
   * The recent users of a table.
   *
   * @param isPartial whether only the newest {@code queryCount} queries were counted
   * @param showsAllUsers whether the queries of all users were counted
   * @param showsOtherUsers false if only the requesting user's own queries were counted
   */
  private record TableUsageAnswer(
      List<TableUser> users,
      long days,
      int queryCount,
      boolean isPartial,
      boolean showsAllUsers,
      boolean showsOtherUsers,
      Optional<String> warning) {}

  public void addTo(WebRoutes routes) {
    routes.addGet(
        "/api/ui/databases", request -> inspect(request, "SHOW DATABASES", tables::databases));
    // Names are in the query string, because Jetty refuses some encoded characters in a path.
    routes.addGet("/api/ui/tables", this::listTables);
    routes.addGet("/api/ui/table", this::describe);
    routes.addGet("/api/ui/table/users", this::listUsers);
    // The health check lists all files of the table. It uses POST, because another site could
    // trigger this expensive work with GET.
    routes.addPost(
        "/api/ui/table/health",
        request ->
            statements.run(
                request.identity(),
                "SHOW HDFS HEALTH FOR " + Identifiers.quoteName(tableName(request))));
  }

  /**
   * Calls {@code reader} with the policies and the catalog as the request's user sees them.
   *
   * @param auditText the SQL text under which the audit log records this request
   */
  <T> T inspect(WebRequest request, String auditText, Function<StatementContext, T> reader) {
    Session session = Session.withoutClient(request.identity(), "default", clock);
    return driver.runWithStatementContext(
        session, INSPECTION_PREFIX + session.sessionId(), auditText, reader);
  }

  private static String requireNameParameter(WebRequest request, String parameter) {
    return request
        .queryParameter(parameter)
        .filter(name -> name.length() <= MAX_NAME_LENGTH)
        .filter(name -> name.chars().noneMatch(c -> c == '.' || Character.isISOControl(c)))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .orElseThrow(
            () ->
                WebException.badRequest(
                    "The name of the " + parameter + " is missing or invalid."));
  }

  static TableName tableName(WebRequest request) {
    return new TableName(
        requireNameParameter(request, "database"), requireNameParameter(request, "table"));
  }

  private TableListAnswer listTables(WebRequest request) {
    String database = requireNameParameter(request, "database");
    String text = request.queryParameter("text").orElse("").strip().toLowerCase(Locale.ROOT);
    List<NamedTable> matching =
        inspect(
                request,
                "SHOW TABLES IN " + Identifiers.quoteName(database),
                context -> tables.tables(context, database))
            .stream()
            .filter(table -> table.name().contains(text))
            .toList();
    return new TableListAnswer(
        matching.stream().limit(MAX_LISTED_TABLES).toList(), matching.size());
  }

  private Object describe(WebRequest request) {
    TableName name = tableName(request);
    return inspect(
        request,
        "DESCRIBE FORMATTED " + Identifiers.quoteName(name),
        context -> tables.describe(context, name));
  }

  private TableUsageAnswer listUsers(WebRequest request) {
    TableName name = tableName(request);
    inspect(
        request,
        "DESCRIBE " + Identifiers.quoteName(name),
        context -> context.authorizedTable(AccessAction.ANY, name));
    String qualifiedName = name.database() + "." + name.table();
    HistoryView view = history.viewFor(request.identity());
    QueryPage page =
        view.search(
            QuerySearch.latest(MAX_COUNTED_QUERIES)
                .withTable(qualifiedName)
                .withStates(Set.of(StatementState.FINISHED))
                .withStartFrom(clock.millis() - USAGE_PERIOD.toMillis()));
    List<TableUser> users =
        page.queries().stream().collect(Collectors.groupingBy(QueryRecord::user)).values().stream()
            .map(queries -> summarize(queries, qualifiedName))
            .sorted(Comparator.comparingLong(TableUser::lastUseMillis).reversed())
            .toList();
    return new TableUsageAnswer(
        users,
        USAGE_PERIOD.toDays(),
        page.queries().size(),
        page.hasMore(),
        view.isAdministrator(),
        view.showsOtherUsers(),
        page.warning());
  }

  /**
   * Summarizes how one user has used a table. {@code queries} must be sorted with the newest query
   * first.
   */
  private static TableUser summarize(List<QueryRecord> queries, String table) {
    return new TableUser(
        queries.get(0).user(),
        queries.stream().filter(query -> query.tablesRead().contains(table)).count(),
        queries.stream().filter(query -> query.tablesWritten().contains(table)).count(),
        queries.get(0).startedAtMillis());
  }
}
