package io.nyala.engine.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.operator.basic.LiteralBatches;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Rows as lists of Java values, in the classes of literals, and their batches. */
public final class RowLists {
  private RowLists() {}

  public static List<@Nullable Object> row(@Nullable Object... values) {
    return Arrays.asList(values);
  }

  public static List<VectorBatch> batches(
      List<DataType> types, List<List<@Nullable Object>> rows, int batchRows) {
    List<List<Literal>> literals = new ArrayList<>();
    for (List<@Nullable Object> row : rows) {
      List<Literal> converted = new ArrayList<>();
      for (int i = 0; i < types.size(); i++) {
        converted.add(new Literal(types.get(i), row.get(i)));
      }
      literals.add(converted);
    }
    return LiteralBatches.of(types, literals, batchRows);
  }

  public static List<List<@Nullable Object>> of(List<DataType> types, List<VectorBatch> batches) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (VectorBatch batch : batches) {
      DecodedColumn[] columns = new DecodedColumn[batch.size() == 0 ? 0 : types.size()];
      Arrays.setAll(columns, i -> DecodedColumn.of(batch.column(i)));
      for (int position = 0; position < batch.size(); position++) {
        List<@Nullable Object> row = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
          row.add(value(types.get(i), columns[i], position));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  /**
   * Asserts that both lists have the same rows in any order. AssertJ's own comparison takes
   * quadratic time, so it runs only to describe a difference.
   */
  public static void assertSameRows(
      String description,
      List<List<@Nullable Object>> actual,
      List<List<@Nullable Object>> expected) {
    if (!countRows(actual).equals(countRows(expected))) {
      assertThat(actual).as("%s", description).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  /** Returns how often each row occurs. */
  public static Map<List<@Nullable Object>, Long> countRows(List<List<@Nullable Object>> rows) {
    return rows.stream().collect(Collectors.groupingBy(row -> row, Collectors.counting()));
  }

  private static @Nullable Object value(DataType type, DecodedColumn column, int position) {
    if (column.isNull(position)) {
      return null;
    }
    return Literals.readValue(column.base(), column.basePosition(position), type);
  }
}
