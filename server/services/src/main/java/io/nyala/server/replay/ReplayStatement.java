package io.nyala.server.replay;

import static io.nyala.server.statement.StatementSection.ADMINISTRATION;

import io.nyala.planner.Planner;
import io.nyala.planner.parser.InspectionStatement.ShowReplayBundle;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.task.TextRows;
import io.nyala.server.history.HistoryView;
import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.ErrorKind;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.NyalaVersion;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.workload.PoolShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Compiles SHOW REPLAY BUNDLE, which returns the JSON text of a {@link ReplayBundle}, one line in
 * each row. A bundle holds what is needed to examine and plan one query outside its cluster. The
 * query's text and profile come from the query history. The tables are read from the catalog with
 * the privileges that the caller has now.
 */
public record ReplayStatement(
    QueryHistory history, Planner planner, ToIntFunction<PoolShare> executorCount) {

  /** Adds the handler to the registry of statements. */
  public void addTo(StatementRegistry table) {
    table
        .section(ADMINISTRATION)
        .on(
            ShowReplayBundle.class,
            "SHOW REPLAY BUNDLE FOR 'query id'",
            "show replay bundle for 'query-id'")
        .allowUnderImpersonation()
        .handlerRequires(AccessAction.ANY, TableObject.class)
        .handlerRequires(AccessAction.SELECT, TableObject.class)
        .handle(this::compile);
  }

  private CompiledStatement compile(StatementContext context, ShowReplayBundle statement) {
    return CatalogStatementFactory.rows(
        TextRows.stringSchema("bundle"),
        rows -> createBundle(context, statement.queryId()).toJson().lines().forEach(rows::add));
  }

  private ReplayBundle createBundle(StatementContext context, String queryId) {
    HistoryView view = history.viewFor(context.access().identity());
    QueryRecord query = view.find(queryId).orElseThrow(() -> queryNotFoundError(queryId));
    history.auditRead(context.access(), query, "replay bundle");
    ReplayBundle.Run run = runOf(query);
    int executors = executorCount.applyAsInt(context.pool());
    TableCapture capture = new TableCapture(context);
    List<String> notes = new ArrayList<>();
    List<String> plan = List.of();
    if (view.maySeeSensitiveValues(query)) {
      try {
        plan =
            new BundlePlanner(planner, capture::capture)
                .plan(run, run.statement(), query.settings(), executors);
      } catch (NyalaException e) {
        notes.add(describePlanningError(e));
      }
    } else {
      notes.add(
          "The literals, settings, tables and plan are left out, because the statement belongs to"
              + " another user. Ask that user for the bundle.");
    }
    notes.addAll(capture.notes());
    // Data values are removed from the profile, because the details of its plan nodes can hold
    // partition values and results of subqueries.
    Optional<ProfileDocument> profile =
        view.profile(queryId).map(found -> found.withoutValues().withProtectedScans(scan -> false));
    if (profile.isEmpty()) {
      notes.add("The query history has no profile of this statement.");
    }
    return new ReplayBundle(
        ReplayBundle.VERSION,
        Map.of("nyala", NyalaVersion.CURRENT, "java", Runtime.version().toString()),
        run,
        query.settings(),
        executors,
        capture.tables(),
        plan,
        profile.orElse(null),
        notes);
  }

  /**
   * Returns the error for a query that does not exist or that the user may not see. Both cases get
   * the same error, so that the error does not reveal whether the query exists.
   */
  private static NyalaException queryNotFoundError(String queryId) {
    return HiveErrors.semanticError(
        "The query history has no query '"
            + queryId
            + "' that you may see. Look up the id in the table sys.queries");
  }

  private static ReplayBundle.Run runOf(QueryRecord query) {
    return new ReplayBundle.Run(
        query.queryId(),
        query.database(),
        query.statement(),
        query.state().name(),
        query.errorCode(),
        query.startedAtMillis(),
        Math.max(0, query.endedAtMillis() - query.startedAtMillis()),
        query.queuedMillis(),
        query.usage());
  }

  /**
   * Returns a note for the bundle that describes a planning error. Rethrows the error instead if it
   * is a cancellation or the failure of an external service, because a new attempt may succeed.
   */
  private static String describePlanningError(NyalaException error) {
    ErrorKind kind = error.code().kind();
    if (error.code() == ErrorCode.CANCELED || kind == ErrorKind.EXTERNAL) {
      throw error;
    }
    boolean isAboutStatement = kind == ErrorKind.USER || kind == ErrorKind.ACCESS;
    return "The bundle has no plan and may lack some tables, because the statement cannot be planned: "
        + (isAboutStatement ? error.getMessage() : error.code());
  }
}
