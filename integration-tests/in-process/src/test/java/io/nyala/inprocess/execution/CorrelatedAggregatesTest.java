package io.nyala.inprocess.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.differential.DuckDbTables;
import io.nyala.inprocess.differential.QueryLab;
import org.junit.jupiter.api.Test;

class CorrelatedAggregatesTest {
  @Test
  void outerRowWithoutMatchGetsTheResultOfNoRows() throws Exception {
    try (QueryLab lab = new QueryLab(1024)) {
      String sql =
          """
          with s as (select 1 as k union all select 1 union all select 2)
          select concat_ws(' ', cast(a.k as string),
            cast((select regr_count(b.k, b.k) from s b where b.k < a.k) as string),
            cast((select approx_distinct(b.k) from s b where b.k = a.k - 1) as string),
            cast((select size(collect_list(b.k)) from s b where b.k = a.k - 1) as string),
            cast((select size(collect_set(b.k)) + count(*) from s b where b.k < a.k) as string))
          from (select distinct k from s) a
          """;
      assertThat(DuckDbTables.rows(lab.run(sql)))
          .containsExactlyInAnyOrder("1 0 0 0 0", "2 2 1 2 3");
    }
  }
}
