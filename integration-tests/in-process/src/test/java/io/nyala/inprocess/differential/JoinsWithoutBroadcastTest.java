package io.nyala.inprocess.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.guard.BuildWatch;
import io.nyala.engine.testing.TestCluster;
import io.nyala.planner.explain.PlanPrinter;
import io.nyala.planner.physical.BroadcastSettings;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the plans with and without a broadcast to DuckDB, over tables with many NULLs. {@code
 * -Dnyala.joins.rounds} multiplies the number of random tables.
 */
final class JoinsWithoutBroadcastTest {
  private static final String COLUMNS = "id int, a int, b string, c int";
  private static final OptimizerSettings SETTINGS = OptimizerSettings.defaultsForExecutors(5);

  /** The rows and the share of NULLs of the left and the right table. */
  private record Shape(int leftRows, double leftNulls, int rightRows, double rightNulls) {}

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(40, 0.3, 12, 0.2),
          new Shape(40, 0.3, 12, 0),
          new Shape(6, 0.3, 120, 0.05),
          new Shape(20, 0.5, 0, 0),
          new Shape(20, 0.9, 2, 0.5));

  private static final int PAIRS = SHAPES.size() * Integer.getInteger("nyala.joins.rounds", 1);

  private static QueryLab lab;
  private static DuckDbTables duckDb;

  @BeforeAll
  static void createTables() throws Exception {
    lab = new QueryLab(new TestCluster(5, 8, 1L << 28, FaultPoints.NONE));
    duckDb = new DuckDbTables();
    Random random = new Random(7);
    for (int pair = 0; pair < PAIRS; pair++) {
      Shape shape = SHAPES.get(pair % SHAPES.size());
      create("l" + pair, rows(random, shape.leftRows(), shape.leftNulls()));
      create("r" + pair, rows(random, shape.rightRows(), shape.rightNulls()));
    }
  }

  private static void create(String name, List<List<@Nullable Object>> rows) throws Exception {
    lab.table(name, COLUMNS, rows);
    duckDb.table(name, COLUMNS, lab.types(name), rows);
  }

  private static List<List<@Nullable Object>> rows(Random random, int count, double nulls) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (long id = 0; id < count; id++) {
      rows.add(
          Arrays.asList(
              id,
              random.nextDouble() < nulls ? null : (long) random.nextInt(count + 5),
              random.nextDouble() < nulls ? null : "s" + random.nextInt(5),
              random.nextDouble() < nulls ? null : (long) random.nextInt(4)));
    }
    return rows;
  }

  @AfterAll
  static void stop() throws Exception {
    lab.close();
    duckDb.close();
  }

  /** DuckDB gets the definition of IN, because it does not treat NULLs in rows as SQL does. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "l.a in (select r.a; l.a = r.a; true",
        "l.a / 2 in (select r.a; l.a / 2 = r.a; r.c > 1",
        "l.b in (select r.b; l.b = r.b; r.c = l.c",
        "l.a in (select r.a; l.a = r.a; r.c < l.c",
        "(l.a, l.b) in (select r.a, r.b; l.a = r.a and l.b = r.b; true",
        "(l.a, l.b, l.a) in (select r.c, r.b, r.a; l.a = r.c and l.b = r.b and l.a = r.a; true",
        "(l.a, l.b) in (select r.a, r.b; l.a = r.a and l.b = r.b; r.c = l.c",
        "l.a > any (select r.a; l.a > r.a; r.c = 1",
        "exists (select 1; true; r.a = l.a",
        "exists (select 1; true; r.c = 3",
      })
  @Tag("ci")
  void marksHaveThreeValues(String start, String comparison, String filter) throws Exception {
    String subquery = " from $r r where " + filter;
    assertSameRows(
        "select l.id, " + start + subquery + ") from $l l",
        ("select l.id, case when exists (select 1 %1$s and %2$s) then true"
                + " when exists (select 1 %1$s and (%2$s) is null) then null else false end from $l l")
            .formatted(subquery, comparison));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "select l.id from $l l where l.a not in (select a from $r)",
        "select l.id, r.id from $l l join $r r on l.a = r.a or l.c = r.c",
        "select l.id, r.id from $l l join $r r on l.a between r.c and r.a",
        "select l.id, r.id from $l l left join $r r on l.a between r.c and r.a",
        "select l.id, r.id from $l l right join $r r on l.a < r.c",
        "select l.id, r.id from $l l full join $r r on l.a < r.c",
        "select l.id from $l l where exists (select 1 from $r r where l.a between r.c and r.a)",
        "select l.id from $l l where not exists (select 1 from $r r where l.c > r.a)",
      })
  @Tag("ci")
  void joinsGiveTheSameRows(String sql) throws Exception {
    assertSameRows(sql, sql);
  }

  private static void assertSameRows(String sql, String duckDbSql) throws Exception {
    for (int pair = 0; pair < PAIRS; pair++) {
      List<String> expected = duckDb.query(onPair(duckDbSql, pair));
      for (OptimizerSettings settings :
          List.of(
              SETTINGS,
              // The limit fits only the smallest tables.
              pair % 2 == 0
                  ? SETTINGS.withBroadcasts(
                      new BroadcastSettings(SETTINGS.broadcasts().mode(), 200))
                  : SETTINGS.withoutBroadcasts())) {
        boolean spills = (pair + sql.length()) % 3 == 0;
        lab.withSettings(settings)
            .withOptions(
                new QueryOptions(0, 0, false, spills, 0, 0, Set.of(), new BuildWatch(List.of())));
        PlannedQuery planned = lab.plan(onPair(sql, pair));
        assertThat(DuckDbTables.rows(lab.run(planned, profile -> {})))
            .as("pair %d%n%s", pair, PlanPrinter.print(planned, PlanPrinter.Format.FRAGMENTS))
            .containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  private static String onPair(String sql, int pair) {
    return sql.replace("$l", "l" + pair).replace("$r", "r" + pair);
  }

  @Test
  void notInReadsTheSubqueryOnceAndBroadcastsOnlyItsPatternsOfNulls() {
    lab.withSettings(SETTINGS.withoutBroadcasts());

    PlannedQuery planned = lab.plan("select id from l0 where a not in (select a from r0)");

    assertThat(planned.scans()).hasSize(2);
    assertThat(planned.plan().fragments())
        .filteredOn(fragment -> fragment.outputRouting().kind() == OutputRouting.Kind.BROADCAST)
        .singleElement()
        .satisfies(
            fragment ->
                assertThat(fragment.root().outputTypes()).containsExactly(DataType.BOOLEAN));
  }
}
