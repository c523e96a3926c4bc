package io.nyala.engine.hash;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the tables for long strings with a map, while they change their layout. */
final class InternedGroupTableTest {
  private static final int BATCH = 1000;

  private final Random random = new Random(7);

  /** Draws batches from the keys. Later batches have the same dictionaries, or none. */
  private void check(
      GroupTable table,
      List<DataType> types,
      int keyCount,
      boolean sharesDictionaries,
      IntFunction<List<@Nullable Object>> keyOf) {
    List<List<@Nullable Object>> all = IntStream.range(0, keyCount).mapToObj(keyOf).toList();
    VectorBatch source = RowLists.batches(types, all, keyCount).get(0);
    Map<List<@Nullable Object>, Integer> expected = new LinkedHashMap<>();
    for (int step = 0; step < Math.max(4, keyCount / BATCH); step++) {
      int[] positions = random.ints(BATCH, 0, keyCount).toArray();
      List<List<@Nullable Object>> rows = IntStream.of(positions).mapToObj(all::get).toList();
      VectorBatch batch =
          sharesDictionaries || (step == 0 && keyCount > BATCH)
              ? Selection.rows(source, positions, BATCH)
              : RowLists.batches(types, rows, BATCH).get(0);
      DecodedColumn[] keys = DecodedColumn.of(batch, IntStream.range(0, types.size()).toArray());
      int[] groups = new int[BATCH];
      table.findGroups(keys, BATCH, groups);
      assertThat(groups)
          .isEqualTo(rows.stream().mapToInt(key -> expected.getOrDefault(key, -1)).toArray());
      long growth = table.growthBytes(keys, BATCH);
      long before = table.heapBytes();
      table.findOrAddGroups(keys, BATCH, groups);
      assertThat(table.heapBytes()).isLessThanOrEqualTo(before + growth + (1 << 16));
      assertThat(groups)
          .isEqualTo(
              rows.stream()
                  .mapToInt(key -> expected.computeIfAbsent(key, k -> expected.size()))
                  .toArray());
    }
    VectorBatch kept = new VectorBatch(table.size(), table.keysOfGroupRange(0, table.size()));
    assertThat(RowLists.of(types, List.of(kept))).isEqualTo(new ArrayList<>(expected.keySet()));
  }

  private static @Nullable String text(int number) {
    return number == 3 ? null : "größe/".repeat(number % 5) + number;
  }

  @Test
  void numbersGroupsLikeAMap() {
    for (DataType third : List.of(DataType.BIGINT, DataType.DOUBLE)) {
      List<DataType> types = List.of(DataType.STRING, DataType.STRING, third);
      for (boolean sharesDictionaries : new boolean[] {false, true}) {
        GroupTable table = GroupTable.create(types);
        for (int strings : new int[] {300, 9000, 5}) {
          check(
              table,
              types,
              strings == 5 ? 9 : 9000,
              sharesDictionaries,
              i ->
                  row(
                      text(i % 7),
                      text(i % strings),
                      third.isInteger() ? (Object) (i % 11L) : (Object) (i % 11.0)));
          table = table.createEmpty();
        }
      }
    }
  }

  /** Long values have pages of their own, between the values of the shared pages. */
  @Test
  void returnsKeysOfAllLengths() {
    List<DataType> types = List.of(DataType.STRING);
    IntFunction<List<@Nullable Object>> keyOf =
        i -> row(i % 50 == 0 ? "" : i % 50 == 1 ? "x".repeat(17_000) + i : text(i));
    check(GroupTable.create(types), types, 900, true, keyOf);
  }

  /** Among so many keys, some pairs share the 32 bits of the hash that the slots hold. */
  @Test
  @Tag("ci")
  void keysWithEqualTagsKeepTheirOrder() {
    List<DataType> types = List.of(DataType.STRING);
    check(GroupTable.create(types), types, 250_000, true, i -> row(text(i)));
  }
}
