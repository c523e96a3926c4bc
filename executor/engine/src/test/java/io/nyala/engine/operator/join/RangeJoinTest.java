package io.nyala.engine.operator.join;

import static io.nyala.engine.testing.RowLists.countRows;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.DuckDb;
import io.nyala.engine.testing.JoinRunner;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.Cast;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Values;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.vector.VectorBatch;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Joins on comparisons, of random rows with NULLs and ties, against DuckDB. */
@Tag("ci")
final class RangeJoinTest {
  private static final List<DataType> TYPES =
      List.of(
          DataType.BIGINT,
          DataType.BIGINT,
          DataType.STRING,
          new DecimalType(30, 4),
          DataType.DOUBLE,
          DataType.INT);

  private static List<List<@Nullable Object>> left = List.of();
  private static List<List<@Nullable Object>> right = List.of();
  private static @Nullable DuckDb oracle;

  @BeforeAll
  static void load() throws Exception {
    Random random = new Random(20260321);
    left = rows(random, 130);
    right = rows(random, 250);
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
      long low = random.nextInt(2000);
      rows.add(
          row(
              random.nextInt(9) == 0 ? null : low,
              random.nextInt(9) == 0 ? null : low + random.nextInt(30) - 3,
              random.nextInt(9) == 0 ? null : "a long beginning " + random.nextInt(90),
              BigDecimal.valueOf(random.nextInt(9) - 4L, 4)
                  .multiply(new BigDecimal("10000000000000000000"))
                  .setScale(4),
              random.nextInt(16) / 4.0,
              (long) random.nextInt(2000)));
    }
    return rows;
  }

  private static Expression compare(int leftColumn, String operator, int rightColumn) {
    return new Call(operator, DataType.BOOLEAN, List.of(column(leftColumn), column(rightColumn)));
  }

  /** Of the left side, or behind its columns of the right one; integers become BIGINT. */
  private static Expression column(int index) {
    DataType type = TYPES.get(index % TYPES.size());
    ColumnReference column = new ColumnReference(index, type);
    return type == DataType.INT ? new Cast(column, DataType.BIGINT) : column;
  }

  private static Join join(JoinKind kind, List<Expression> conditions) {
    return new Join(
        1,
        kind,
        new Values(2, TYPES, List.of()),
        new Values(3, TYPES, List.of()),
        List.of(),
        List.of(),
        List.of(),
        Optional.of(
            conditions.size() == 1
                ? conditions.get(0)
                : new Special(Form.AND, DataType.BOOLEAN, conditions)));
  }

  /** A condition as the engine gets it and as SQL. */
  private record Condition(String sql, List<Expression> terms) {}

  private static Condition condition(String sql, Expression... terms) {
    return new Condition(sql, List.of(terms));
  }

  private static Stream<Condition> conditions() {
    return Stream.of(
        condition("t.c0 < u.c0", compare(0, "<", 6)),
        condition("u.c5 >= t.c5", compare(11, ">=", 5)),
        condition("t.c5 > u.c0", compare(5, ">", 6)),
        condition("t.c0 BETWEEN u.c0 AND u.c1", compare(0, ">=", 6), compare(0, "<=", 7)),
        condition("u.c0 > t.c0 AND u.c0 < t.c1", compare(6, ">", 0), compare(6, "<", 1)),
        condition(
            "t.c0 <= u.c1 AND u.c0 <= t.c1 AND t.c4 < u.c4",
            compare(0, "<=", 7),
            compare(6, "<=", 1),
            compare(4, "<", 10)),
        condition("t.c2 < u.c2 AND t.c0 > u.c1", compare(2, "<", 8), compare(0, ">", 7)),
        condition("t.c3 > u.c3 AND t.c4 <= u.c4", compare(3, ">", 9), compare(4, "<=", 10)),
        condition("t.c0 < u.c0 AND t.c4 <> u.c4", compare(0, "<", 6), compare(4, "<>", 10)));
  }

  /** DuckDB answers EXISTS wrongly where both an order and an inequality are asked for. */
  private static String sql(JoinKind kind, String condition) {
    String matched = "(SELECT %s.rowid FROM t JOIN u ON " + condition + ")";
    return switch (kind) {
      case INNER, LEFT, RIGHT, FULL -> "SELECT * FROM t " + kind + " JOIN u ON " + condition;
      case LEFT_SEMI -> "SELECT * FROM t WHERE rowid IN " + matched.formatted("t");
      case LEFT_ANTI -> "SELECT * FROM t WHERE rowid NOT IN " + matched.formatted("t");
      case RIGHT_SEMI -> "SELECT * FROM u WHERE rowid IN " + matched.formatted("u");
      case RIGHT_ANTI -> "SELECT * FROM u WHERE rowid NOT IN " + matched.formatted("u");
      case LEFT_MARK -> throw new IllegalArgumentException("marks are no range joins");
    };
  }

  @ParameterizedTest
  @EnumSource(value = JoinKind.class, mode = EnumSource.Mode.EXCLUDE, names = "LEFT_MARK")
  void agreesWithDuckDb(JoinKind kind) throws Exception {
    for (Condition condition : conditions().toList()) {
      Join join = join(kind, condition.terms());
      assertThat(JoinProperties.of(join).isRangeJoin()).isTrue();
      var expected = countRows(oracle().query(sql(kind, condition.sql()), join.outputTypes()));
      assertThat(countRows(RowLists.of(join.outputTypes(), JoinRunner.run(join, left, right, 100))))
          .as("%s on %s", kind, condition.sql())
          .isEqualTo(expected);
      List<VectorBatch> spilled =
          JoinRunner.spilling(
              join,
              RowLists.batches(TYPES, left, 100),
              RowLists.batches(TYPES, right, 100),
              100,
              1L << 30,
              true,
              new long[1]);
      assertThat(countRows(RowLists.of(join.outputTypes(), spilled)))
          .as("%s on %s, forced spill", kind, condition.sql())
          .isEqualTo(expected);
    }
  }

  /** The key has nine values. */
  @ParameterizedTest
  @EnumSource(value = JoinKind.class, mode = EnumSource.Mode.EXCLUDE, names = "LEFT_MARK")
  void agreesWithDuckDbIfManyRowsHaveEqualKeys(JoinKind kind) throws Exception {
    for (Condition condition : conditions().toList()) {
      Join join = withKey(join(kind, condition.terms()), 3);
      assertThat(countRows(RowLists.of(join.outputTypes(), JoinRunner.run(join, left, right, 100))))
          .as("%s on %s", kind, condition.sql())
          .isEqualTo(
              countRows(
                  oracle()
                      .query(sql(kind, "t.c3 = u.c3 AND " + condition.sql()), join.outputTypes())));
    }
  }

  private static Join withKey(Join join, int key) {
    return new Join(
        1,
        join.kind(),
        join.left(),
        join.right(),
        List.of(key),
        List.of(key),
        List.of(false),
        join.residual());
  }

  /** Without an index, the two keys would cost 8 × 10⁹ comparisons. */
  @Test
  void findsTimesAsTextAmongManyRowsOfAKey() {
    List<DataType> types = List.of(DataType.BIGINT, DataType.STRING, DataType.STRING);
    List<List<@Nullable Object>> spans = new ArrayList<>();
    List<List<@Nullable Object>> points = new ArrayList<>();
    for (long i = 0; i < 120_000; i++) {
      long start = 1_000_000 + i * 7919 % 120_000 * 10;
      spans.add(row(i % 2, "2026-03-01 " + start, "2026-03-01 " + (start + 4)));
      points.add(row(i % 3 == 0 ? null : i % 2, "2026-03-01 " + (start + i % 10), null));
    }
    ColumnReference time = new ColumnReference(1, DataType.STRING);
    List<Expression> between =
        List.of(
            new Call(
                ">=", DataType.BOOLEAN, List.of(time, new ColumnReference(4, DataType.STRING))),
            new Call(
                "<=", DataType.BOOLEAN, List.of(time, new ColumnReference(5, DataType.STRING))));
    Join join =
        new Join(
            1,
            JoinKind.INNER,
            new Values(2, types, List.of()),
            new Values(3, types, List.of()),
            List.of(0),
            List.of(0),
            List.of(false),
            Optional.of(new Special(Form.AND, DataType.BOOLEAN, between)));
    assertThat(
            JoinRunner.run(join, points, spans, 4096).stream().mapToLong(VectorBatch::size).sum())
        .isEqualTo(40_000);
  }

  /** Nested loops would compare 4 × 10¹⁰ pairs. */
  @Test
  void findsFewAmongMany() {
    List<DataType> types = List.of(DataType.BIGINT, DataType.BIGINT);
    int size = 200_000;
    List<List<@Nullable Object>> ranges = new ArrayList<>();
    List<List<@Nullable Object>> points = new ArrayList<>();
    for (long i = 0; i < size; i++) {
      ranges.add(row(i * 7919 % size * 10, i * 7919 % size * 10 + 4));
      points.add(row(i * 5, i));
    }
    Join join =
        new Join(
            1,
            JoinKind.INNER,
            new Values(2, types, List.of()),
            new Values(3, types, List.of()),
            List.of(),
            List.of(),
            List.of(),
            Optional.of(
                new Special(
                    Form.AND,
                    DataType.BOOLEAN,
                    List.of(between(0, ">=", 2), between(0, "<=", 3)))));
    long rows =
        JoinRunner.run(join, points, ranges, 4096).stream().mapToLong(VectorBatch::size).sum();
    assertThat(rows).isEqualTo(size / 2);
  }

  private static Expression between(int point, String operator, int end) {
    return new Call(
        operator,
        DataType.BOOLEAN,
        List.of(
            new ColumnReference(point, DataType.BIGINT),
            new ColumnReference(end, DataType.BIGINT)));
  }
}
