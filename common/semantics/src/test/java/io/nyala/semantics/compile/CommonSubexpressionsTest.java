package io.nyala.semantics.compile;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What occurs more than once is computed once, and never where it was not asked for. */
class CommonSubexpressionsTest {
  private static final Expression A = new Expression.ColumnReference(0, DataType.BIGINT);
  private static final Expression B = new Expression.ColumnReference(1, DataType.BIGINT);
  private static final Expression TEXT = new Expression.ColumnReference(2, DataType.STRING);
  private static final Expression PRODUCT = call("*", A, B);
  private static final Expression IS_FIRST = call("=", A, number(1));

  private final ExpressionCompiler compiler = ExpressionCompiler.compiling();

  private static Expression call(String function, Expression... arguments) {
    return BuiltInFunctions.registry().createCall(function, List.of(arguments));
  }

  private static Literal number(long value) {
    return new Literal(DataType.BIGINT, value);
  }

  private static Expression choice(Expression condition, Expression yes, Expression no) {
    return new Special(Form.CASE, yes.type(), List.of(condition, yes, no));
  }

  private static VectorBatch batch() {
    byte[] text = {'x', 'y', 'z'};
    return new VectorBatch(
        3,
        new LongVector(3, null, new long[] {1, 2, 3}),
        new LongVector(3, new boolean[] {false, false, true}, new long[] {10, 20, 0}),
        new BytesVector(3, null, text, new int[] {0, 1, 2}, new int[] {1, 1, 1}));
  }

  private List<List<Object>> rows(VectorBatch batch, List<Expression> projections) {
    BatchProcessor processor =
        compiler.createProcessor(
            Optional.empty(),
            projections,
            new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "u", 1));
    int[] selected = new int[batch.size()];
    VectorBatch result = processor.project(batch, selected, processor.filter(batch, selected));
    List<List<Object>> rows = new ArrayList<>();
    for (int row = 0; row < result.size(); row++) {
      List<Object> values = new ArrayList<>();
      for (int i = 0; i < projections.size(); i++) {
        values.add(Literals.readValue(result.column(i), row, projections.get(i).type()));
      }
      rows.add(values);
    }
    return rows;
  }

  private static long calls(String method, Expression... expressions) {
    String source = SourceGenerator.generate(List.of(expressions), true, false).classBody();
    return Pattern.compile(Pattern.quote(method + "(")).matcher(source).results().count();
  }

  @Test
  void distantProjectionsOfAWideListShareTheirWork() {
    int half = 10_000;
    List<Expression> projections = new ArrayList<>();
    for (int i = 0; i < 2 * half; i++) {
      projections.add(call(i < half ? "+" : "-", call("*", A, number(i % half)), B));
    }
    List<List<Integer>> groups = CommonSubexpressions.groupBySharedWork(projections);
    assertThat(groups).hasSize(half).allMatch(g -> g.equals(List.of(g.get(0), g.get(0) + half)));
  }

  @Test
  void projectionsShareWhatTheyCompute() {
    Expression sum = call("+", PRODUCT, A);
    assertThat(rows(batch(), List.of(sum, A, PRODUCT, call("+", A, number(5)))))
        .containsExactly(
            Arrays.asList(11L, 1L, 10L, 6L),
            Arrays.asList(42L, 2L, 40L, 7L),
            Arrays.asList(null, 3L, null, 8L));
    assertThat(compiler.compiledClassCount()).isEqualTo(2);
    assertThat(calls("multiply", sum, PRODUCT)).isEqualTo(1);
  }

  @Test
  void whatABranchComputesIsNotAtHandBehindIt() {
    Expression either = choice(IS_FIRST, PRODUCT, A);
    assertThat(calls("multiply", either, call("+", either, PRODUCT))).isEqualTo(2);
    assertThat(rows(batch(), List.of(either, call("+", either, PRODUCT))))
        .containsExactly(List.of(10L, 20L), List.of(2L, 42L), Arrays.asList(3L, null));
  }

  /** The smaller one comes first, so that the branch finds it. */
  @Test
  void branchesUseWhatIsComputedForAllRows() {
    assertThat(calls("multiply", choice(IS_FIRST, PRODUCT, A), PRODUCT)).isEqualTo(1);
  }

  @Test
  void branchesThatAreNotTakenDoNotFail() {
    Expression broken = call("rlike", TEXT, new Literal(DataType.STRING, "("));
    Literal no = new Literal(DataType.BOOLEAN, false);
    Expression never = call("<", A, number(0));
    List<Expression> projections =
        List.of(
            choice(never, broken, no),
            new Special(Form.AND, DataType.BOOLEAN, List.of(never, broken)),
            new Special(Form.OR, DataType.BOOLEAN, List.of(call(">", A, number(0)), broken)),
            new Special(Form.COALESCE, DataType.BOOLEAN, List.of(never, broken)));
    assertThat(CommonSubexpressions.groupBySharedWork(projections))
        .hasSize(2); // the first two and the last share a test
    assertThat(rows(batch(), projections)).containsOnly(List.of(false, false, true, false));
  }

  @Test
  void randomNumbersAreNeverShared() {
    Expression random = call("+", call("rand"), new Literal(DataType.DOUBLE, 1.0));
    assertThat(CommonSubexpressions.findRepeated(List.of(random, random))).isEmpty();
    assertThat(CommonSubexpressions.groupBySharedWork(List.of(random, random))).hasSize(2);
    assertThat(calls("add", random, random)).isEqualTo(2);
  }

  /** Together with another column it would be computed per row. */
  @Test
  void oneColumnAloneStaysADictionary() {
    Expression upper = call("upper", TEXT);
    List<Expression> projections = List.of(upper, call("concat", upper, call("upper", TEXT)));
    assertThat(CommonSubexpressions.groupBySharedWork(projections)).hasSize(1);
    Expression withNumber = call("concat", upper, call("hex", A));
    assertThat(CommonSubexpressions.groupBySharedWork(List.of(upper, withNumber))).hasSize(2);
    VectorBatch flat = batch();
    Vector repeated =
        new DictionaryVector(
            6,
            new BytesVector(2, null, new byte[] {'p', 'q'}, new int[] {0, 1}, new int[] {1, 1}),
            new int[] {0, 1, 1, 0, 0, 1});
    assertThat(rows(new VectorBatch(6, repeated, repeated, repeated), projections))
        .startsWith(List.of("P", "PP"), List.of("Q", "QQ"), List.of("Q", "QQ"));
    assertThat(rows(flat, projections)).contains(List.of("X", "XX"));
  }
}
