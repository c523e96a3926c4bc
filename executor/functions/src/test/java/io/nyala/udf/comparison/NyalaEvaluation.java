package io.nyala.udf.comparison;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.compile.BatchProcessor;
import io.nyala.semantics.compile.ExpressionCompiler;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.udf.comparison.Sample.Answer;
import io.nyala.udf.comparison.Sample.Argument;
import io.nyala.udf.comparison.Sample.Failure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Evaluates a sample on vectors, as an executor does. */
final class NyalaEvaluation {
  private NyalaEvaluation() {}

  /** Returns empty if Nyala refuses the types or the constants of the call. */
  static Optional<Answer> evaluate(Sample sample, ExpressionCompiler compiler) {
    List<Expression> arguments = new ArrayList<>();
    List<Vector> columns = new ArrayList<>();
    for (Argument argument : sample.arguments()) {
      if (argument.isConstant()) {
        arguments.add(new Expression.Literal(argument.type(), argument.values().get(0)));
      } else {
        arguments.add(new Expression.ColumnReference(columns.size(), argument.type()));
        FlatVectorBuilder column = new FlatVectorBuilder(argument.type(), sample.rows());
        for (int row = 0; row < sample.rows(); row++) {
          Literals.writeValue(column, row, argument.type(), argument.values().get(row));
        }
        columns.add(column.build());
      }
    }
    DataType target = sample.castType();
    Expression call;
    try {
      call =
          target == null
              ? BuiltInFunctions.registry().createCall(sample.function(), arguments)
              : new Expression.Cast(arguments.get(0), target);
    } catch (NyalaException e) {
      return Optional.empty();
    }
    BatchProcessor processor =
        compiler.createProcessor(
            Optional.empty(),
            List.of(call),
            new EvaluationContext(Instant.now(), sample.zone(), "user", 1));
    VectorBatch batch = new VectorBatch(sample.rows(), columns.toArray(Vector[]::new));
    List<@Nullable Object> values = new ArrayList<>();
    project(processor, batch, IntStream.range(0, sample.rows()).toArray(), call.type(), values);
    return Optional.of(new Answer(call.type().hiveName(), values));
  }

  /** After an error, evaluates the rows one by one to find those that fail. */
  private static void project(
      BatchProcessor processor,
      VectorBatch batch,
      int[] rows,
      DataType type,
      List<@Nullable Object> values) {
    Vector result;
    try {
      result = processor.project(batch, rows, rows.length).column(0);
    } catch (NyalaException e) {
      if (rows.length == 1) {
        values.add(new Failure(String.valueOf(e.getMessage())));
      } else {
        for (int row : rows) {
          project(processor, batch, new int[] {row}, type, values);
        }
      }
      return;
    }
    for (int i = 0; i < rows.length; i++) {
      values.add(Literals.readValue(result, i, type));
    }
  }
}
