package io.nyala.inprocess.differential;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.TableStatistics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Queries at the limits of a rewrite answer with all optional phases as without any. The statistics
 * lie: small tables pass for large ones, so that all rules fire that pay only there.
 */
@Tag("ci")
class RewritesTest {
  private static QueryLab lab;

  static List<String> queries() throws Exception {
    try (var in = RewritesTest.class.getResourceAsStream("/rewrites.sql")) {
      return new String(in.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8)
          .replaceAll("(?m)^--.*\n", "")
          .strip()
          .lines()
          .toList();
    }
  }

  private static void table(
      String name,
      String columns,
      long rows,
      Map<String, Long> distinct,
      List<List<@Nullable Object>> values) {
    lab.table(name, columns, values);
    Map<String, ColumnStatistics> statistics = new HashMap<>();
    distinct.forEach(
        (column, count) ->
            statistics.put(
                column,
                new ColumnStatistics(
                    OptionalLong.of(count),
                    OptionalLong.of(0),
                    OptionalDouble.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty())));
    lab.catalog()
        .statistics(
            name, new TableStatistics(OptionalLong.of(rows), OptionalLong.empty(), statistics));
  }

  @BeforeAll
  static void load() {
    lab = new QueryLab(7);
    List<List<@Nullable Object>> facts = new ArrayList<>();
    double[] doubles = {0.0, -0.0, 1.5, Double.NaN, 1e300, -2};
    for (int i = 0; i < 60; i++) {
      facts.add(
          row(
              i % 7 == 6 ? null : (long) (i % 7),
              i % 11 == 0 ? null : (long) (i % 5),
              i % 13 == 0 ? null : doubles[i % 6],
              i % 9 == 0 ? null : "s" + i % 4));
    }
    table(
        "facts",
        "k bigint, n bigint, d double, s string",
        50_000_000,
        Map.of("k", 100_000L, "n", 1000L, "d", 1000L, "s", 100L),
        facts);
    List<List<@Nullable Object>> few = new ArrayList<>();
    few.add(row(1L, "s1", 0.0));
    few.add(row(2L, "s2", -0.0));
    few.add(row(null, "s0", Double.NaN));
    few.add(row(9L, null, null));
    few.add(row(1L, "x", 1.5));
    table("few", "k bigint, s string, d double", 10, Map.of("k", 5L, "s", 5L, "d", 5L), few);
    table(
        "nothing",
        "k bigint, s string, d double",
        10,
        Map.of("k", 5L, "s", 5L, "d", 5L),
        List.of());
  }

  @AfterAll
  static void close() {
    lab.close();
  }

  private static List<String> answer(String sql, Set<String> disabled) throws Exception {
    lab.withSettings(OptimizerSettings.defaultsForExecutors(2).withDisabledPhases(disabled));
    // which of two equal zeros stands for a group is open
    return lab.run(sql).rows().stream()
        .map(row -> sql.contains("cast") ? "" + row : row.toString().replace("-0.0", "0.0"))
        .sorted()
        .toList();
  }

  @ParameterizedTest
  @MethodSource("queries")
  void answersAsWithoutRewrites(String sql) throws Exception {
    List<String> expected = answer(sql, Set.of("all"));
    List<String> actual = answer(sql, Set.of());
    assertThat(actual).isEqualTo(expected);
  }
}
