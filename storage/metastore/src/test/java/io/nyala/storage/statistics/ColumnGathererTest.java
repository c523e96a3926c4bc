package io.nyala.storage.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColumnGathererTest {
  @ParameterizedTest
  @CsvSource({"0,1", "-70,130", "5,900", "9223372036854775800,8", "9223372036854775800,20"})
  void leavingOutRepeatsKeepsEveryDistinctValue(long base, int range) {
    long[] values = new Random(range).longs(200, 0, range).map(offset -> base + offset).toArray();
    int[] positions = IntStream.range(0, 100).map(i -> 2 * i).toArray();
    long[] expected = IntStream.of(positions).mapToLong(i -> values[i]).sorted().toArray();
    assertThat(ColumnGatherer.withFewerRepeats(values, positions, 100, expected[0], expected[99]))
        .containsOnly(expected);
  }
}
