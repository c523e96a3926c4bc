package io.nyala.engine.operator.aggregate;

import io.nyala.engine.spill.SpillFile;
import java.util.List;

/**
 * One partition of the groups that an aggregation has spilled. Groups are partitioned by the hash
 * of their keys, so each group is in exactly one partition. File 0 holds partial results. File i
 * holds the distinct values that the i-th DISTINCT call has seen, as rows of keys and arguments.
 * Unlike partial results, these values cannot be merged; they are aggregated again as input rows.
 *
 * @param level number of times that the groups have been partitioned before
 */
record GroupPartition(List<SpillFile> files, int level) implements AutoCloseable {
  GroupPartition {
    files = List.copyOf(files);
  }

  long rows() {
    return files.stream().mapToLong(SpillFile::rows).sum();
  }

  @Override
  public void close() {
    files.forEach(SpillFile::close);
  }
}
