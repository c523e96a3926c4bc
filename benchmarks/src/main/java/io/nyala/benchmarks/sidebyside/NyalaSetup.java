package io.nyala.benchmarks.sidebyside;

import java.util.Map;

/**
 * The configurations of Nyala to measure: the default, and variants that change one setting to show
 * its effect.
 */
public enum NyalaSetup {
  DEFAULT("nyala", "", Map.of()),
  /** Turns the file cache off by limiting its size to one byte. */
  UNCACHED("nyala-uncached", "no file cache", Map.of("nyala.storage.cache.bytes", "1")),
  /** The baseline for {@link #UNCACHED} at a larger scale. */
  SCALE_ONE(
      "nyala-scale-1", "no file cache, and scale 1", Map.of("nyala.storage.cache.bytes", "1")),
  /** Uses HDFS short-circuit reads, without the file cache. */
  LOCAL_READS(
      "nyala-local-reads",
      "no file cache, and short-circuit reads of HDFS blocks from the local disk",
      Map.of(
          "nyala.storage.cache.bytes",
          "1",
          "dfs.client.read.shortcircuit",
          "true",
          "dfs.client.use.legacy.blockreader.local",
          "true")),
  TWO_EXECUTORS(
      "nyala-two-executors",
      "two executors with one thread each and encrypted traffic between them",
      Map.of()),
  /** Sends a different SQL text in every run, so that the plan cache is never used. */
  NEW_TEXTS(
      "nyala-new-texts",
      "a different SQL text in every run, so no cached plan is reused",
      Map.of()),
  INTERPRETED(
      "nyala-interpreted",
      "expressions interpreted, not compiled",
      Map.of("nyala.engine.compiled.expressions", "false"));

  private final String engineName;
  private final String differenceFromDefault;

  @SuppressWarnings("ImmutableEnumChecker") // the map is immutable
  private final Map<String, String> executorSettings;

  NyalaSetup(
      String engineName, String differenceFromDefault, Map<String, String> executorSettings) {
    this.engineName = engineName;
    this.differenceFromDefault = differenceFromDefault;
    this.executorSettings = executorSettings;
  }

  /** Returns the name that selects this Nyala setup on the command line and labels its results. */
  String engineName() {
    return engineName;
  }

  /** Returns a description of what differs from the default; empty for the default. */
  String differenceFromDefault() {
    return differenceFromDefault;
  }

  Map<String, String> executorSettings() {
    return executorSettings;
  }

  int executorCount() {
    return this == TWO_EXECUTORS ? 2 : 1;
  }

  /**
   * Returns the SQL to send. For {@code NEW_TEXTS}, a comment with the run number is appended, so
   * that the SQL text matches no entry of the plan cache.
   */
  String sqlForRun(String query, int runNumber) {
    return this == NEW_TEXTS ? query + "\n-- " + runNumber : query;
  }
}
