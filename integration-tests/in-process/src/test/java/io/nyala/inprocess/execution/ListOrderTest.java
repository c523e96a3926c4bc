package io.nyala.inprocess.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.inprocess.differential.DuckDbTables;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.inprocess.random.RandomTables;
import io.nyala.planner.physical.OptimizerSettings;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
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

  @Test
  void orderOfSubqueryIsKeptOrRefused() throws Exception {
    String ordered = "(select * from t order by id desc) a";
    String grouped = "select collect_list(a.id) from %s group by a.g";
    try (QueryLab lab = new QueryLab(7)) {
      lab.table("t", RandomTables.COLUMNS, RandomTables.rows(500, 1));
      lab.withSettings(OptimizerSettings.defaultsForExecutors(2));
      for (String query :
          List.of(
              grouped.formatted(ordered),
              "select collect_set(id) from " + ordered + " where id % 3 > 0",
              "select collect_list(id), count(distinct g), count(distinct id) from " + ordered,
              grouped.formatted(ordered) + " with rollup",
              grouped.formatted(ordered + " join t b on a.id = b.id"),
              grouped.formatted("t b join " + ordered + " on a.id = b.id join t c on b.id = c.id"),
              grouped.formatted(ordered + " where id in (select id + 1 from t)"),
              grouped.formatted(ordered + " where id in (select id + 1 from t) or g = 1"),
              grouped.formatted(
                  ordered + " lateral view explode(array(1, 2)) e join t b on a.id = b.id"),
              grouped.formatted(
                  "(select * from t order by id desc limit 400) a join t b using (id)"),
              grouped.formatted("(select * from t distribute by g sort by id desc) a where id > 9"),
              grouped.formatted(
                  "(select *, rank() over (partition by g order by id) r from "
                      + ordered
                      + ") a where r > 1"),
              "select (select collect_list(id) from "
                  + ordered
                  + " where a.id % 3 = o.id)"
                  + " from t o where id in (1, 2)")) {
        assertThat(DuckDbTables.rows(lab.run(query)))
            .as(query)
            .isNotEmpty()
            .allSatisfy(row ->
                assertThat(firstList(row))
                    .hasSizeGreaterThan(10)
                    .isSortedAccordingTo(Comparator.reverseOrder()));
      }
      assertThatThrownBy(
              () -> lab.run("select collect_list(id) over (partition by g) from " + ordered))
          .hasMessageContaining("inside OVER");
      assertThatThrownBy(() ->
              lab.run(
                  grouped.formatted("(select * from " + ordered + " union all select * from t) a")))
          .hasMessageContaining("after the union");
      assertThatThrownBy(() ->
              lab.run(
                  "select (select collect_list(id) from (select id from t where t.id % 3 = o.id order by id desc) a)"
                      + " from t o"))
          .hasMessageContaining("outer query");
    }
  }

  private static List<Integer> firstList(String row) {
    return Arrays.stream(row.substring(0, row.indexOf(']')).replaceAll("[^0-9,]", "").split(","))
        .map(Integer::valueOf)
        .toList();
  }
}
