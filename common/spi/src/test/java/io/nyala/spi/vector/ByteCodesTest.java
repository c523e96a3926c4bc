package io.nyala.spi.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ByteCodesTest {
  @Test
  void retainsExactlyTheRowsWithWantedCodes() {
    Random random = new Random(7);
    for (int round = 0; round < 2_000; round++) {
      int entries = random.nextBoolean() ? 256 : 1 + random.nextInt(20);
      byte[] wanted = new byte[entries];
      random.ints(random.nextInt(7), 0, entries).forEach(code -> wanted[code] = 1);
      int from = random.nextInt(9);
      int size = random.nextInt(400);
      byte[] codes = new byte[from + size];
      for (int i = 0; i < codes.length; i++) {
        codes[i] = (byte) random.nextInt(entries);
      }
      boolean takesAll = random.nextBoolean();
      int[] rows = IntStream.range(0, size).filter(row -> takesAll || row % 3 > 0).toArray();
      int[] expected =
          IntStream.of(rows).filter(row -> wanted[codes[from + row] & 0xff] == 1).toArray();
      ByteCodes column =
          new ByteCodes(new LongVector(entries, null, new long[entries]), codes, from);

      int found = column.retain(wanted, rows, rows.length, rows);

      assertThat(Arrays.copyOf(rows, found)).as("round %d", round).isEqualTo(expected);
    }
  }
}
