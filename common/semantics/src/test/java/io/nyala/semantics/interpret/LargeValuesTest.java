package io.nyala.semantics.interpret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.support.ExpressionParser;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short expressions with values that no process has room for. */
class LargeValuesTest {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "u", 1);

  private static Expression parse(String text) {
    return ExpressionParser.parse(text, Map.of());
  }

  private static void assertTooLarge(Expression expression, VectorBatch batch) {
    assertThatThrownBy(() -> Interpreter.evaluate(expression, batch, CONTEXT))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE));
  }

  /** With the largest length of a text, and a fifth of it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "replace(repeat('a', %d), repeat('b', %1$d), repeat('c', %1$d))",
        "split(repeat(',', %d), ',')",
        "str_to_map(repeat('a,', %2$d))",
        "regexp_replace(repeat('a', 100000), 'a', repeat('b', 100000))",
        "regexp_replace(repeat('a', 100000), 'a+', repeat('$0', 100000))",
        "levenshtein(repeat('a', %d), repeat('b', %1$d))",
        "get_json_object(concat('[', repeat('1,', %2$d), '1]'), '$[0]')",
        "xpath_int(concat('<a>', repeat('<b/>', %2$d), '</a>'), 'count(/a/b)')"
      })
  @Tag("ci")
  void areRefused(String text) {
    assertTooLarge(
        parse(text.formatted(BytesBuilder.MAX_BYTES, BytesBuilder.MAX_BYTES / 5)),
        new VectorBatch(1));
  }

  /** One array stands for many rows until a function makes others of it. */
  @Test
  void countAsOftenAsTheyAreCopied() {
    int elements = BytesBuilder.MAX_BYTES / Long.BYTES / 100;
    Vector array =
        new ArrayVector(
            1,
            null,
            new int[1],
            new int[] {elements},
            new LongVector(elements, null, new long[elements]));
    DataType type = new DataType.ArrayType(DataType.BIGINT);
    Expression call =
        BuiltInFunctions.registry()
            .createCall(
                "array_remove",
                List.of(new Expression.ColumnReference(0, type), new Literal(DataType.BIGINT, 1L)));
    assertTooLarge(call, new VectorBatch(4096, new ConstantVector(4096, (ArrayVector) array)));
    assertThat(
            Interpreter.evaluate(
                    call, new VectorBatch(50, new ConstantVector(50, (ArrayVector) array)), CONTEXT)
                .size())
        .isEqualTo(50);
  }

  @Test
  void doNotBecomeLiterals() {
    assertThat(ConstantFolder.foldForAllQueries(parse("repeat('x', 1000)")))
        .isInstanceOf(Literal.class);
    assertThat(ConstantFolder.foldForAllQueries(parse("repeat('x', 1000000)")))
        .isInstanceOf(Expression.Call.class);
    // one value in two billion places, of which a literal would have an object each
    assertThat(ConstantFolder.foldForAllQueries(parse("replicate_rows(2000000000)")))
        .isInstanceOf(Expression.Call.class);
    ConstantFolder folder = ConstantFolder.forAllQueries();
    Expression some = parse("repeat('x', 30000)");
    assertThat(folder.apply(some)).isInstanceOf(Literal.class);
    assertThat(IntStream.range(0, 1000).mapToObj(i -> folder.apply(some)))
        .as("together")
        .anyMatch(Expression.Call.class::isInstance);
  }

  /** As pruning does, which tries the same condition with each partition's value. */
  @Test
  void whatAConstantIsMadeOfTakesNoRoom() {
    Expression listed = parse("array_contains(split(repeat('day 7,', 3000), ','), 'day 7')");
    ConstantFolder folder = ConstantFolder.forAllQueries();
    assertThat(IntStream.range(0, 1000).mapToObj(i -> folder.apply(listed)))
        .containsOnly(new Literal(DataType.BOOLEAN, true));
  }
}
