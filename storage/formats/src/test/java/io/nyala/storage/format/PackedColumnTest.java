package io.nyala.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.column.PackedColumn;
import io.nyala.storage.format.testing.Rows;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PackedColumnTest {
  @Test
  void keepsFloatingPointNumbers() {
    assertKept(DataType.DOUBLE, 1.5, null, -0.0, Double.NaN, Double.NEGATIVE_INFINITY);
  }

  @Test
  void keepsTimestampsWithAndWithoutFractions() {
    TimestampValue year1 = new TimestampValue(-62_135_596_800L, 0);
    TimestampValue epoch = new TimestampValue(0, 0);
    assertKept(DataType.TIMESTAMP, epoch, null, year1, new TimestampValue(60, 0), epoch);
    assertKept(
        DataType.TIMESTAMP,
        epoch,
        epoch,
        new TimestampValue(-1, 7),
        null,
        new TimestampValue(9, 999_999_999));
  }

  /**
   * Packs exactly five values into a page, and checks that they are unchanged when all rows, a
   * range of rows, or selected rows are read.
   */
  private static void assertKept(DataType type, Object... values) {
    List<DataType> types = List.of(type);
    VectorBatch batch =
        Rows.batch(types, Arrays.stream(values).map(Collections::singletonList).toList());
    List<List<Object>> expected = Rows.of(types, batch);
    PackedColumn column = new PackedColumn(List.of(PackedColumn.packPage(batch.column(0))));
    assertThat(rows(type, column.read(0, 5))).isEqualTo(expected);
    assertThat(rows(type, column.read(2, 3))).isEqualTo(expected.subList(2, 5));
    assertThat(rows(type, column.read(1, new int[] {0, 1, 3, 0}, 3)))
        .containsExactly(expected.get(1), expected.get(2), expected.get(4));
  }

  private static List<List<Object>> rows(DataType type, Vector vector) {
    return Rows.of(List.of(type), new VectorBatch(vector.size(), vector));
  }
}
