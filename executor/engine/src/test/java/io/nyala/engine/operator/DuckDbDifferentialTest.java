package io.nyala.engine.operator;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.operator.aggregate.AggregationOperator;
import io.nyala.engine.operator.sort.SortOperator;
import io.nyala.engine.operator.sort.TopNOperator;
import io.nyala.engine.testing.DuckDb;
import io.nyala.engine.testing.Encodings;
import io.nyala.engine.testing.JoinRunner;
import io.nyala.engine.testing.OperatorAssert;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Values;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Operators over random rows, rich in NULLs and duplicates, against DuckDB. */
@Tag("ci")
final class DuckDbDifferentialTest {
  private static final long SEED = 20260117;
  private static final DecimalType NARROW = new DecimalType(12, 2);
  private static final DecimalType WIDE = new DecimalType(30, 4);
  private static final List<DataType> TYPES =
      List.of(DataType.BIGINT, DataType.STRING, NARROW, WIDE, DataType.DOUBLE);

  private static List<List<@Nullable Object>> left = List.of();
  private static List<List<@Nullable Object>> right = List.of();
  private static @Nullable DuckDb oracle;

  @BeforeAll
  static void load() throws Exception {
    Random random = new Random(SEED);
    left = rows(random, 2500);
    right = rows(random, 400);
    DuckDb duckDb = new DuckDb();
    duckDb.create("t", TYPES, left);
    duckDb.create("u", TYPES, right);
    oracle = duckDb;
  }

  @AfterAll
  static void close() throws Exception {
    oracle().close();
  }

  private static DuckDb oracle() {
    if (oracle == null) {
      throw new IllegalStateException("not loaded");
    }
    return oracle;
  }

  private static List<List<@Nullable Object>> rows(Random random, int count) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      rows.add(
          row(
              random.nextInt(9) == 0 ? null : (Object) (random.nextInt(60) - 30L),
              random.nextInt(9) == 0 ? null : "k" + "x".repeat(random.nextInt(12)),
              random.nextInt(9) == 0 ? null : BigDecimal.valueOf(random.nextInt(400) - 200L, 2),
              random.nextInt(9) == 0
                  ? null
                  : BigDecimal.valueOf(random.nextInt(5) - 2L, 4)
                      .multiply(new BigDecimal("10000000000000000000"))
                      .setScale(4),
              random.nextInt(9) == 0 ? null : (Object) (random.nextInt(16) / 4.0)));
    }
    return rows;
  }

  private static AggregateCall call(
      String function, boolean distinct, int argument, DataType type) {
    return new AggregateCall(
        function,
        List.of(argument),
        List.of(TYPES.get(argument)),
        distinct,
        OptionalInt.empty(),
        type,
        "");
  }

  static Stream<List<Integer>> keys() {
    return Stream.of(
        List.<Integer>of(), List.of(0), List.of(1), List.of(2), List.of(3), List.of(1, 3, 0));
  }

  private static final DecimalType NARROW_SUM = new DecimalType(22, 2);
  private static final DecimalType WIDE_SUM = new DecimalType(38, 4);

  private static List<DataType> outputs(List<Integer> keys, DataType... more) {
    List<DataType> types = new ArrayList<>();
    keys.forEach(key -> types.add(TYPES.get(key)));
    types.addAll(List.of(more));
    return types;
  }

  private static String sql(List<Integer> keys, String aggregates) {
    String columns = String.join(", ", keys.stream().map(key -> "c" + key).toList());
    return keys.isEmpty()
        ? "SELECT " + aggregates + " FROM t"
        : "SELECT " + columns + ", " + aggregates + " FROM t GROUP BY " + columns;
  }

  @ParameterizedTest
  @MethodSource("keys")
  void aggregatesInOneStep(List<Integer> keys) throws Exception {
    List<AggregateCall> calls =
        List.of(
            call("count", false, 1, DataType.BIGINT),
            call("sum", false, 0, DataType.BIGINT),
            call("sum", false, 2, NARROW_SUM),
            call("sum", false, 3, WIDE_SUM),
            call("avg", false, 4, DataType.DOUBLE),
            call("min", false, 1, DataType.STRING),
            call("max", false, 3, WIDE),
            call("count", true, 1, DataType.BIGINT),
            call("sum", true, 0, DataType.BIGINT),
            call("sum", true, 2, NARROW_SUM));
    List<DataType> types =
        outputs(
            keys,
            DataType.BIGINT,
            DataType.BIGINT,
            NARROW_SUM,
            WIDE_SUM,
            DataType.DOUBLE,
            DataType.STRING,
            WIDE,
            DataType.BIGINT,
            DataType.BIGINT,
            NARROW_SUM);
    OperatorAssert.assertOperator(
            context ->
                new AggregationOperator(
                    context, AggregateStep.SINGLE, keys, types(keys), calls, 1 << 20),
            TYPES,
            left)
        .returns(
            types,
            oracle()
                .query(
                    sql(
                        keys,
                        "count(c1), sum(c0), sum(c2), sum(c3), avg(c4), min(c1), max(c3),"
                            + " count(distinct c1), sum(distinct c0), sum(distinct c2)"),
                    types));
  }

  private static List<DataType> types(List<Integer> keys) {
    return keys.stream().map(TYPES::get).toList();
  }

  @ParameterizedTest
  @MethodSource("keys")
  void aggregatesInTwoSteps(List<Integer> keys) throws Exception {
    List<AggregateCall> calls =
        List.of(
            call("count", false, 1, DataType.BIGINT),
            call("sum", false, 0, DataType.BIGINT),
            call("sum", false, 3, WIDE_SUM),
            call("min", false, 1, DataType.STRING),
            call("max", false, 2, NARROW));
    List<DataType> types =
        outputs(keys, DataType.BIGINT, DataType.BIGINT, WIDE_SUM, DataType.STRING, NARROW);
    // a bound of one byte makes the first step pass its groups on after every batch
    List<List<@Nullable Object>> states =
        RowLists.of(
            types,
            OperatorAssert.assertOperator(
                    context ->
                        new AggregationOperator(
                            context, AggregateStep.PARTIAL, keys, types(keys), calls, 1),
                    TYPES,
                    left)
                .run(100, Encodings.DICTIONARY));
    List<Integer> finalKeys = IntStream.range(0, keys.size()).boxed().toList();
    List<AggregateCall> finalCalls = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      AggregateCall call = calls.get(i);
      finalCalls.add(
          new AggregateCall(
              call.function(),
              List.of(keys.size() + i),
              call.argumentTypes(),
              false,
              OptionalInt.empty(),
              call.type(),
              ""));
    }
    OperatorAssert.assertOperator(
            context ->
                new AggregationOperator(
                    context, AggregateStep.FINAL, finalKeys, types(keys), finalCalls, 1 << 20),
            types,
            states)
        .returns(
            types,
            oracle().query(sql(keys, "count(c1), sum(c0), sum(c3), min(c1), max(c2)"), types));
  }

  @ParameterizedTest
  @EnumSource(JoinKind.class)
  void joins(JoinKind kind) throws Exception {
    for (List<Integer> keys : List.of(List.of(0, 2), List.of(1, 3), List.of(3, 0))) {
      for (boolean residual : new boolean[] {false, true}) {
        Join join =
            new Join(
                1,
                kind,
                new Values(2, TYPES, List.of()),
                new Values(3, TYPES, List.of()),
                keys,
                keys,
                keys.stream().map(key -> false).toList(),
                residual
                    ? Optional.of(
                        new Call(
                            "<",
                            DataType.BOOLEAN,
                            List.of(
                                new ColumnReference(4, DataType.DOUBLE),
                                new ColumnReference(9, DataType.DOUBLE))))
                    : Optional.empty());
        List<String> terms = new ArrayList<>();
        keys.forEach(key -> terms.add("t.c" + key + " = u.c" + key));
        if (residual) {
          terms.add("t.c4 < u.c4");
        }
        RowLists.assertSameRows(
            kind + " on " + keys + ", residual " + residual,
            RowLists.of(join.outputTypes(), JoinRunner.run(join, left, right, 333)),
            oracle().query(sql(kind, String.join(" AND ", terms)), join.outputTypes()));
      }
    }
  }

  private static String sql(JoinKind kind, String condition) {
    return switch (kind) {
      case INNER -> "SELECT * FROM t JOIN u ON " + condition;
      case LEFT -> "SELECT * FROM t LEFT JOIN u ON " + condition;
      case RIGHT -> "SELECT * FROM t RIGHT JOIN u ON " + condition;
      case FULL -> "SELECT * FROM t FULL JOIN u ON " + condition;
      case LEFT_SEMI -> "SELECT * FROM t WHERE EXISTS (SELECT 1 FROM u WHERE " + condition + ")";
      case LEFT_ANTI ->
          "SELECT * FROM t WHERE NOT EXISTS (SELECT 1 FROM u WHERE " + condition + ")";
      case RIGHT_SEMI -> "SELECT * FROM u WHERE EXISTS (SELECT 1 FROM t WHERE " + condition + ")";
      case RIGHT_ANTI ->
          "SELECT * FROM u WHERE NOT EXISTS (SELECT 1 FROM t WHERE " + condition + ")";
      case LEFT_MARK ->
          // bool_or passes over NULL, IN does not
          "SELECT t.*, (SELECT CASE WHEN bool_or("
              + condition
              + ") THEN true WHEN bool_or(("
              + condition
              + ") IS NULL) THEN NULL ELSE false END FROM u) FROM t";
    };
  }

  @Test
  void sortsWithNullsOnEitherEnd() throws Exception {
    for (boolean ascending : new boolean[] {true, false}) {
      for (boolean nullsFirst : new boolean[] {true, false}) {
        for (int first = 0; first < TYPES.size(); first++) {
          List<SortKey> keys = new ArrayList<>();
          List<String> terms = new ArrayList<>();
          for (int i = 0; i < TYPES.size(); i++) {
            int column = (first + i) % TYPES.size();
            keys.add(new SortKey(column, ascending ^ (i % 2 == 1), nullsFirst));
            terms.add(
                "c"
                    + column
                    + (ascending ^ (i % 2 == 1) ? " ASC" : " DESC")
                    + (nullsFirst ? " NULLS FIRST" : " NULLS LAST"));
          }
          List<List<@Nullable Object>> expected =
              oracle().query("SELECT * FROM t ORDER BY " + String.join(", ", terms), TYPES);
          OperatorAssert sort =
              OperatorAssert.assertOperator(
                  context -> new SortOperator(context, TYPES, keys), TYPES, left);
          OperatorAssert top =
              OperatorAssert.assertOperator(
                  context -> new TopNOperator(context, TYPES, keys, 37), TYPES, left);
          for (int batchRows : new int[] {1, 500}) {
            assertThat(RowLists.of(TYPES, sort.run(batchRows, Encodings.DICTIONARY)))
                .as("ORDER BY %s", terms)
                .isEqualTo(expected);
            assertThat(RowLists.of(TYPES, top.run(batchRows, Encodings.FLAT)))
                .as("ORDER BY %s LIMIT 37", terms)
                .isEqualTo(expected.subList(0, 37));
          }
        }
      }
    }
  }

  @Test
  void rowsAreInOrderOfOneKeyAndOtherwiseStable() {
    List<SortKey> keys = List.of(new SortKey(0, true, true));
    List<List<@Nullable Object>> expected = new ArrayList<>(left);
    expected.sort(
        Comparator.comparing(
            values -> (Long) values.get(0), Comparator.nullsFirst(Comparator.naturalOrder())));
    assertThat(
            RowLists.of(
                TYPES,
                OperatorAssert.assertOperator(
                        context -> new SortOperator(context, TYPES, keys), TYPES, left)
                    .run(64, Encodings.FLAT)))
        .isEqualTo(expected);
  }
}
