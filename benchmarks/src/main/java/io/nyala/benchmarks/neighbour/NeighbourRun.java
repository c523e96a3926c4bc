package io.nyala.benchmarks.neighbour;

import io.nyala.benchmarks.figures.FigureRow;
import io.nyala.benchmarks.figures.FigureTable;
import io.nyala.benchmarks.sidebyside.BenchmarkCluster;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Repeats a short query under a row filter, alone and beside each {@link Load} of another user. The
 * times alone are taken before and after each load, because the processes still get faster.
 */
public final class NeighbourRun {
  private static final String SHORT_QUERY =
      "SELECT destination, count(*), avg(delay) FROM travel.flights GROUP BY destination"
          + " ORDER BY 2 DESC, 1 LIMIT 10";

  private static final int SESSIONS = 6;
  private static final int PAUSE_MILLIS = 100;

  private NeighbourRun() {}

  /** Measures on a running cluster, and returns a row for each load. */
  public static List<FigureRow> measure(BenchmarkSettings settings, BenchmarkCluster cluster)
      throws Exception {
    KerberosUser other = KerberosUser.login(cluster.sandbox(), SandboxPrincipals.ETL);
    List<FigureRow> rows = new ArrayList<>();
    try (Connection analyst =
        KerberosUser.login(cluster.sandbox(), SandboxPrincipals.ANALYST).connect("default")) {
      warmUp(analyst, other, settings.duration(6));
      List<Double> before = timeQueries(analyst, PAUSE_MILLIS, settings.duration(5));
      for (Load load : Load.values()) {
        Duration duration = settings.duration(15);
        Neighbour neighbour = new Neighbour(other, load, SESSIONS);
        List<Double> beside = timeQueries(analyst, PAUSE_MILLIS, duration);
        double perSecond = neighbour.finishedStatements() / (duration.toMillis() / 1e3);
        neighbour.stop();
        List<Double> after = timeQueries(analyst, PAUSE_MILLIS, settings.duration(5));
        List<Double> alone = new ArrayList<>(before);
        alone.addAll(after);
        rows.add(toRow(load, alone, beside, perSecond));
        before = after;
      }
    }
    return rows;
  }

  private static void warmUp(Connection analyst, KerberosUser other, Duration phase)
      throws Exception {
    for (Load load : Load.values()) {
      Neighbour neighbour = new Neighbour(other, load, 1);
      List<Double> unused = timeQueries(analyst, 0, phase);
      neighbour.stop();
    }
    List<Double> unused = timeQueries(analyst, 0, phase);
  }

  private static FigureRow toRow(
      Load load, List<Double> alone, List<Double> beside, double perSecond) {
    return FigureRow.of(
        FigureTable.NEIGHBOUR,
        load.name().toLowerCase(Locale.ROOT) + " in " + SESSIONS + " sessions",
        perSecond,
        beside.size(),
        Math.round(percentile(alone, 50)),
        Math.round(percentile(beside, 50)),
        Math.round(percentile(alone, 95)),
        Math.round(percentile(beside, 95)),
        percentile(beside, 95) / percentile(alone, 95));
  }

  /** Returns the milliseconds of each run of the short query. */
  private static List<Double> timeQueries(Connection analyst, int pauseMillis, Duration duration)
      throws SQLException, InterruptedException {
    List<Double> millis = new ArrayList<>();
    long end = System.nanoTime() + duration.toNanos();
    do {
      TimeUnit.MILLISECONDS.sleep(pauseMillis);
      long begin = System.nanoTime();
      Neighbour.run(analyst, SHORT_QUERY);
      millis.add((System.nanoTime() - begin) / 1e6);
    } while (System.nanoTime() - end < 0);
    return millis;
  }

  private static double percentile(List<Double> values, int percent) {
    List<Double> sorted = new ArrayList<>(values);
    Collections.sort(sorted);
    return sorted.get((sorted.size() * percent + 99) / 100 - 1);
  }
}
