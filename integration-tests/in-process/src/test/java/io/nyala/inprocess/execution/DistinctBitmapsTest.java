package io.nyala.inprocess.execution;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.differential.QueryLab;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.plan.PlanNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares COUNT(DISTINCT) of integers, which large inputs compute in bitmaps, with Java's sets.
 */
final class DistinctBitmapsTest {
  private static final long CLAIMED_ROWS = 10_000_000;

  @ParameterizedTest
  @CsvSource({"tinyint, 8", "smallint, 16", "int, 32", "bigint, 64"})
  void countsEqualTheSizesOfSets(String type, int bits) throws Exception {
    Random random = new Random(bits);
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      rows.add(Arrays.asList((long) random.nextInt(5), draw(random, bits), draw(random, bits)));
    }
    rows.add(Arrays.asList(5L, null, null));
    List<List<@Nullable Object>> expected = new ArrayList<>();
    rows.stream()
        .collect(groupingBy(row -> Objects.requireNonNull(row.getFirst())))
        .forEach((key, group) ->
            expected.add(
                Arrays.asList(key, distinct(group, 1), distinct(group, 2), (long) group.size())));

    try (QueryLab lab =
        new QueryLab(100).table("t", "k int, x %1$s, y %1$s".formatted(type), rows)) {
      lab.catalog().statistics("t", statistics(Map.of()));

      assertThat(
              run(
                  lab,
                  "select k, count(distinct x), count(distinct y), count(*) from t group by k"))
          .containsExactlyInAnyOrderElementsOf(expected);
      assertThat(run(lab, "select k, count(distinct x) from t group by k"))
          .containsExactlyInAnyOrderElementsOf(
              expected.stream().map(row -> row.subList(0, 2)).toList());
      assertThat(run(lab, "select count(distinct x) from t"))
          .containsExactly(Arrays.asList(distinct(rows, 1)));
      assertThat(run(lab, "select count(distinct x) from t where k > 5"))
          .containsExactly(Arrays.asList(0L));
    }
  }

  /** Draws NULL, or a value near zero, near an end of the type's range, or anywhere in it. */
  private static @Nullable Object draw(Random random, int bits) {
    long near = random.nextInt(-130, 130);
    long wide =
        switch (random.nextInt(3)) {
          case 0 -> near;
          case 1 -> near + (1L << (bits - 1));
          default -> random.nextLong();
        };
    return random.nextInt(10) == 0 ? null : wide << (64 - bits) >> (64 - bits);
  }

  private static long distinct(List<List<@Nullable Object>> rows, int column) {
    return rows.stream().map(row -> row.get(column)).filter(Objects::nonNull).distinct().count();
  }

  private static TableStatistics statistics(Map<String, ColumnStatistics> columns) {
    return new TableStatistics(OptionalLong.of(CLAIMED_ROWS), OptionalLong.empty(), columns);
  }

  private static List<List<@Nullable Object>> run(QueryLab lab, String sql) throws Exception {
    assertThat(usesBitmap(lab, sql)).as(sql).isTrue();
    return lab.run(sql).rows();
  }

  private static boolean usesBitmap(QueryLab lab, String sql) {
    return lab.plan(sql).plan().fragments().stream()
        .flatMap(fragment -> fragment.root().subtree())
        .anyMatch(node ->
            node instanceof PlanNode.Aggregate aggregate
                && aggregate.calls().stream().anyMatch(call -> call.function().contains("bits")));
  }

  @Test
  void sparseValuesAndOtherFunctionsGetNoBitmap() {
    try (QueryLab lab = new QueryLab(100).table("t", "dense bigint, sparse bigint", List.of())) {
      lab.catalog()
          .statistics("t", statistics(Map.of("dense", upTo(2_000_000), "sparse", upTo(1L << 60))));

      assertThat(usesBitmap(lab, "select count(distinct dense) from t")).isTrue();
      assertThat(usesBitmap(lab, "select count(distinct sparse) from t")).isFalse();
      assertThat(
              usesBitmap(lab, "select count(distinct dense), sum(distinct dense), count(*) from t"))
          .isFalse();
    }
  }

  private static ColumnStatistics upTo(long largest) {
    return new ColumnStatistics(
        OptionalLong.of(1_000_000),
        OptionalLong.of(0),
        OptionalDouble.empty(),
        Optional.of(0L),
        Optional.of(largest),
        Optional.empty());
  }
}
