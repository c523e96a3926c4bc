package io.nyala.storage.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.text.InstantText;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.ColumnView;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketNumbersTest {
  /** As Hive 4.0.1 spread them. */
  @ParameterizedTest
  @CsvSource({
    "2020-03-08 07:30:00, 2",
    "2020-11-01 05:30:00.123456789, 0",
    "1969-01-01 04:59:59.5, 2",
    "0001-01-01 04:56:02, 1",
    "no instant, 0",
  })
  void instantsGoWhereHivePutsThem(String text, int bucket) {
    Object instant = InstantText.parse(text, ZoneOffset.UTC).orElse(null);
    Vector column = Literals.toVector(new Literal(DataType.TIMESTAMPLOCALTZ, instant));
    int[] found = new int[1];
    new BucketNumbers(List.of(DataType.TIMESTAMPLOCALTZ), 3, 2)
        .computeBuckets(new ColumnView[] {ColumnView.of(column)}, 1, found);
    assertThat(found[0]).isEqualTo(bucket);
  }
}
