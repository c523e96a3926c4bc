package io.nyala.server.result;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RowHasherTest {
  private static long hash(Vector... columns) {
    return RowHasher.forLookup(1).hash(List.of(columns), 0, 1)[0];
  }

  private static LongVector numbers(long... values) {
    return new LongVector(values.length, null, values);
  }

  private static LongVector nullOver(long hiddenValue) {
    return new LongVector(1, new boolean[] {true}, new long[] {hiddenValue});
  }

  private static Vector text(String buffer, int start, int length) {
    return new BytesVector(1, null, buffer.getBytes(UTF_8), new int[] {start}, new int[] {length});
  }

  private static Vector array(int start, int length, long... elements) {
    return new ArrayVector(1, null, new int[] {start}, new int[] {length}, numbers(elements));
  }

  @Test
  void theEncodingOfAValueDoesNotMatter() {
    assertThat(hash(numbers(-5)))
        .isEqualTo(hash(new DictionaryVector(1, numbers(9, -5), new int[] {1})))
        .isEqualTo(hash(new ConstantVector(1, numbers(-5))))
        .isEqualTo(hash(new Decimal128Vector(1, null, new long[] {-1}, new long[] {-5})));
    assertThat(hash(nullOver(1))).isEqualTo(hash(nullOver(2)));
    assertThat(hash(text("abcdefghij", 0, 10))).isEqualTo(hash(text("_abcdefghij________", 1, 10)));
    assertThat(hash(array(0, 2, 1, 2))).isEqualTo(hash(array(1, 2, 7, 1, 2, 8)));
  }

  @Test
  void valuesThatAClientCanTellApartDiffer() {
    assertThat(
            List.of(
                hash(numbers(1), numbers(2)),
                hash(numbers(2), numbers(1)),
                hash(numbers(0), nullOver(0)),
                hash(nullOver(0), numbers(0)),
                hash(new DoubleVector(1, null, new double[] {0.0})),
                hash(new DoubleVector(1, null, new double[] {-0.0})),
                hash(text("ab", 0, 2), text("c", 0, 1)),
                hash(text("a", 0, 1), text("bc", 0, 2)),
                hash(text("a\0", 0, 2), text("bc", 0, 2)),
                hash(array(0, 2, 5, 6), array(0, 0)),
                hash(array(0, 1, 5), array(0, 1, 6)),
                hash(array(0, 2, 6, 5), array(0, 0))))
        .doesNotHaveDuplicates();
  }
}
