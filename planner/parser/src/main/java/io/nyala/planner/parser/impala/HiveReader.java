package io.nyala.planner.parser.impala;

import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.parser.Statement;
import io.nyala.spi.session.SqlDialect;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Parses parts of a statement with Hive's grammar.
 *
 * @param explainer returns the EXPLAIN of a statement, or throws if the statement has none
 */
public record HiveReader(
    SqlDialect dialect,
    Function<String, Statement> statements,
    Function<String, SqlExpression> expressions,
    UnaryOperator<Statement> explainer) {
  Statement statement(String text) {
    return statements.apply(text);
  }
}
