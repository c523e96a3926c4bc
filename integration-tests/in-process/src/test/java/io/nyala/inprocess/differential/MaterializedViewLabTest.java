package io.nyala.inprocess.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.TableStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random queries give the same rows whether materialized views are read or not. {@code
 * -Dnyala.differential.queries=N} asks for more of them, {@code -Dnyala.differential.seed=N} for
 * others.
 */
@Tag("ci")
class MaterializedViewLabTest {
  private static final int QUERIES = Integer.getInteger("nyala.differential.queries", 150);
  private static final long SEED = Long.getLong("nyala.differential.seed", 20_260_101L);

  private static final List<String> VIEWS =
      List.of(
          "create materialized view by_kgs as select k, g, s, count(*) n, count(d) nd, sum(d) sd,"
              + " min(dt) lo, max(dt) hi, sum(x) sx, count(x) nx, sum(id) si, count(id) ni from t"
              + " group by k, g, s",
          "create materialized view late as select k, g, dt, count(*) n, max(s) ms, avg(d) ad from"
              + " t where dt >= date '2020-01-20' and k is not null group by k, g, dt",
          "create materialized view pairs as select t.k, t.g, t.d, t.s, u.g ug, u.s us, u.dt from t"
              + " join u on t.k = u.k where t.g > 0",
          "create materialized view paired as select t.g, u.s, count(*) n, sum(t.d) sd, min(u.dt) lo"
              + " from t join u on t.k = u.k group by t.g, u.s");

  private final Random random = new Random(SEED);

  @Test
  void answersTheSameFromViews() throws Exception {
    List<String> differences = new ArrayList<>();
    int rewritten = 0;
    int withRows = 0;
    try (QueryLab lab = new QueryLab(7);
        DuckDbTables duck = new DuckDbTables()) {
      LabTables.load(lab, duck);
      for (String view : VIEWS) {
        lab.materializedView(view);
      }
      for (String table : List.of("t", "u", "w")) { // so large that views are cheap
        lab.catalog()
            .statistics(
                table,
                new TableStatistics(OptionalLong.of(1_000_000), OptionalLong.empty(), Map.of()));
      }
      for (int i = 0; i < QUERIES; i++) {
        String sql = query();
        lab.setting("hive.materializedview.rewriting", "true");
        rewritten += lab.plan(sql).usedMaterializedViews().isEmpty() ? 0 : 1;
        QueryLab.Answer fromViews = lab.run(sql);
        lab.setting("hive.materializedview.rewriting", "false");
        assertThat(lab.plan(sql).usedMaterializedViews()).isEmpty();
        QueryLab.Answer fromTables = lab.run(sql);
        withRows += fromTables.rows().isEmpty() ? 0 : 1;
        if (!fromViews.types().equals(fromTables.types())) {
          differences.add(sql + "\n  " + fromViews.types() + "\n  " + fromTables.types());
        }
        RowComparison.difference(RowComparison.of(fromViews), RowComparison.of(fromTables))
            .ifPresent(difference -> differences.add(sql + "\n  " + difference));
      }
    }
    assertThat(differences).isEmpty();
    assertThat(rewritten).isGreaterThan(QUERIES / 2);
    assertThat(withRows).isGreaterThan(QUERIES / 2);
  }

  private String of(String... texts) {
    return texts[random.nextInt(texts.length)];
  }

  private String several(int least, int most, String... texts) {
    List<String> left = new ArrayList<>(List.of(texts));
    List<String> chosen = new ArrayList<>();
    int count = least + random.nextInt(most - least + 1);
    for (int i = 0; i < count; i++) {
      chosen.add(left.remove(random.nextInt(left.size())));
    }
    return String.join(", ", chosen);
  }

  private String query() {
    return switch (random.nextInt(5)) {
      case 0 -> grouped("t", "t.k", "t.g", "t.s");
      case 1 -> grouped("t join w on t.k = w.k", "t.k", "t.g", "w.s", "w.g", "w.k");
      case 2 -> grouped("t join u on t.k = u.k", "t.g", "u.s", "u.k");
      case 3 ->
          "select "
              + several(1, 3, "t.k", "u.k", "t.d", "u.s", "t.g + u.g", "u.dt", "concat(t.s, u.s)")
              + " from "
              + of("t join u on t.k = u.k", "u join t on u.k = t.k", "t, u")
              + " where t.k = u.k and t.g > "
              + of("0", "1")
              + condition("t.k", "u.g", "t.s");
      default ->
          "select "
              + of("t.g, max(t.s)", "t.dt, count(*)", "t.k, t.g, t.dt, avg(t.d)", "count(*)")
              + " from t where t.dt >= date '2020-0"
              + of("1-20", "1-25", "2-01", "1-10")
              + "' and t.k "
              + of("= 3", "> 4", "in (1, 2, 5)", "is not null")
              + " group by t.k, t.g, t.dt";
    };
  }

  private String grouped(String from, String... keys) {
    String grouping = random.nextInt(5) == 0 ? "" : several(1, 2, keys);
    String values =
        several(
            1,
            3,
            "count(*)",
            "sum(t.d)",
            "avg(t.d)",
            "min(t.dt)",
            "sum(t.id)",
            "avg(t.id)",
            "avg(t.x)",
            "count(t.d)",
            "count(distinct t.g)",
            "max(t.g)",
            "sum(t.x) + 1");
    String select =
        "select " + (grouping.isEmpty() ? "" : grouping + ", ") + values + " from " + from;
    return select
        + " where 1 = 1"
        + condition(keys)
        + (grouping.isEmpty() ? "" : " group by " + grouping)
        + (random.nextInt(5) == 0 ? " having count(*) > 1" : "");
  }

  private String condition(String... columns) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      String column = columns[random.nextInt(columns.length)];
      text.append(" and ")
          .append(column)
          .append(
              column.endsWith("s")
                  ? of(" = 'a'", " > 'a'", " in ('a', 'b', '9')", " like 'a%'")
                  : of(" = 2", " > 1", " < 7", " in (1, 2, 3)", " is not null", " <> 1"));
    }
    return text.toString();
  }
}
