package io.nyala.inprocess.logictest;

import io.nyala.inprocess.logictest.LogicTestRecord.Query;
import io.nyala.inprocess.logictest.LogicTestRecord.Statement;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Runs the queries of files, or a seeded part of them. Not thread-safe. */
public final class LogicTestRunner {
  /** What SQLite and MySQL answer and Hive refuses; see docs/sql/differences.md. */
  private static final List<String> REFUSED_BY_HIVE =
      List.of(
          "Expression not in GROUP BY key", // a column that is not grouped, of any row
          "No matching method for div with", // DIV of numbers with a fraction
          "cannot recognize input near 'x' ''"); // bytes as x'00'

  private final LogicTestCorpus corpus;
  private final LogicTestTarget target;

  LogicTestRunner(LogicTestCorpus corpus, LogicTestTarget target) {
    this.corpus = corpus;
    this.target = target;
  }

  /**
   * Runs about {@code queries} queries of one file, evenly spread; the same for the same seed.
   *
   * @param queries {@link Integer#MAX_VALUE} for all
   */
  QueryCounts run(String file, int queries, long seed) throws Exception {
    Random random = new Random(seed ^ file.hashCode());
    double share = (double) queries / corpus.queries(file);
    QueryCounts outcome = new QueryCounts();
    try (LogicTestFile records = corpus.open(file);
        LogicTestTables tables = new LogicTestTables(target)) {
      for (LogicTestRecord record = records.next();
          record != null && outcome.asked() < queries;
          record = records.next()) {
        if (record instanceof Statement statement) {
          if (statement.succeeds()) {
            tables.execute(statement.sql());
          }
        } else if (record instanceof Query query && random.nextDouble() < share) {
          try {
            tables.copyChanged();
          } catch (SQLException e) {
            return outcome; // a statement of one of SQLite's own kinds: what follows depends on it
          }
          run(file, query, outcome);
        }
      }
    }
    return outcome;
  }

  private void run(String file, Query query, QueryCounts outcome) {
    String sql = Dialect.hive(query.sql());
    String where = file + ":" + query.line() + "\n    " + sql.replace("\n", "\n    ");
    List<List<@Nullable Object>> rows;
    try {
      rows = target.query(sql);
    } catch (Exception e) {
      String message = String.valueOf(e.getMessage());
      REFUSED_BY_HIVE.stream()
          .filter(message::contains)
          .findFirst()
          .ifPresentOrElse(
              outcome::refuse, () -> outcome.fail(cause(e), where + "\n    " + message));
      return;
    }
    List<String> values = Answers.values(query, rows);
    if (Answers.match(query, values)) {
      outcome.pass();
    } else {
      outcome.fail(
          "wrong answer", where + "\n    actual " + values + "\n    expected " + query.expected());
    }
  }

  /** The message without the names and numbers of one query. */
  private static String cause(Exception e) {
    return (e.getClass().getSimpleName() + ": " + e.getMessage())
        .replaceAll("(?s)\\n.*", "")
        .replaceAll("'[^']*'|\"[^\"]*\"|\\d+", "?");
  }
}
