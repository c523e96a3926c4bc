package io.nyala.server.query;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.parser.Statement;
import io.nyala.server.batch.BatchCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.write.WriteProtocol;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Compiles the writes of the LAND statement, which copies Kafka records into a table in batches.
 * The INSERT of each batch, and the merge of small files after a batch, are compiled in the same
 * way as the statements of clients.
 */
record LandingInserts(QueryDriver driver, QueryBasedStatements statements)
    implements BatchCompiler {
  @Override
  public CompiledStatement compileStep(
      StatementSession session,
      String queryId,
      String text,
      ExecutionListener listener,
      Function<StatementScope, CompiledStatement> compiler) {
    return driver.compileInNewScope(session, queryId, text, listener, compiler);
  }

  @Override
  public CompiledStatement compileInsert(
      StatementScope scope, Statement.Insert insert, Consumer<Analysis> check) {
    return statements.insert(List.of(insert), scope, check);
  }

  @Override
  public CompiledStatement compileSmallFileRewrite(
      StatementScope scope, TableSnapshot table, long smallFileBytes, int minFiles) {
    return statements.compileRewriteOfChosenFiles(
        scope, table, Optional.of(new WriteProtocol.SmallFileLimits(smallFileBytes, minFiles)));
  }
}
