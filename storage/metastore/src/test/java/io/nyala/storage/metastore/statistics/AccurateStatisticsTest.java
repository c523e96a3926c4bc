package io.nyala.storage.metastore.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Hive's mark of accuracy, and what cannot be read of it. */
class AccurateStatisticsTest {
  private static AccurateStatistics of(String text) {
    return AccurateStatistics.of(Map.of("COLUMN_STATS_ACCURATE", text));
  }

  @Test
  void namesTheColumns() {
    assertThat(of("{\"BASIC_STATS\":\"true\",\"COLUMN_STATS\":{\"a\":\"true\",\"b\":\"false\"}}"))
        .isEqualTo(new AccurateStatistics(true, Set.of("a")));
    assertThat(of("{\"COLUMN_STATS\":{\"BASIC_STATS\":\"true\"},\"BASIC_STATS\":\"true\"}"))
        .isEqualTo(new AccurateStatistics(true, Set.of("BASIC_STATS")));
  }

  @Test
  void nothingIsAccurateWithoutRows() {
    AccurateStatistics nothing = new AccurateStatistics(false, Set.of());
    assertThat(of("{\"COLUMN_STATS\":{\"a\":\"true\"}}")).isEqualTo(nothing);
    assertThat(of("true")).isEqualTo(nothing);
    assertThat(of("{\"BASIC_STATS\":")).isEqualTo(nothing);
    assertThat(AccurateStatistics.of(Map.of())).isEqualTo(nothing);
  }
}
