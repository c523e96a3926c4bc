package io.nyala.engine.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.operator.window.WindowOperator;
import io.nyala.engine.testing.DuckDb;
import io.nyala.engine.testing.Encodings;
import io.nyala.engine.testing.OperatorAssert;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.plan.PlanNode.Values;
import io.nyala.spi.plan.PlanNode.Window;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.plan.WindowCall;
import io.nyala.spi.plan.WindowFrame;
import io.nyala.spi.plan.WindowFrame.Bound;
import io.nyala.spi.plan.WindowFrame.BoundKind;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Window functions over partitions that are larger than memory, against DuckDB. */
@Tag("ci")
final class StreamedPartitionTest {
  /** Five values, a number of its own for each row, a value with NULLs, one long partition. */
  private static final List<DataType> TYPES =
      List.of(DataType.BIGINT, DataType.BIGINT, DataType.BIGINT, DataType.STRING);

  private static final int ROWS = 30_011; // a prime, so that multiples of the row's number differ
  private static final long LIMIT = 5 << 19;

  private static @Nullable DuckDb oracle;
  private static List<List<@Nullable Object>> rows = List.of();

  @BeforeAll
  static void load() throws Exception {
    DuckDb duckDb = new DuckDb();
    duckDb.execute(
        "CREATE TABLE t AS SELECT (i * 7919) % 5 c0, (i * 104729) % "
            + ROWS
            + " c1, CASE WHEN i % 11 < 3 THEN NULL ELSE (i * i) % 1000 - 500 END c2,"
            + " CASE WHEN i % 10 = 0 THEN 'part ' || i % 37 ELSE repeat('long', 20) END c3"
            + " FROM range("
            + ROWS
            + ") r(i)");
    rows = duckDb.query("SELECT * FROM t", TYPES);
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

  private static Bound bound(BoundKind kind) {
    return new Bound(kind, Optional.empty());
  }

  private static Bound rowsAway(long distance) {
    return distance == 0
        ? bound(BoundKind.CURRENT_ROW)
        : new Bound(
            distance < 0 ? BoundKind.PRECEDING : BoundKind.FOLLOWING,
            Optional.of(new Literal(DataType.BIGINT, Math.abs(distance))));
  }

  private static final Bound FIRST = bound(BoundKind.UNBOUNDED_PRECEDING);
  private static final Bound LAST = bound(BoundKind.UNBOUNDED_FOLLOWING);
  private static final WindowFrame UP_TO_PEERS = new WindowFrame(true, FIRST, rowsAway(0));

  private static WindowCall call(String function, int column, WindowFrame frame) {
    return call(function, column, 0, false, frame);
  }

  private static WindowCall call(
      String function, int column, long parameter, boolean ignoreNulls, WindowFrame frame) {
    List<Integer> arguments = column < 0 ? List.of() : List.of(column);
    DataType type =
        function.equals("percent_rank") || function.equals("cume_dist")
            ? DataType.DOUBLE
            : DataType.BIGINT;
    return new WindowCall(
        function,
        arguments,
        arguments.stream().map(TYPES::get).toList(),
        parameter,
        ignoreNulls,
        false,
        frame,
        type,
        "");
  }

  private static WindowCall ranking(String function) {
    return call(function, -1, WindowFrame.WHOLE_PARTITION);
  }

  /** Compares both answers, row by row, with much memory and with little. */
  private static void check(int partition, int order, Map<String, WindowCall> calls)
      throws Exception {
    String over =
        " OVER ("
            + (partition < 0 ? "" : "PARTITION BY c" + partition)
            + (order < 0 ? "" : " ORDER BY c" + order)
            + " ";
    StringBuilder sql = new StringBuilder("SELECT *");
    List<DataType> types = new ArrayList<>(TYPES);
    calls.forEach(
        (text, call) -> {
          sql.append(", ").append(text.replace(" OVER (", over));
          types.add(call.type());
        });
    List<List<@Nullable Object>> expected =
        oracle().query(sql.append(" FROM t ORDER BY c1").toString(), types);
    Window window =
        new Window(
            1,
            new Values(2, TYPES, List.of()),
            partition < 0 ? List.of() : List.of(partition),
            order < 0 ? List.of() : List.of(new SortKey(order, true, false)),
            List.copyOf(calls.values()));
    OperatorAssert operator =
        OperatorAssert.assertOperator(
            context -> new WindowOperator(context, window, 1), TYPES, rows);
    assertThat(byNumber(RowLists.of(types, operator.run(4096, Encodings.FLAT))))
        .as("%s in memory", sql)
        .isEqualTo(expected);
    assertThat(byNumber(RowLists.of(types, operator.runWithin(LIMIT, 1000))))
        .as("%s within a limit", sql)
        .isEqualTo(expected);
  }

  private static List<List<@Nullable Object>> byNumber(List<List<@Nullable Object>> found) {
    List<List<@Nullable Object>> sorted = new ArrayList<>(found);
    sorted.sort(Comparator.comparing(row -> (Long) row.get(1)));
    return sorted;
  }

  @Test
  void resultsThatNeedNoLaterRowsStream() throws Exception {
    Map<String, WindowCall> calls = new LinkedHashMap<>();
    calls.put("row_number() OVER ()", ranking("row_number"));
    calls.put("rank() OVER ()", ranking("rank"));
    calls.put("dense_rank() OVER ()", ranking("dense_rank"));
    calls.put("sum(c2) OVER ()", call("sum", 2, UP_TO_PEERS));
    calls.put("lag(c2, 700) OVER ()", call("lag", 2, 700, false, WindowFrame.WHOLE_PARTITION));
    calls.put("lead(c2, 3) OVER ()", call("lead", 2, 3, false, WindowFrame.WHOLE_PARTITION));
    check(-1, 1, calls);
    check(3, 1, calls);
  }

  @Test
  void framesOfAFewRowsStream() throws Exception {
    Map<String, WindowCall> calls = new LinkedHashMap<>();
    calls.put(
        "count(c2) OVER (ROWS BETWEEN 300 PRECEDING AND 20 FOLLOWING)",
        call("count", 2, new WindowFrame(false, rowsAway(-300), rowsAway(20))));
    calls.put(
        "max(c2) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND 900 PRECEDING)",
        call("max", 2, new WindowFrame(false, FIRST, rowsAway(-900))));
    calls.put(
        "sum(c2) OVER (RANGE BETWEEN 40 PRECEDING AND 7 FOLLOWING)",
        call("sum", 2, new WindowFrame(true, rowsAway(-40), rowsAway(7))));
    calls.put(
        "first_value(c2 IGNORE NULLS) OVER (ROWS BETWEEN 2 FOLLOWING AND 5 FOLLOWING)",
        call("first_value", 2, 0, true, new WindowFrame(false, rowsAway(2), rowsAway(5))));
    calls.put(
        "last_value(c2 IGNORE NULLS) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)",
        call("last_value", 2, 0, true, new WindowFrame(false, FIRST, rowsAway(-1))));
    check(-1, 1, calls);
  }

  @Test
  void resultsThatNeedTheEndComeFromDisk() throws Exception {
    Map<String, WindowCall> calls = new LinkedHashMap<>();
    calls.put("ntile(7) OVER ()", call("ntile", -1, 7, false, WindowFrame.WHOLE_PARTITION));
    calls.put("percent_rank() OVER ()", ranking("percent_rank"));
    calls.put("cume_dist() OVER ()", ranking("cume_dist"));
    calls.put(
        "sum(c2) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)",
        call("sum", 2, WindowFrame.WHOLE_PARTITION));
    calls.put(
        "sum(c2) OVER (ROWS BETWEEN 3 FOLLOWING AND UNBOUNDED FOLLOWING)",
        call("sum", 2, new WindowFrame(false, rowsAway(3), LAST)));
    check(-1, 1, calls);
    check(3, 1, calls);
  }

  @Test
  void valuesOfTheEndComeFromDisk() throws Exception {
    Map<String, WindowCall> calls = new LinkedHashMap<>();
    calls.put(
        "last_value(c2) OVER (ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING)",
        call("last_value", 2, new WindowFrame(false, rowsAway(0), LAST)));
    calls.put(
        "last_value(c2 IGNORE NULLS) OVER (ROWS BETWEEN 4 PRECEDING AND UNBOUNDED FOLLOWING)",
        call("last_value", 2, 0, true, new WindowFrame(false, rowsAway(-4), LAST)));
    calls.put(
        "first_value(c2 IGNORE NULLS) OVER (ROWS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING)",
        call("first_value", 2, 0, true, new WindowFrame(false, rowsAway(1), LAST)));
    calls.put(
        "first_value(c1) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)",
        call("first_value", 1, WindowFrame.WHOLE_PARTITION));
    check(-1, 1, calls);
  }

  /** Each value of the order key has more rows than fit. */
  @Test
  void peersNeedNotFitIntoMemory() throws Exception {
    Map<String, WindowCall> calls = new LinkedHashMap<>();
    calls.put("rank() OVER ()", ranking("rank"));
    calls.put("dense_rank() OVER ()", ranking("dense_rank"));
    calls.put("cume_dist() OVER ()", ranking("cume_dist"));
    calls.put("sum(c2) OVER ()", call("sum", 2, UP_TO_PEERS));
    calls.put("last_value(c0) OVER ()", call("last_value", 0, UP_TO_PEERS));
    check(-1, 0, calls);
    check(3, 0, calls);
    check(-1, -1, Map.of("count(c2) OVER ()", call("count", 2, UP_TO_PEERS)));
  }
}
