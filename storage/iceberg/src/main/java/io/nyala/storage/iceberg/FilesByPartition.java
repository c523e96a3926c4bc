package io.nyala.storage.iceberg;

import io.nyala.spi.expression.Expression.Literal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.iceberg.FileScanTask;

/**
 * The data files of one scan as the manifests list them, before the NameNode is asked about them.
 * The files are grouped by the values of their identity partition fields, which are keyed by the
 * position of the column in the scan's output.
 */
public final class FilesByPartition {
  private final Map<Map<Integer, Literal>, List<FileScanTask>> tasksByValues;
  private final Function<List<FileScanTask>, List<ScannedFile>> fileLookup;

  FilesByPartition(
      Map<Map<Integer, Literal>, List<FileScanTask>> tasksByValues,
      Function<List<FileScanTask>, List<ScannedFile>> fileLookup) {
    this.tasksByValues = tasksByValues;
    this.fileLookup = fileLookup;
  }

  public Set<Map<Integer, Literal>> partitionValues() {
    return tasksByValues.keySet();
  }

  /** Returns the files of the partitions that a filter accepts. Blocks on the NameNode. */
  public List<ScannedFile> lookUp(Predicate<Map<Integer, Literal>> filter) {
    return fileLookup.apply(
        tasksByValues.entrySet().stream()
            .filter(partition -> filter.test(partition.getKey()))
            .flatMap(partition -> partition.getValue().stream())
            .toList());
  }
}
