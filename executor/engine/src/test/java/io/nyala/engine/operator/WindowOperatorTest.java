package io.nyala.engine.operator;

import static io.nyala.engine.testing.OperatorAssert.assertOperator;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.operator.window.WindowOperator;
import io.nyala.engine.testing.Encodings;
import io.nyala.engine.testing.OperatorAssert;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.plan.WindowCall;
import io.nyala.spi.plan.WindowFrame;
import io.nyala.spi.plan.WindowFrame.Bound;
import io.nyala.spi.plan.WindowFrame.BoundKind;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.Vector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class WindowOperatorTest {
  private static final List<DataType> TYPES = List.of(DataType.STRING, DataType.BIGINT);
  private static final List<List<@Nullable Object>> ROWS =
      List.of(
          row("b", 4L), row("a", 1L), row("a", null), row(null, 7L), row("a", 1L), row("b", 2L));

  private static Bound bound(BoundKind kind) {
    return new Bound(kind, Optional.empty());
  }

  private static Bound bound(BoundKind kind, long offset) {
    return new Bound(kind, Optional.of(new Literal(DataType.BIGINT, offset)));
  }

  private static PlanNode.Window window(
      List<Integer> partition, List<SortKey> order, WindowCall... calls) {
    PlanNode input = new PlanNode.Values(0, TYPES, List.of());
    return new PlanNode.Window(1, input, partition, order, List.of(calls));
  }

  private static WindowCall rank(String function) {
    return new WindowCall(
        function,
        List.of(),
        List.of(),
        0,
        false,
        false,
        WindowFrame.WHOLE_PARTITION,
        DataType.INT,
        "");
  }

  private static WindowCall rank(String function, long parameter) {
    return new WindowCall(
        function,
        List.of(),
        List.of(),
        parameter,
        false,
        false,
        WindowFrame.WHOLE_PARTITION,
        DataType.INT,
        "");
  }

  private static WindowCall sum(WindowFrame frame) {
    return new WindowCall(
        "sum", List.of(1), List.of(DataType.BIGINT), 0, false, false, frame, DataType.BIGINT, "");
  }

  private static List<DataType> with(DataType... more) {
    List<DataType> types = new ArrayList<>(TYPES);
    types.addAll(List.of(more));
    return types;
  }

  @Test
  void ranksWithinPartitionsAndPutsNullsTogether() {
    PlanNode.Window window =
        window(
            List.of(0),
            List.of(new SortKey(1, true, false)),
            rank("row_number"),
            rank("rank"),
            rank("dense_rank"));
    assertOperator(context -> new WindowOperator(context, window, 1), TYPES, ROWS)
        .returnsInOrder(
            with(DataType.INT, DataType.INT, DataType.INT),
            row("a", 1L, 1L, 1L, 1L),
            row("a", 1L, 2L, 1L, 1L),
            row("a", null, 3L, 3L, 2L),
            row("b", 2L, 1L, 1L, 1L),
            row("b", 4L, 2L, 2L, 2L),
            row(null, 7L, 1L, 1L, 1L));
  }

  @Test
  void sumsOverTheWholePartitionAndUpToThePeers() {
    WindowFrame upToPeers =
        new WindowFrame(true, bound(BoundKind.UNBOUNDED_PRECEDING), bound(BoundKind.CURRENT_ROW));
    PlanNode.Window window =
        window(
            List.of(0),
            List.of(new SortKey(1, true, false)),
            sum(WindowFrame.WHOLE_PARTITION),
            sum(upToPeers));
    assertOperator(context -> new WindowOperator(context, window, 1), TYPES, ROWS)
        .returnsInOrder(
            with(DataType.BIGINT, DataType.BIGINT),
            row("a", 1L, 2L, 2L),
            row("a", 1L, 2L, 2L),
            row("a", null, 2L, 2L),
            row("b", 2L, 6L, 2L),
            row("b", 4L, 6L, 6L),
            row(null, 7L, 7L, 7L));
  }

  @Test
  void zerosOfBothSignsAreAsFarAway() {
    WindowFrame frame =
        new WindowFrame(
            true,
            new Bound(BoundKind.PRECEDING, Optional.of(new Literal(DataType.DOUBLE, 1.0))),
            bound(BoundKind.CURRENT_ROW));
    WindowCall count =
        new WindowCall("count", List.of(), List.of(), 0, false, false, frame, DataType.BIGINT, "");
    List<DataType> types = List.of(DataType.DOUBLE);
    PlanNode.Window window =
        new PlanNode.Window(
            1,
            new PlanNode.Values(0, types, List.of()),
            List.of(),
            List.of(new SortKey(0, true, false)),
            List.of(count));
    assertOperator(
            context -> new WindowOperator(context, window, 1), types, List.of(row(-0.0), row(1.0)))
        .returnsInOrder(List.of(DataType.DOUBLE, DataType.BIGINT), row(-0.0, 1L), row(1.0, 2L));
  }

  /** Frames longer than a node of the tree of partial sums, and empty ones. */
  @Test
  void sumsOverSlidingFramesOfAnyLength() {
    int size = 700;
    List<List<@Nullable Object>> rows = new ArrayList<>();
    List<List<@Nullable Object>> expected = new ArrayList<>();
    for (long i = 0; i < size; i++) {
      rows.add(row("x", i));
      long first = Math.max(0, i - 300);
      long last = Math.min(size - 1, i + 20);
      long before = Math.max(-1, i - 650);
      expected.add(
          row(
              "x",
              i,
              (first + last) * (last - first + 1) / 2,
              before < 0 ? null : before * (before + 1) / 2));
    }
    PlanNode.Window window =
        window(
            List.of(),
            List.of(new SortKey(1, true, false)),
            sum(
                new WindowFrame(
                    false, bound(BoundKind.PRECEDING, 300), bound(BoundKind.FOLLOWING, 20))),
            sum(
                new WindowFrame(
                    true, bound(BoundKind.UNBOUNDED_PRECEDING), bound(BoundKind.PRECEDING, 650))));
    assertOperator(context -> new WindowOperator(context, window, 1), TYPES, rows)
        .returns(with(DataType.BIGINT, DataType.BIGINT), expected);
  }

  /** A list of all values is as long as its partition, and must not be made for each batch. */
  @Test
  void resultsOfLargePartitionsAreMadeOnce() {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (long i = 0; i < 3_000; i++) {
      rows.add(row("x", i));
    }
    DataType list = new DataType.ArrayType(DataType.BIGINT);
    WindowCall all =
        new WindowCall(
            "collect_list",
            List.of(1),
            List.of(DataType.BIGINT),
            0,
            false,
            false,
            WindowFrame.WHOLE_PARTITION,
            list,
            "");
    PlanNode.Window window = window(List.of(0), List.of(), all);
    OperatorAssert operator =
        assertOperator(context -> new WindowOperator(context, window, 1), TYPES, rows);
    Set<Vector> lists = Collections.newSetFromMap(new IdentityHashMap<>());
    operator
        .run(1000, Encodings.FLAT)
        .forEach(batch -> lists.add(((DictionaryVector) batch.column(2)).dictionary()));
    assertThat(lists).hasSize(1);
  }

  /** Compared with a set per frame, over the order in which the rows come out. */
  @Test
  void sumsDistinctValuesOfFramesThatMove() {
    Random random = new Random(11);
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      long value = random.nextInt(40);
      rows.add(row("p" + random.nextInt(4), value == 0 ? null : Long.valueOf(value)));
    }
    for (int[] ends : new int[][] {{0, 0}, {-1, 1}, {-7, 0}, {-40, 100}, {2, 5}, {-9, -3}}) {
      WindowFrame frame = new WindowFrame(false, rowsAway(ends[0]), rowsAway(ends[1]));
      WindowCall call =
          new WindowCall(
              "sum",
              List.of(1),
              List.of(DataType.BIGINT),
              0,
              false,
              true,
              frame,
              DataType.BIGINT,
              "");
      PlanNode.Window window = window(List.of(0), List.of(), call);
      OperatorAssert operator =
          assertOperator(context -> new WindowOperator(context, window, 1), TYPES, rows);
      List<List<@Nullable Object>> found =
          RowLists.of(with(DataType.BIGINT), operator.run(700, Encodings.FLAT));
      assertThat(found).hasSameSizeAs(rows);
      for (int i = 0; i < found.size(); i++) {
        Set<Long> values = new HashSet<>();
        for (int at = Math.max(0, i + ends[0]); at <= Math.min(i + ends[1], 2_999); at++) {
          Object value = found.get(at).get(1);
          if (value != null && found.get(at).get(0).equals(found.get(i).get(0))) {
            values.add((Long) value);
          }
        }
        Long sum =
            values.isEmpty() ? null : (Long) values.stream().mapToLong(Long::longValue).sum();
        assertThat(found.get(i).get(2)).as("row %s of %s", i, frame).isEqualTo(sum);
      }
    }
  }

  private static Bound rowsAway(int distance) {
    return distance == 0
        ? bound(BoundKind.CURRENT_ROW)
        : bound(distance < 0 ? BoundKind.PRECEDING : BoundKind.FOLLOWING, Math.abs(distance));
  }

  /** More rows than memory holds, in many partitions. */
  @Test
  void partitionsComeFromSortedRunsOnDisk() {
    Random random = new Random(5);
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < 40_000; i++) {
      int partition = random.nextInt(900);
      rows.add(row(partition == 0 ? null : "partition " + partition, random.nextLong(50)));
    }
    WindowFrame upToPeers =
        new WindowFrame(true, bound(BoundKind.UNBOUNDED_PRECEDING), bound(BoundKind.CURRENT_ROW));
    PlanNode.Window window =
        window(
            List.of(0),
            List.of(new SortKey(1, false, true)),
            rank("rank"),
            rank("ntile", 3),
            sum(upToPeers),
            sum(WindowFrame.WHOLE_PARTITION));
    OperatorAssert operator =
        assertOperator(context -> new WindowOperator(context, window, 1), TYPES, rows);
    List<DataType> types = with(DataType.INT, DataType.INT, DataType.BIGINT, DataType.BIGINT);
    List<List<@Nullable Object>> inMemory = RowLists.of(types, operator.run(1000, Encodings.FLAT));
    assertThat(RowLists.of(types, operator.runWithin(5 << 19, 1000))).isEqualTo(inMemory);
    assertThat(inMemory).hasSize(40_000);
  }
}
