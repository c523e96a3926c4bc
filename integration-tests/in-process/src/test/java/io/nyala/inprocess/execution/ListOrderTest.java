package io.nyala.inprocess.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.differential.DuckDbTables;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.inprocess.random.RandomTables;
import io.nyala.planner.physical.OptimizerSettings;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** As scripts for Hive expect: a list has its values in the order that SORT BY below gives. */
class ListOrderTest {
  @ParameterizedTest
  @ValueSource(ints = {3, 1024})
  void sortByOrdersCollectedValues(int batchRows) throws Exception {
    try (QueryLab lab = new QueryLab(batchRows)) {
      lab.table("t", RandomTables.COLUMNS, RandomTables.rows(500, 1));
      lab.withSettings(OptimizerSettings.defaultsForExecutors(2));
      List<String> rows =
          DuckDbTables.rows(
              lab.run(
                  "select concat_ws(',', collect_list(cast(id as string))) from"
                      + " (select * from t distribute by g sort by id desc) a group by g"));
      assertThat(rows).hasSize(5);
      for (String row : rows) {
        List<Integer> ids =
            Arrays.stream(row.replaceAll("[^0-9,]", "").split(",")).map(Integer::valueOf).toList();
        assertThat(ids).hasSizeGreaterThan(10).isSortedAccordingTo(Comparator.reverseOrder());
      }
    }
  }
}
