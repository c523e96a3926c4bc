package io.nyala.benchmarks.sidebyside;

import static io.nyala.benchmarks.sidebyside.QueryRounds.printProgress;

import io.nyala.benchmarks.suite.QueryDialect;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Starts, measures and stops engines. If one engine fails, the others continue. */
final class EngineRunner {
  /** Provides the queries of the suite. */
  interface QueryLoader {
    List<BenchmarkQuery> load(QueryDialect dialect) throws IOException;
  }

  /**
   * An engine with its rounds.
   *
   * @param warmUp includes the first round, whose answers are checked
   * @param measurement its time counts from the first measured round of any engine
   */
  record Entrant(PeerEngine engine, RoundLimit warmUp, RoundLimit measurement) {}

  private interface Step {
    void run() throws Exception;
  }

  private final BenchmarkSettings settings;
  private final QueryLoader queries;
  private final Map<String, String> skipReasonByEngine = new LinkedHashMap<>();
  private final List<PeerResult> results = new ArrayList<>();
  private boolean hasEngineFailed;

  EngineRunner(BenchmarkSettings settings, QueryLoader queries) {
    this.settings = settings;
    this.queries = queries;
  }

  /**
   * Warms up each engine, and then alternates their measured rounds. A change in the machine's
   * speed thus affects all of them. Each measured time is also written to {@code csvWriter}.
   */
  void measure(List<Entrant> entrants, Writer csvWriter) throws InterruptedException {
    Map<Entrant, QueryRounds> running = new LinkedHashMap<>();
    try {
      for (Entrant entrant : entrants) {
        runOrSkipEngine(
            entrant.engine, () -> running.put(entrant, startAndWarmUp(entrant, csvWriter)));
      }
      long begin = System.nanoTime();
      List<Entrant> remaining = new ArrayList<>(running.keySet());
      for (int round = 1; !remaining.isEmpty(); round++) {
        for (Entrant entrant : remaining) {
          if (!runOrSkipEngine(entrant.engine, running.get(entrant)::runMeasuredRound)) {
            running.remove(entrant);
          }
        }
        int finished = round;
        long elapsed = System.nanoTime() - begin;
        remaining.removeIf(
            entrant ->
                !running.containsKey(entrant)
                    || !entrant.measurement.allowsAnother(finished, elapsed));
      }
      running.values().forEach(rounds -> results.add(rounds.result()));
    } finally {
      for (Entrant entrant : entrants) {
        runOrSkipEngine(entrant.engine, entrant.engine::close);
      }
    }
  }

  List<PeerResult> results() {
    return results;
  }

  Map<String, String> skipReasonByEngine() {
    return skipReasonByEngine;
  }

  /** Returns whether an available engine could not finish, or a query failed on Nyala. */
  boolean hasFailed() {
    return hasEngineFailed
        || results.stream().anyMatch(result -> result.isNyala() && !result.failures().isEmpty());
  }

  private QueryRounds startAndWarmUp(Entrant entrant, Writer csvWriter) throws Exception {
    PeerEngine engine = entrant.engine;
    List<BenchmarkQuery> texts = queries.load(engine.dialect());
    printProgress(engine.name() + ": starting");
    engine.start();
    printProgress(engine.name() + ": " + engine.description());
    QueryRounds rounds = new QueryRounds(engine, texts, settings, csvWriter);
    rounds.warmUp(entrant.warmUp);
    return rounds;
  }

  /** Runs a step. If it fails, records the engine as skipped and returns false. */
  private boolean runOrSkipEngine(PeerEngine engine, Step step) throws InterruptedException {
    try {
      step.run();
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      hasEngineFailed |= !(e instanceof UnavailablePeerException);
      printProgress(engine.name() + " is skipped: " + e.getMessage());
      skipReasonByEngine.putIfAbsent(
          engine.name(), String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      return false;
    }
  }
}
