package io.nyala.engine.operator;

import static io.nyala.engine.testing.OperatorAssert.assertOperator;
import static io.nyala.engine.testing.RowLists.row;

import io.nyala.engine.testing.JoinRunner;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Values;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every kind against a nested loop over Java values, with random rows rich in NULLs and duplicates.
 */
@SuppressWarnings("EnumOrdinal") // seeds and a compact switch
@Tag("ci")
final class JoinOperatorTest {
  private static final List<DataType> TYPES =
      List.of(DataType.BIGINT, DataType.STRING, DataType.BIGINT);

  /** Three values as SQL has them. */
  private enum Truth {
    TRUE,
    FALSE,
    UNKNOWN;

    Truth and(Truth other) {
      if (this == FALSE || other == FALSE) {
        return FALSE;
      }
      return this == UNKNOWN || other == UNKNOWN ? UNKNOWN : TRUE;
    }

    static Truth of(boolean value) {
      return value ? TRUE : FALSE;
    }
  }

  private record Condition(List<Integer> keys, List<Boolean> nullSafe, boolean residual) {
    Truth of(List<@Nullable Object> left, List<@Nullable Object> right) {
      Truth result = Truth.TRUE;
      for (int i = 0; i < keys.size(); i++) {
        Object l = left.get(keys.get(i));
        Object r = right.get(keys.get(i));
        if (l == null || r == null) {
          result = result.and(nullSafe.get(i) ? Truth.of(l == r) : Truth.UNKNOWN);
        } else {
          result = result.and(Truth.of(l.equals(r)));
        }
      }
      if (residual) {
        Long l = (Long) left.get(2);
        Long r = (Long) right.get(2);
        result = result.and(l == null || r == null ? Truth.UNKNOWN : Truth.of(l < r));
      }
      return result;
    }
  }

  private static List<List<@Nullable Object>> random(Random random, int count) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      rows.add(
          row(
              random.nextInt(6) == 0 ? null : random.nextLong(5),
              random.nextInt(6) == 0 ? null : "k" + random.nextInt(3),
              random.nextInt(6) == 0 ? null : random.nextLong(20)));
    }
    return rows;
  }

  @ParameterizedTest
  @EnumSource(JoinKind.class)
  void agreesWithNestedLoops(JoinKind kind) {
    Random random = new Random(kind.ordinal() + 17L);
    for (List<Integer> keys : List.of(List.of(0), List.of(1), List.of(0, 1), List.<Integer>of())) {
      for (boolean residual : new boolean[] {false, true}) {
        for (boolean nullSafe : new boolean[] {false, true}) {
          for (int buildRows : new int[] {0, 1, 12}) {
            Condition condition =
                new Condition(keys, keys.stream().map(key -> nullSafe).toList(), residual);
            check(kind, condition, random(random, 15), random(random, buildRows));
          }
        }
      }
    }
  }

  /** Numbers that lie close together, far apart, and as far as numbers can. */
  @ParameterizedTest
  @ValueSource(longs = {1, 1L << 20, 1L << 61, Long.MAX_VALUE})
  void findsKeysOfAllRanges(long distance) {
    Random random = new Random(distance);
    for (List<Integer> keys : List.of(List.of(0), List.of(0, 2), List.of(2, 0))) {
      for (JoinKind kind : JoinKind.values()) {
        Condition condition =
            new Condition(keys, List.of(false, false).subList(0, keys.size()), false);
        check(
            kind,
            condition,
            spread(random(random, 40), distance),
            spread(random(random, 25), distance));
      }
    }
  }

  private static List<List<@Nullable Object>> spread(
      List<List<@Nullable Object>> rows, long distance) {
    List<List<@Nullable Object>> result = new ArrayList<>();
    for (List<@Nullable Object> each : rows) {
      Long key = (Long) each.get(0);
      result.add(row(key == null ? null : (key - 2) * distance, each.get(1), each.get(2)));
    }
    return result;
  }

  private static void check(
      JoinKind kind,
      Condition condition,
      List<List<@Nullable Object>> left,
      List<List<@Nullable Object>> right) {
    Expression residual =
        new Call(
            "<",
            DataType.BOOLEAN,
            List.of(
                new ColumnReference(2, DataType.BIGINT), new ColumnReference(5, DataType.BIGINT)));
    Join join =
        new Join(
            1,
            kind,
            new Values(2, TYPES, List.of()),
            new Values(3, TYPES, List.of()),
            condition.keys(),
            condition.keys(),
            condition.nullSafe(),
            condition.residual() ? Optional.of(residual) : Optional.empty());
    assertOperator(JoinRunner.probe(join, right), TYPES, left)
        .returns(join.outputTypes(), expected(kind, condition, left, right));
  }

  private static List<List<@Nullable Object>> expected(
      JoinKind kind,
      Condition condition,
      List<List<@Nullable Object>> left,
      List<List<@Nullable Object>> right) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    boolean[] rightMatched = new boolean[right.size()];
    for (List<@Nullable Object> l : left) {
      boolean matched = false;
      boolean unknown = false;
      for (int i = 0; i < right.size(); i++) {
        Truth truth = condition.of(l, right.get(i));
        unknown |= truth == Truth.UNKNOWN;
        if (truth == Truth.TRUE) {
          matched = true;
          rightMatched[i] = true;
          if (kind.ordinal() <= JoinKind.FULL.ordinal()) {
            rows.add(concatenated(l, right.get(i)));
          }
        }
      }
      switch (kind) {
        case INNER, RIGHT, RIGHT_SEMI, RIGHT_ANTI -> {}
        case LEFT, FULL -> {
          if (!matched) {
            rows.add(concatenated(l, row(null, null, null)));
          }
        }
        case LEFT_SEMI -> {
          if (matched) {
            rows.add(l);
          }
        }
        case LEFT_ANTI -> {
          if (!matched) {
            rows.add(l);
          }
        }
        case LEFT_MARK -> {
          Boolean mark = matched ? Boolean.TRUE : unknown ? null : Boolean.FALSE;
          rows.add(concatenated(l, row(mark)));
        }
      }
    }
    if (kind == JoinKind.RIGHT || kind == JoinKind.FULL) {
      IntStream.range(0, right.size())
          .filter(i -> !rightMatched[i])
          .forEach(i -> rows.add(concatenated(row(null, null, null), right.get(i))));
    }
    if (kind == JoinKind.RIGHT_SEMI || kind == JoinKind.RIGHT_ANTI) {
      IntStream.range(0, right.size())
          .filter(i -> rightMatched[i] == (kind == JoinKind.RIGHT_SEMI))
          .forEach(i -> rows.add(right.get(i)));
    }
    return rows;
  }

  private static List<@Nullable Object> concatenated(
      List<@Nullable Object> left, List<@Nullable Object> right) {
    List<@Nullable Object> both = new ArrayList<>(left);
    both.addAll(right);
    return both;
  }
}
