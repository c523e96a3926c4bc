package io.nyala.semantics.compile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.support.RandomExpressions;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random expressions over random vectors of all encodings: compiled code answers as the interpreter
 * does.
 */
class CompiledAgainstInterpretedTest {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(
          Instant.parse("2024-05-06T07:08:09.123Z"), ZoneId.of("Europe/Berlin"), "u", 3);

  /** More than generated loops do between two looks at the cancellation. */
  private static final int ROWS = RowProgram.ROWS_PER_CANCELLATION_CHECK + 20;

  private final ExpressionCompiler compiler = ExpressionCompiler.compiling();

  private static FlatVector flat(RandomExpressions values, DataType type, int size, Random random) {
    FlatVectorBuilder builder = new FlatVectorBuilder(type, size);
    boolean nulls = random.nextBoolean();
    for (int i = 0; i < size; i++) {
      Object value = values.value(type);
      while (value == null && !nulls) {
        value = values.value(type);
      }
      builder.copy(i, VectorView.of(Literals.toVector(new Literal(type, value))), 0);
    }
    return builder.build();
  }

  private static Vector column(
      RandomExpressions values, DataType type, boolean onlyFlat, Random random) {
    switch (onlyFlat ? 0 : random.nextInt(4)) {
      case 1 -> {
        FlatVector entries = flat(values, type, 1 + random.nextInt(10), random);
        int[] ids = random.ints(ROWS, 0, entries.size()).toArray();
        return new DictionaryVector(ROWS, entries, ids);
      }
      case 2 -> {
        return new ConstantVector(ROWS, flat(values, type, 1, random));
      }
      case 3 -> {
        FlatVector lazy = flat(values, type, ROWS, random);
        return new LazyVector(ROWS, type.physical(), () -> lazy);
      }
      default -> {
        return flat(values, type, ROWS, random);
      }
    }
  }

  private static VectorBatch batch(RandomExpressions values, Random random) {
    boolean onlyFlat = random.nextBoolean();
    Vector[] columns =
        RandomExpressions.COLUMNS.stream()
            .map(type -> column(values, type, onlyFlat, random))
            .toArray(Vector[]::new);
    return new VectorBatch(ROWS, columns);
  }

  private static String answers(
      ExpressionCompiler compiler, Expression expression, VectorBatch batch, int[] rows) {
    try {
      return answers(compiler, List.of(expression), batch, rows).get(0);
    } catch (NyalaException e) {
      return e.code().toString();
    }
  }

  /** The values of each expression. */
  private static List<String> answers(
      ExpressionCompiler compiler, List<Expression> expressions, VectorBatch batch, int[] rows) {
    VectorBatch result =
        compiler
            .createProcessor(Optional.empty(), expressions, CONTEXT)
            .project(batch, rows, rows.length);
    List<String> answers = new ArrayList<>();
    for (int column = 0; column < expressions.size(); column++) {
      List<Object> values = new ArrayList<>();
      for (int i = 0; i < rows.length; i++) {
        values.add(Literals.readValue(result.column(column), i, expressions.get(column).type()));
      }
      answers.add(values.toString());
    }
    return answers;
  }

  private static String kept(
      ExpressionCompiler compiler, Expression filter, VectorBatch first, VectorBatch second) {
    try {
      BatchProcessor processor = compiler.createProcessor(Optional.of(filter), List.of(), CONTEXT);
      int[] selected = new int[ROWS];
      int count = processor.filter(first, selected);
      String result = Arrays.toString(Arrays.copyOf(selected, count));
      count = processor.filter(second, selected);
      return result + Arrays.toString(Arrays.copyOf(selected, count));
    } catch (NyalaException e) {
      return e.code().toString();
    }
  }

  @Test
  void warmingUpCompiles() {
    compiler.warmUp();
    assertThat(compiler.compiledClassCount()).isPositive();
    assertThat(compiler.interpretedExpressionCount()).isZero();
  }

  @Test
  @Tag("ci")
  void randomExpressions() {
    long seed = Long.getLong("nyala.test.seed", 20_261_122);
    int runs = Integer.getInteger("nyala.test.expressions", 250);
    Random random = new Random(seed);
    RandomExpressions expressions = new RandomExpressions(random);
    ExpressionCompiler oracle = ExpressionCompiler.interpreting();
    for (int run = 0; run < runs; run++) {
      VectorBatch batch = batch(expressions, random);
      Expression expression = expressions.next(1 + random.nextInt(4));
      int[] rows =
          random.ints(0, ROWS).limit(1 + random.nextInt(ROWS)).sorted().distinct().toArray();
      assertThat(answers(compiler, expression, batch, rows))
          .describedAs("seed %d run %d: %s", seed, run, expression)
          .isEqualTo(answers(oracle, expression, batch, rows));
      if (run % 2 == 0) {
        Expression filter = expressions.condition(1 + random.nextInt(3));
        VectorBatch second = batch(expressions, random);
        assertThat(kept(compiler, filter, batch, second))
            .describedAs("seed %d run %d: filter %s", seed, run, filter)
            .isEqualTo(kept(oracle, filter, batch, second));
      }
    }
    assertThat(compiler.interpretedExpressionCount()).isZero();
  }

  /** Parts in common are computed once, but never for a row that nobody asks them for. */
  @Test
  @Tag("ci")
  void randomExpressionsWithCommonSubexpressions() {
    long seed = Long.getLong("nyala.test.seed", 20_261_222);
    int runs = Integer.getInteger("nyala.test.expressions", 250) / 2;
    Random random = new Random(seed);
    RandomExpressions expressions = new RandomExpressions(random);
    ExpressionCompiler oracle = ExpressionCompiler.interpreting();
    int[] rows = IntStream.range(0, ROWS).toArray();
    for (int run = 0; run < runs; run++) {
      VectorBatch batch = batch(expressions, random);
      Expression part = expressions.next(1 + random.nextInt(3));
      Expression condition = expressions.condition(1 + random.nextInt(2));
      Expression chosen = new Special(Form.CASE, part.type(), List.of(condition, part, part));
      Literal none = new Literal(part.type(), null);
      List<Expression> all = new ArrayList<>();
      all.add(new Special(Form.CASE, part.type(), List.of(condition, part, none)));
      all.add(new Special(Form.COALESCE, part.type(), List.of(chosen, part)));
      all.add(
          new Special(
              Form.OR,
              DataType.BOOLEAN,
              List.of(condition, new Special(Form.IS_NULL, DataType.BOOLEAN, List.of(part)))));
      if (random.nextBoolean()) {
        all.add(part);
      }
      Collections.shuffle(all, random);
      List<String> expected = all.stream().map(e -> answers(oracle, e, batch, rows)).toList();
      if (expected.stream().allMatch(answer -> answer.startsWith("["))) {
        assertThat(answers(compiler, all, batch, rows))
            .describedAs("seed %d run %d: %s", seed, run, all)
            .isEqualTo(expected);
      }
    }
  }

  @Test
  void classesAreSharedByShape() {
    Expression column = new Expression.ColumnReference(3, DataType.BIGINT);
    VectorBatch batch = batch(new RandomExpressions(new Random(1)), new Random(1));
    for (long literal = 0; literal < 20; literal++) {
      Expression filter =
          new Expression.Call(
              "<>", DataType.BOOLEAN, List.of(column, new Literal(DataType.BIGINT, literal)));
      compiler
          .createProcessor(Optional.of(filter), List.of(), CONTEXT)
          .filter(batch, new int[ROWS]);
    }
    assertThat(compiler.compiledClassCount()).isEqualTo(1);
  }

  /** The result is NULL whatever the assertion says, but it must have its say. */
  @Test
  void whatIsCastIsEvaluated() {
    Expression broken =
        new Expression.Cast(
            new Expression.Call(
                "assert_true", DataType.VOID, List.of(new Literal(DataType.BOOLEAN, false))),
            DataType.BIGINT);
    VectorBatch batch = batch(new RandomExpressions(new Random(1)), new Random(1));
    for (ExpressionCompiler each : List.of(compiler, ExpressionCompiler.interpreting())) {
      BatchProcessor processor = each.createProcessor(Optional.empty(), List.of(broken), CONTEXT);
      assertThatThrownBy(() -> processor.project(batch, new int[] {0}, 1))
          .isInstanceOf(NyalaException.class);
    }
  }

  @Test
  void fewRowsAreInterpreted() {
    ExpressionCompiler patient = ExpressionCompiler.compilingAfter(2 * ROWS);
    Expression column = new Expression.ColumnReference(3, DataType.BIGINT);
    Expression product = new Expression.Call("*", DataType.BIGINT, List.of(column, column));
    VectorBatch batch = batch(new RandomExpressions(new Random(1)), new Random(1));
    int[] rows = new int[ROWS];
    BatchProcessor processor = patient.createProcessor(Optional.empty(), List.of(product), CONTEXT);
    for (int run = 0; run < 4; run++) {
      int count = processor.filter(batch, rows);
      VectorBatch result = processor.project(batch, rows, count);
      assertThat(result.size()).isEqualTo(ROWS);
      assertThat(patient.compiledClassCount()).isEqualTo(run < 2 ? 0 : 1);
    }
    assertThat(answers(patient, product, batch, rows))
        .isEqualTo(answers(compiler, product, batch, rows));
  }

  @Test
  void theRowsOfAllProcessorsCountTowardsCompiling() {
    ExpressionCompiler patient = ExpressionCompiler.compilingAfter(2 * ROWS);
    Expression column = new Expression.ColumnReference(3, DataType.BIGINT);
    VectorBatch batch = batch(new RandomExpressions(new Random(1)), new Random(1));
    int[] rows = new int[ROWS];
    for (long run = 0; run < 4; run++) {
      Expression sum =
          new Expression.Call(
              "+", DataType.BIGINT, List.of(column, new Literal(DataType.BIGINT, run + 2)));
      BatchProcessor processor = patient.createProcessor(Optional.empty(), List.of(sum), CONTEXT);
      assertThat(processor.project(batch, rows, processor.filter(batch, rows)).size())
          .isEqualTo(ROWS);
      assertThat(patient.compiledClassCount()).isEqualTo(run < 2 ? 0 : 1);
    }
  }

  @Test
  void longFormsAreSplitIntoMethods() {
    Expression column = new Expression.ColumnReference(3, DataType.BIGINT);
    List<Expression> branches = new ArrayList<>();
    List<Expression> tests = new ArrayList<>();
    for (long i = 0; i < 600; i++) {
      Literal number = new Literal(DataType.BIGINT, i - 5);
      Expression equal = new Expression.Call("=", DataType.BOOLEAN, List.of(column, number));
      tests.add(equal);
      branches.add(equal);
      branches.add(new Expression.Call("*", DataType.BIGINT, List.of(column, number)));
    }
    branches.add(column);
    VectorBatch batch = batch(new RandomExpressions(new Random(2)), new Random(2));
    int[] rows = new int[ROWS];
    Arrays.setAll(rows, i -> i);
    for (Expression expression :
        List.of(
            new Special(Form.CASE, DataType.BIGINT, branches),
            new Special(Form.OR, DataType.BOOLEAN, tests))) {
      assertThat(answers(compiler, expression, batch, rows))
          .isEqualTo(answers(ExpressionCompiler.interpreting(), expression, batch, rows));
    }
    assertThat(compiler.interpretedExpressionCount()).isZero();
  }
}
