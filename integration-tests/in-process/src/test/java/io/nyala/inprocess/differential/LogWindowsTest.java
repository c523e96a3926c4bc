package io.nyala.inprocess.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Windows and range joins over a log with one very frequent user give DuckDB's answers. The log is
 * large enough for sorts in buckets and for long partitions.
 */
@Tag("ci")
final class LogWindowsTest {
  private static final String LOG =
      """
      create table log as select i id,
        case when i % 31 = 0 then null when i % 3 = 0 then 7 else i * i % 1999 end usr,
        'session ' || md5((i * i % 4001)::varchar) visit,
        case when i % 997 = 0 then 'unknown' when i % 101 <> 0
          then strftime(timestamp '2026-03-01' + to_seconds(i // 2 * 7), '%Y-%m-%d %H:%M:%S') end tm,
        repeat('é', 90) || i % 1000 payload
      from range(40000) r(i)""";

  private static final String BY_TIME = " over (partition by usr order by tm nulls first, id)";

  private static final List<String> QUERIES =
      List.of(
          // The second window gets sorted rows, and the third has the keys of both.
          "select count(*), sum(n * id), sum(s * id), max(payload) from (select *, row_number() over"
              + " (partition by usr, s order by id desc) n from (select *, sum(starts)"
              + BY_TIME
              + " s from (select *, case when id - lag(id)"
              + BY_TIME
              + " < 9 then 0 else 1 end starts from log) a where id % 7 <> 0) b) c",
          // These inner windows do not sort as the outer ones need it.
          "select sum(a * b % id) from (select id, a, rank() over (partition by usr order by id desc) b"
              + " from (select *, rank() over (partition by usr order by id) a from log) x) y where id > 0",
          "select sum(a * b) from (select a, rank() over (partition by usr order by id) b from (select"
              + " *, rank() over (partition by usr, visit order by id) a from log) x) y",
          "select sum(a * b) from (select a, rank() over (partition by usr order by id) b from (select"
              + " usr % 9 usr, id, rank() over (partition by usr order by id) a from log) x) y",
          "select sum(c * id), sum(r * id), sum(t % 1009), min(f), count(distinct m) from (select id, count(*) over (partition by visit) c,"
              + " sum(id) over (partition by usr) t, dense_rank() over (partition by visit order by tm nulls last) r,"
              + " first_value(payload)"
              + BY_TIME
              + " f, max(tm) over (partition by usr order by id"
              + " rows between 5 preceding and 2 following) m from log) a",
          "select count(*), sum(id), min(payload) from (select *, rank() over (partition by usr"
              + " order by tm desc nulls last) r from log) a where r <= 2",
          "select count(*), count(b.id), sum(a.id - b.id) from log a left join (select * from log where id % 5 = 0) b"
              + " on a.usr + 1 = b.usr + 1 and a.id between b.id - 20 and b.id + 3");

  @Test
  void answersAsDuckDb() throws Exception {
    try (QueryLab lab = new QueryLab(1024);
        DuckDbTables duck = new DuckDbTables()) {
      duck.execute(LOG);
      List<List<@Nullable Object>> rows = new ArrayList<>();
      for (String line :
          duck.query("select id, coalesce(usr, -1), visit, coalesce(tm, '-'), payload from log")) {
        List<@Nullable Object> row = new ArrayList<>(Arrays.asList(line.split("\\|", -1)));
        row.set(0, Long.valueOf(String.valueOf(row.get(0))));
        row.set(1, "-1".equals(row.get(1)) ? null : Long.valueOf(String.valueOf(row.get(1))));
        row.set(3, "-".equals(row.get(3)) ? null : row.get(3));
        rows.add(row);
      }
      lab.table("log", "id bigint, usr bigint, visit string, tm string, payload string", rows);
      for (String sql : QUERIES) {
        assertThat(DuckDbTables.rows(lab.run(sql))).as(sql).isEqualTo(duck.query(sql));
      }
    }
  }
}
