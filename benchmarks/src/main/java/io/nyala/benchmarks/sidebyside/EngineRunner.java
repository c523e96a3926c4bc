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

  private interface Step {
    void run() throws Exception;
  }

  private final BenchmarkSettings settings;
  private final QueryLoader queries;
  private final RoundLimit warmUpLimit;
  private final RoundLimit measurementLimit;
  private final Map<String, String> skipReasonByEngine = new LinkedHashMap<>();
  private final List<PeerResult> results = new ArrayList<>();
  private boolean hasEngineFailed;

  EngineRunner(
      BenchmarkSettings settings,
      QueryLoader queries,
      RoundLimit warmUpLimit,
      RoundLimit measurementLimit) {
    this.settings = settings;
    this.queries = queries;
    this.warmUpLimit = warmUpLimit;
    this.measurementLimit = measurementLimit;
  }

  /**
   * Warms up each engine, and then alternates their measured rounds. A change in the machine's
   * speed thus affects all of them. Each measured time is also written to {@code csvWriter}.
   */
  void measure(List<PeerEngine> engines, Writer csvWriter) throws InterruptedException {
    Map<PeerEngine, QueryRounds> running = new LinkedHashMap<>();
    try {
      for (PeerEngine engine : engines) {
        runOrSkipEngine(engine, () -> running.put(engine, startAndWarmUp(engine, csvWriter)));
      }
      long begin = System.nanoTime();
      for (int i = 0; measurementLimit.allowsAnother(i, System.nanoTime() - begin); i++) {
        for (PeerEngine engine : engines) {
          QueryRounds rounds = running.get(engine);
          if (rounds != null && !runOrSkipEngine(engine, rounds::runMeasuredRound)) {
            running.remove(engine);
          }
        }
      }
      running.values().forEach(rounds -> results.add(rounds.result()));
    } finally {
      for (PeerEngine engine : engines) {
        runOrSkipEngine(engine, engine::close);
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

  private QueryRounds startAndWarmUp(PeerEngine engine, Writer csvWriter) throws Exception {
    List<BenchmarkQuery> texts = queries.load(engine.dialect());
    printProgress(engine.name() + ": starting");
    engine.start();
    printProgress(engine.name() + ": " + engine.description());
    BenchmarkSettings own = engine.effectiveSettings(settings);
    if (engine instanceof NyalaPeer nyala) {
      OrcExport.exportIfMissing(own, nyala);
    }
    QueryRounds rounds = new QueryRounds(engine, texts, own, csvWriter);
    rounds.warmUp(warmUpLimit);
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
