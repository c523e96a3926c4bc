package io.nyala.engine.operator;

import static io.nyala.engine.testing.OperatorAssert.assertOperator;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.operator.aggregate.AggregationOperator;
import io.nyala.engine.operator.sort.SortOperator;
import io.nyala.engine.operator.sort.TopNOperator;
import io.nyala.engine.page.PageCodec;
import io.nyala.engine.testing.Encodings;
import io.nyala.engine.testing.NestedRows;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.vector.VectorBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever moves rows moves ARRAY, MAP and STRUCT with them. */
final class NestedValuesTest {
  private static final List<SortKey> BY_NUMBER = List.of(new SortKey(0, true, true));

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void pagesKeepThem(long seed) {
    NestedRows random = new NestedRows(seed);
    List<DataType> types = random.types(4);
    List<List<@Nullable Object>> rows = random.rows(types, 100);
    for (Encodings encoding : Encodings.values()) {
      VectorBatch batch = encoding.apply(RowLists.batches(types, rows, rows.size()).get(0));
      byte[] page = PageCodec.encode(batch);
      assertThat(RowLists.of(types, List.of(PageCodec.decode(ByteBuffer.wrap(page)))))
          .isEqualTo(rows);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {11, 12, 13, 14})
  void sortsCarryThem(long seed) {
    NestedRows random = new NestedRows(seed);
    List<DataType> types = random.types(3);
    List<List<@Nullable Object>> rows = random.rows(types, 60);
    List<List<@Nullable Object>> mixed = new ArrayList<>(rows);
    java.util.Collections.shuffle(mixed, new java.util.Random(seed));
    assertOperator(context -> new SortOperator(context, types, BY_NUMBER), types, mixed)
        .returns(types, rows);
    assertOperator(context -> new TopNOperator(context, types, BY_NUMBER, 7), types, mixed)
        .returns(types, rows.subList(0, 7));
  }

  @ParameterizedTest
  @ValueSource(longs = {21, 22, 23, 24, 25, 26})
  void groupsByThem(long seed) {
    NestedRows random = new NestedRows(seed);
    List<DataType> types = random.types(1);
    List<List<@Nullable Object>> rows = random.rows(types, 200);
    Map<@Nullable Object, Long> counts = new HashMap<>();
    rows.forEach(row -> counts.merge(row.get(1), 1L, Long::sum));
    List<List<@Nullable Object>> expected = new ArrayList<>();
    counts.forEach((key, count) -> expected.add(row(key, count)));
    AggregateCall count =
        new AggregateCall(
            "count", List.of(), List.of(), false, OptionalInt.empty(), DataType.BIGINT, "");
    assertOperator(
            context ->
                new AggregationOperator(
                    context,
                    AggregateStep.SINGLE,
                    List.of(1),
                    List.of(types.get(1)),
                    List.of(count),
                    1 << 20),
            types,
            rows)
        .returns(List.of(types.get(1), DataType.BIGINT), expected);
  }

  @Test
  void arraysOrderByTheirElements() {
    List<DataType> types = List.of(new ArrayType(DataType.BIGINT));
    List<List<@Nullable Object>> rows =
        List.of(
            row(List.of(2L)),
            row(List.of(1L, 5L)),
            row((Object) null),
            row(Arrays.asList(1L, null)),
            row(List.of()),
            row(List.of(1L)));
    assertOperator(context -> new SortOperator(context, types, BY_NUMBER), types, rows)
        .returnsInOrder(
            types,
            row((Object) null),
            row(List.of()),
            row(List.of(1L)),
            row(Arrays.asList(1L, null)),
            row(List.of(1L, 5L)),
            row(List.of(2L)));
  }
}
