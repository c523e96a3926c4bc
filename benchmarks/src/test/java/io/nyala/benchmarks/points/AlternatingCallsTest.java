package io.nyala.benchmarks.points;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AlternatingCallsTest {
  @Test
  void alternatesTheCallsAfterTheirWarmUp() throws Exception {
    StringBuilder order = new StringBuilder();
    AlternatingCalls calls = new AlternatingCalls();
    calls.add("first", 0, () -> order.append('a'));
    calls.add("second", 3, () -> order.append('b'));

    String table = calls.measure(Duration.ofMillis(1));

    assertThat(order.toString()).startsWith("bbbab");
    assertThat(order.toString().replace("ab", "")).isEqualTo("bbb");
    assertThat(table).hasLineCount(4).containsSubsequence("| first |", "| second |");
  }

  @Test
  void findsThePercentilesOfUnsortedLatencies() {
    List<Long> nanos = LongStream.range(0, 200).map(i -> (199 - i) * 1_000_000).boxed().toList();
    assertThat(Latencies.ofNanos(nanos)).isEqualTo(new Latencies(100, 198));
    assertThat(Latencies.ofNanos(List.of(500_000L))).isEqualTo(new Latencies(0.5, 0.5));
  }
}
