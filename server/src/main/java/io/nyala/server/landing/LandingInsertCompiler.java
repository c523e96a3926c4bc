package io.nyala.server.landing;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.parser.Statement;
import io.nyala.server.batch.BatchCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementScope;
import java.util.function.Consumer;

/**
 * Compiles the INSERTs with which a LAND statement copies Kafka records into a table. Thread-safe.
 */
public interface LandingInsertCompiler extends BatchCompiler {
  /**
   * Authorizes and compiles an INSERT that commits the marks of {@code scope} together with its
   * rows. A mark is a named value stored with the target table; here it holds the Kafka offsets
   * that have been copied.
   *
   * @param check receives the analysed statement, and throws to refuse it
   */
  CompiledStatement compileInsert(
      StatementScope scope, Statement.Insert insert, Consumer<Analysis> check);
}
