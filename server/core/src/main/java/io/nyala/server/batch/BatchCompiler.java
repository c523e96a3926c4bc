package io.nyala.server.batch;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.parser.Statement;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.catalog.TableSnapshot;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Compiles the internal statements (steps) of a writer that commits many small batches, such as the
 * copy from Kafka. A step inserts one batch or merges small files. Thread-safe.
 */
public interface BatchCompiler {
  /**
   * Compiles a step by calling {@code compiler} with a new snapshot of the tables. If the step
   * conflicts with another writer, {@code compiler} is called again with a newer snapshot.
   *
   * @param queryId the query id of the step; each step needs its own id
   * @param text the statement text that the audit log records
   */
  CompiledStatement compileStep(
      StatementSession session,
      String queryId,
      String text,
      ExecutionListener listener,
      Function<StatementScope, CompiledStatement> compiler);

  /**
   * Authorizes and compiles an INSERT that commits the marks of {@code scope} together with its
   * rows. A mark is a named value stored with the target table; for a landing it holds the Kafka
   * offsets that have been copied.
   *
   * @param check receives the analysed statement, and throws to refuse it
   */
  CompiledStatement compileInsert(
      StatementScope scope, Statement.Insert insert, Consumer<Analysis> check);

  /**
   * Compiles a statement that merges the small files of a table by copying their rows.
   *
   * @param minFiles the number of small files that a partition must have to be merged
   */
  CompiledStatement compileSmallFileRewrite(
      StatementScope scope, TableSnapshot table, long smallFileBytes, int minFiles);
}
