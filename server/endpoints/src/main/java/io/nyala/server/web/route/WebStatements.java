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
    Operation operation =
        operations.execute(
            Session.withoutClient(user, "default", clock),
            StatementRequest.of(sql, false, TIMEOUT),
            // Skip variable substitution, because ${...} inside a name here is not a Hive variable.
            (session, queryId, substitutedText, listener) ->
                compiler.compile(session, queryId, sql, listener));
    try {
      return operation.hasResultSet()
          ? rowsOf(operation.fetch(false, MAX_ROWS, MAX_RESULT_BYTES))
          : List.of();
    } finally {
      operations.close(operation);
    }
  }

  private static List<Map<String, @Nullable Object>> rowsOf(ResultPage page) {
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
