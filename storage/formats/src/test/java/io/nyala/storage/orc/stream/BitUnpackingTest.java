package io.nyala.storage.orc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BitUnpackingTest {
  private static final int START = 3;
  private static final int FROM = 5;

  private final Random random = new Random(1);

  @Test
  void readsEveryWidthAndChangesNoOtherElement() {
    for (int width : IntStream.concat(IntStream.rangeClosed(1, 56), IntStream.of(64)).toArray()) {
      for (int count : new int[] {0, 1, 2, 3, 4, 5, 510, 511, 512}) {
        byte[] data = new byte[START + (count * width + 7) / 8 + 7];
        random.nextBytes(data);
        long[] actual = random.longs(FROM + count + 4L).toArray();
        long[] expected = actual.clone();
        for (int i = 0; i < count; i++) {
          expected[FROM + i] = readBitByBit(data, 8 * START + i * width, width);
        }

        BitUnpacking.unpack(data, START, width, actual, FROM, count);

        assertThat(actual).as("%s numbers of %s bits", count, width).isEqualTo(expected);
      }
    }
  }

  private static long readBitByBit(byte[] data, int firstBit, int width) {
    long number = 0;
    for (int bit = firstBit; bit < firstBit + width; bit++) {
      number = 2 * number + ((data[bit / 8] >> (7 - bit % 8)) & 1);
    }
    return number;
  }
}
