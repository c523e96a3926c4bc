package io.nyala.server.web.route;

import io.nyala.semantics.vector.Literals;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.session.Session;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.spi.security.UserIdentity;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the SQL statement behind a button of the web interface, as the user who pressed the button.
 * The statement takes the same path as a client's statement. It therefore needs the same
 * privileges, is audited, and counts against the limits of the user's pool. Thread-safe.
 */
public record WebStatements(OperationService operations, SqlCompiler compiler, Clock clock) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_ROWS = 1_000;
  private static final int MAX_RESULT_BYTES = 1 << 20;

  /**
   * Runs a statement with a small result, and waits for its end.
   *
   * @return the rows, each as a map from column label to value
   * @throws io.nyala.spi.error.NyalaException the error of the statement
   */
  List<Map<String, @Nullable Object>> run(UserIdentity user, String sql) {
    return execute(user, sql, WebStatements::nextRows);
  }

  /** Like {@link #run}, but returns all rows. The query must limit their number. */
  List<Map<String, @Nullable Object>> runWhole(UserIdentity user, String sql) {
    return execute(
        user,
        sql,
        operation -> {
          List<Map<String, @Nullable Object>> rows = new ArrayList<>();
          do {
            rows.addAll(nextRows(operation));
          } while (!operation.isFullyFetched());
          return rows;
        });
  }

  private <T> List<T> execute(UserIdentity user, String sql, Function<Operation, List<T>> reader) {
    Operation operation =
        operations.execute(
            Session.withoutClient(user, "default", clock),
            StatementRequest.of(sql, false, TIMEOUT),
            // Skip variable substitution, because ${...} inside a name here is not a Hive variable.
            (session, queryId, substitutedText, listener) ->
                compiler.compile(session, queryId, sql, listener));
    try {
      return operation.hasResultSet() ? reader.apply(operation) : List.of();
    } finally {
      operations.close(operation);
    }
  }

  private static List<Map<String, @Nullable Object>> nextRows(Operation operation) {
    ResultPage page = operation.fetch(false, MAX_ROWS, MAX_RESULT_BYTES);
    List<ResultColumn> columns = page.schema().columns();
    List<Map<String, @Nullable Object>> rows = new ArrayList<>();
    for (ResultPage.Slice slice : page.slices()) {
      for (int position = slice.from(); position < slice.to(); position++) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        for (int i = 0; i < columns.size(); i++) {
          ResultColumn column = columns.get(i);
          row.put(
              column.label(), Literals.readValue(slice.batch().column(i), position, column.type()));
        }
        rows.add(row);
      }
    }
    return rows;
  }
}
