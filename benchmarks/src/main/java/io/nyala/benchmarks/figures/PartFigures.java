package io.nyala.benchmarks.figures;

import java.util.List;

/**
 * The figures of one part of the benchmarks, and where they were measured.
 *
 * @param commit contains a plus sign if the source tree had uncommitted changes
 */
public record PartFigures(String part, String commit, String machine, List<FigureRow> rows) {
  public PartFigures {
    rows = List.copyOf(rows);
  }
}
