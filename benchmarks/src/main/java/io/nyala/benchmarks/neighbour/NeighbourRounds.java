package io.nyala.benchmarks.neighbour;

import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.neighbour.BackgroundLoad.Period;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/**
 * Measures the latency of one query (the victim) in rounds. In each round, the victim runs alone
 * and beside each kind of background load (a neighbour). The neighbours come in random order, so a
 * slow change of the machine's speed affects all of them alike.
 */
final class NeighbourRounds {
  private static final int MIN_PAUSE_MILLIS = 50;
  private static final int MAX_PAUSE_MILLIS = 130;
  private static final int QUERIES_PER_BLOCK = 8;

  /**
   * The warm-up cycles through the loads several times, because each change of load makes the JVM
   * recompile some code.
   */
  private static final int WARM_UP_ROUNDS = 3;

  /** A block of queries is discarded if other programs have used more processors than this. */
  private static final double MAX_OTHER_PROCESSORS = 0.15;

  private static final long NANOS_PER_TICK = 10_000_000;

  private final Connection victimConnection;
  private final NeighbourProcess neighbourClients;
  private final NeighbourQueries queries;
  private final List<Long> clusterProcessIds;
  private final Random random = new Random(1);
  private final StringBuilder samples =
      new StringBuilder("neighbour\tbegin_nanos\tlatency_nanos\tother_processors\n");

  /**
   * One reading of three counters: the wall clock, the CPU time of the cluster, and the CPU time of
   * programs that are not part of the benchmark.
   */
  private record Usage(long wallNanos, long clusterNanos, long otherNanos) {}

  NeighbourRounds(
      Connection victimConnection,
      NeighbourProcess neighbourClients,
      NeighbourQueries queries,
      List<Long> clusterProcessIds) {
    this.victimConnection = victimConnection;
    this.neighbourClients = neighbourClients;
    this.queries = queries;
    this.clusterProcessIds = clusterProcessIds;
  }

  /**
   * Runs each neighbour and the victim's query for a while, so that the JIT compiler compiles the
   * code that they use.
   */
  void warmUp(List<BackgroundLoadKind> neighbours, Duration duration) throws Exception {
    if (duration.isZero()) {
      return;
    }
    int parts = 1 + neighbours.stream().mapToInt(BackgroundLoadKind::warmUpWeight).sum();
    Duration part = duration.dividedBy((long) parts * WARM_UP_ROUNDS);
    for (int round = 1; round <= WARM_UP_ROUNDS; round++) {
      System.err.println("  warm-up " + round + " of " + WARM_UP_ROUNDS);
      for (BackgroundLoadKind neighbour : neighbours) {
        neighbourClients.start(neighbour);
        long deadline = System.nanoTime() + part.toNanos() * neighbour.warmUpWeight();
        while (System.nanoTime() - deadline < 0) {
          List<Period> unused = runBlock();
        }
        double unused = neighbourClients.stop(new Period(0, 0));
      }
      runVictimWithoutPauses(part);
    }
  }

  private void runVictimWithoutPauses(Duration duration) throws Exception {
    long deadline = System.nanoTime() + duration.toNanos();
    while (System.nanoTime() - deadline < 0) {
      queries.run(victimConnection, NeighbourQueries.VICTIM_QUERY);
    }
  }

  /**
   * Runs the rounds, and returns the results as Markdown tables.
   *
   * @param duration how long the victim is measured beside each neighbour in each round. The phase
   *     without a neighbour is the baseline of every comparison, so it lasts 1.5 times as long
   */
  String measure(List<BackgroundLoadKind> neighbours, int rounds, Duration duration)
      throws Exception {
    NeighbourResult alone = new NeighbourResult();
    Map<BackgroundLoadKind, NeighbourResult> results = new EnumMap<>(BackgroundLoadKind.class);
    List<BackgroundLoadKind> order = new ArrayList<>(neighbours);
    for (int round = 1; round <= rounds; round++) {
      System.err.println("  round " + round + " of " + rounds);
      Period unused = runPhase("none", alone, duration.multipliedBy(3).dividedBy(2));
      Collections.shuffle(order, random);
      for (BackgroundLoadKind neighbour : order) {
        NeighbourResult result = results.computeIfAbsent(neighbour, key -> new NeighbourResult());
        neighbourClients.start(neighbour);
        Period period = runPhase(neighbour.label(), result, duration);
        result.addNeighbourUnits(
            neighbourClients.stop(period), period.endNanos() - period.beginNanos());
      }
    }
    return NeighbourResult.formatTables(alone, results);
  }

  /** Returns each measured query, including the discarded ones, as tab-separated values. */
  String samples() {
    return samples.toString();
  }

  /**
   * Runs one block of queries without measuring it, so that the load is steady, and then measures
   * blocks.
   */
  private Period runPhase(String label, NeighbourResult result, Duration duration)
      throws Exception {
    List<Period> unused = runBlock();
    Usage first = readUsage();
    Usage before = first;
    while (before.wallNanos() - first.wallNanos() < duration.toNanos()) {
      List<Period> block = runBlock();
      Usage after = readUsage();
      long wallNanos = after.wallNanos() - before.wallNanos();
      double otherProcessors = (double) (after.otherNanos() - before.otherNanos()) / wallNanos;
      if (otherProcessors > MAX_OTHER_PROCESSORS) {
        result.addDiscardedQueries(block.size());
      } else {
        result.addBlock(
            block.stream().mapToLong(Period::nanos).toArray(),
            wallNanos,
            after.clusterNanos() - before.clusterNanos());
      }
      for (Period query : block) {
        samples.append(
            String.format(
                Locale.ROOT,
                "%s\t%d\t%d\t%.2f\n",
                label,
                query.beginNanos(),
                query.nanos(),
                otherProcessors));
      }
      before = after;
    }
    return new Period(first.wallNanos(), before.wallNanos());
  }

  private List<Period> runBlock() throws Exception {
    List<Period> block = new ArrayList<>();
    while (block.size() < QUERIES_PER_BLOCK) {
      Thread.sleep(random.nextInt(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
      long begin = System.nanoTime();
      block.add(
          new Period(begin, begin + queries.run(victimConnection, NeighbourQueries.VICTIM_QUERY)));
    }
    return block;
  }

  private Usage readUsage() throws IOException {
    long cluster = ProcessCpu.nanos(clusterProcessIds);
    long clients =
        ProcessCpu.nanos(List.of(ProcessHandle.current().pid(), neighbourClients.processId()));
    // The first line of /proc/stat sums all processors. Its fourth and fifth numbers are idle and
    // iowait; see proc_stat(5).
    List<String> lines = Files.readAllLines(Path.of("/proc/stat"));
    long processors = lines.stream().filter(line -> line.startsWith("cpu")).count() - 1;
    String[] ticks = lines.get(0).split(" +");
    long idle = (Long.parseLong(ticks[4]) + Long.parseLong(ticks[5])) * NANOS_PER_TICK;
    long now = System.nanoTime();
    return new Usage(now, cluster, processors * now - idle - cluster - clients);
  }
}
