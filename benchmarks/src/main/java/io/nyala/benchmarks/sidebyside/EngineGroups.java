package io.nyala.benchmarks.sidebyside;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Creates the engines of the option {@code --peers}. The engines of a group run together. */
final class EngineGroups {
  private EngineGroups() {}

  /**
   * Creates the engines without starting them.
   *
   * @param groups names of engines that are joined by "+", or the single word "all"
   * @throws IllegalArgumentException if a name is unknown or repeated
   */
  static List<List<PeerEngine>> create(List<String> groups, BenchmarkSettings settings) {
    List<List<PeerEngine>> result = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String group : groups.equals(List.of("all")) ? allEngineNames() : groups) {
      List<PeerEngine> engines = new ArrayList<>();
      Map<Double, Integer> sandboxCountByScale = new HashMap<>();
      for (String name : group.split("\\+", -1)) {
        if (!seen.add(name)) {
          throw new IllegalArgumentException("Engine '" + name + "' is repeated in --peers");
        }
        engines.add(
            switch (name) {
              case "duckdb" -> new DuckDbPeer(settings, false);
              case "duckdb-native" -> new DuckDbPeer(settings, true);
              case "spark" -> new SparkPeer(settings);
              case "trino" -> new TrinoPeer(settings);
              default -> createNyala(findSetup(name), settings, sandboxCountByScale);
            });
      }
      result.add(engines);
    }
    return result;
  }

  private static NyalaPeer createNyala(
      NyalaSetup setup, BenchmarkSettings settings, Map<Double, Integer> sandboxCountByScale) {
    BenchmarkSettings own = setup == NyalaSetup.SCALE_ONE ? settings.withScale(1) : settings;
    int sandboxNumber = sandboxCountByScale.merge(own.scale(), 1, Integer::sum);
    return new NyalaPeer(own, setup, sandboxNumber, EngineGroups::printStep);
  }

  private static NyalaSetup findSetup(String name) {
    for (NyalaSetup setup : NyalaSetup.values()) {
      if (setup.engineName().equals(name)) {
        return setup;
      }
    }
    throw new IllegalArgumentException("Unknown engine '" + name + "' in --peers; see --help");
  }

  private static List<String> allEngineNames() {
    List<String> all = new ArrayList<>(List.of("duckdb", "duckdb-native"));
    for (NyalaSetup setup : NyalaSetup.values()) {
      if (setup != NyalaSetup.SCALE_ONE) {
        all.add(setup.engineName());
      }
    }
    all.addAll(List.of("trino", "spark"));
    return all;
  }

  private static void printStep(String step, Duration took) {
    QueryRounds.printProgress(
        String.format(Locale.ROOT, "  %-60s %5.1f s", step, took.toMillis() / 1e3));
  }
}
