package io.nyala.inprocess.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.physical.OptimizerSettings;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random queries give DuckDB's rows, with and without the optional rewrites, over plain files and
 * over buckets and partitions. {@code -Dnyala.differential.queries=N} asks for more of them, {@code
 * -Dnyala.differential.seed=N} for others.
 */
@Tag("ci")
class DifferentialQueryTest {
  private static final int QUERIES = Integer.getInteger("nyala.differential.queries", 250);
  private static final long SEED = Long.getLong("nyala.differential.seed", 20_260_101L);

  @ParameterizedTest
  @CsvSource({"4, , true", "1024, all, true", "7, join-reorder, false"})
  void answersAsDuckDb(int batchRows, String disabledPhases, boolean placed) throws Exception {
    List<String> differences = new ArrayList<>();
    int compared = 0;
    try (QueryLab lab = new QueryLab(batchRows);
        DuckDbTables duck = new DuckDbTables()) {
      if (placed) {
        LabTables.loadPlaced(lab, duck);
      } else {
        LabTables.load(lab, duck);
      }
      lab.withSettings(
          OptimizerSettings.defaultsForExecutors(2)
              .withDisabledPhases(disabledPhases == null ? Set.of() : Set.of(disabledPhases)));
      RandomQueries queries = new RandomQueries(SEED + batchRows);
      for (int i = 0; i < QUERIES; i++) {
        String sql = queries.next();
        List<String> expected;
        try {
          expected = duck.query(RandomQueries.duck(sql));
        } catch (SQLException e) {
          continue; // beyond DuckDB, as a subquery in the ON of an outer join
        }
        compared++;
        List<String> actual = DuckDbTables.rows(lab.run(sql));
        if (!actual.stream().sorted().toList().equals(expected.stream().sorted().toList())) {
          differences.add(sql + "\n  actual   " + actual + "\n  expected " + expected);
        }
      }
    }
    assertThat(differences).isEmpty();
    assertThat(compared).isGreaterThan(QUERIES * 9 / 10);
  }
}
