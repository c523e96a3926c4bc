package io.nyala.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class PlainDictionaryTest {
  @ParameterizedTest
  @ValueSource(longs = {0, -50_000, Long.MAX_VALUE - 100_000, Long.MIN_VALUE})
  void numbersEntriesInTheOrderOfTheirArrival(long base) {
    Random random = new Random(base);
    PlainDictionary dictionary = new PlainDictionary();
    Map<Long, Integer> expected = new HashMap<>();
    for (int i = 0; i < 300_000; i++) {
      long number = base + random.nextInt(200_000);
      int entry = expected.computeIfAbsent(number, key -> expected.size());
      assertThat(dictionary.findOrAdd(number, Long.reverseBytes(number), Long.BYTES))
          .isEqualTo(entry);
    }
    assertThat(dictionary.bytes().size()).isEqualTo(Long.BYTES * expected.size());
    ByteBuffer stored = ByteBuffer.wrap(dictionary.bytes().array());
    expected.forEach(
        (number, entry) -> assertThat(stored.getLong(Long.BYTES * entry)).isEqualTo(number));
  }
}
