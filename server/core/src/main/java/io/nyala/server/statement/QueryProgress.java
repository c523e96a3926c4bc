package io.nyala.server.statement;

import java.util.List;

/** The progress of a running query. */
public record QueryProgress(List<Stage> stages) {
  public QueryProgress {
    stages = List.copyOf(stages);
  }

  /** Returns the completed fraction of all stages, from 0 to 1. */
  public double completedFraction() {
    long total = 0;
    long completed = 0;
    for (Stage stage : stages) {
      total += stage.total();
      completed += stage.completed();
    }
    return total == 0 ? 0 : (double) completed / total;
  }

  /**
   * The progress of one plan fragment, shown as a row of the progress bar. The components {@code
   * total}, {@code completed}, {@code running} and {@code failed} count splits, or tasks if the
   * fragment has no scan.
   *
   * @param state the fragment's state, in Hive's spelling: {@code INITED}, {@code RUNNING}, {@code
   *     SUCCEEDED}, {@code FAILED}, {@code KILLED}
   */
  public record Stage(
      String name, String state, long total, long completed, long running, long failed) {}
}
