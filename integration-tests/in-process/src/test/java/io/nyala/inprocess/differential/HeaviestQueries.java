package io.nyala.inprocess.differential;

import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.guard.BuildWatch;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.testing.TestCluster;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A process of its own with a small heap that is asked for far more than it has. Prints a line per
 * query: its answer, or the kind and code of its error.
 */
final class HeaviestQueries {
  private static final int ROWS = 400;

  static final List<String> QUERIES =
      List.of(
          // long lists
          "select count(*) from t where id in (" + list("%d") + ")",
          "select count(*) from t where s in (" + list("'row %d'") + ")",
          // all pairs
          "select count(*) from t a cross join t b where a.s < b.s",
          // more text than fits: 2.4 GB in one batch, then in groups, in a sort, in one value
          "select length(max(repeat(s, 1000000))) from t",
          "select count(*) from (select repeat(s, 200000) k from t group by repeat(s, 200000)) x",
          "select sum(length(k)) from (select repeat(s, 200000) k from t order by k) x",
          "select max(length(concat(repeat(s, 30000000), repeat(s, 30000000)))) from t",
          // twenty texts of 28 MB at once, on the way to one value and in one row
          "select max(length(greatest(" + texts() + "))) from t",
          "select count(*) from (select " + texts() + " from t order by 1) x",
          "select " + texts() + " from t where id = 1",
          // 40,000 groups of 10 KB, and 1.6 GB of values in one
          "select count(*) from (select rpad(concat(a.s, b.s), 10000, 'x') k from t a cross join t b"
              + " where b.id < 100 group by rpad(concat(a.s, b.s), 10000, 'x')) x",
          "select max(size(l)) from (select collect_list(rpad(concat(a.s, b.s), 10000, 'x')) l"
              + " from t a cross join t b) x",
          // one array of 160,000 numbers in 400 rows, which are sorted, and 12 million parts of
          // texts
          "select sum(size(l)) from (select l, row_number() over (partition by c.id % 3 order by c.id)"
              + " n from (select collect_list(a.id) l from t a cross join t b) x cross join t c) y"
              + " where n > 3",
          "select max(size(split(repeat('a,', 3000000 + id), ','))) from t where id < 4",
          // regular expressions that never come to an end
          "select count(*) from t where rpad(s, 40, 'a') rlike '(x+x+)+y|(a|a)+$b'",
          "select count(*) from t where concat('aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa', s) rlike"
              + " '^(a|aa)+$'");

  private HeaviestQueries() {}

  private static String texts() {
    return IntStream.range(0, 20)
        .mapToObj(i -> "repeat(concat(s, '" + i % 10 + "'), 400000" + i % 10 + ")")
        .collect(Collectors.joining(", "));
  }

  private static String list(String pattern) {
    return IntStream.range(0, 10_000)
        .mapToObj(i -> pattern.formatted(i * 3))
        .collect(Collectors.joining(", "));
  }

  public static void main(String[] arguments) throws Exception {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (long i = 0; i < ROWS; i++) {
      rows.add(Arrays.asList(i, "row " + i));
    }
    // As in production, the heap belongs to one executor, whose queries may reserve 70 percent.
    long poolBytes = Runtime.getRuntime().maxMemory() / 10 * 7;
    try (QueryLab lab =
        new QueryLab(
            new TestCluster(
                1,
                4096,
                poolBytes,
                FaultPoints.NONE,
                new CompiledExpressions(),
                TestCluster.refusingSinks()))) {
      lab.withOptions(
              new QueryOptions(0, 0, true, false, 0, 0, Set.of(), new BuildWatch(List.of())))
          .table("t", "id int, s string", rows);
      Beside beside = new Beside(lab);
      for (String query : QUERIES) {
        System.out.println("answer: " + answer(lab, query));
        System.out.println("after: " + answer(lab, "select count(*) from t"));
      }
      System.out.println("beside: " + beside.end());
    }
    System.exit(0);
  }

  /** A small query that another user repeats during the whole run. */
  private static final class Beside {
    /** Without a pause, the small queries would take half of the processors. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PlannedQuery small;
    private final Thread thread;
    private volatile boolean ended;
    private int answers;

    Beside(QueryLab lab) {
      small = lab.plan("select id from t where s = 'row 7'", "beside");
      thread = new Thread(() -> ask(lab));
      thread.start();
    }

    private void ask(QueryLab lab) {
      try {
        while (!ended) {
          if (lab.run(small, profile -> {}).rows().size() != 1) {
            throw new IllegalStateException("another answer");
          }
          answers++;
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      } catch (Exception e) {
        answers = 0;
        e.printStackTrace();
      }
    }

    /** Returns how many queries were answered, or 0 if one has failed. */
    int end() throws InterruptedException {
      ended = true;
      thread.join();
      return answers;
    }
  }

  private static String answer(QueryLab lab, String query) throws Exception {
    try {
      return lab.run(query).rows().toString();
    } catch (NyalaException e) {
      return e.code().kind() + " " + e.code();
    }
  }
}
