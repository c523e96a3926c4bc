package io.nyala.storage.plain;

import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.spark.SparkColumn;
import io.nyala.storage.spark.SparkOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;

/** The rules in which Spark's data source tables differ from other plain tables. */
final class SparkTableFiles {
  private SparkTableFiles() {}

  /**
   * Returns the files of a partition that are read. Spark skips files that are being copied, and
   * those in subdirectories that do not look like partitions.
   */
  static List<DataFile> selectRead(
      TableSnapshot table, PartitionSnapshot partition, List<DataFile> files) {
    if (!SparkProperties.hasSparkFiles(table)) {
      return files;
    }
    boolean isRecursive = new SparkOptions(table.storage().serdeProperties()).isRecursive();
    int depth = new Path(partition.location()).depth();
    return files.stream()
        .filter(file -> !file.path().endsWith("._COPYING_"))
        .filter(
            file -> {
              Path directory = new Path(file.path()).getParent();
              return isRecursive
                  || directory.depth() <= depth
                  || (!table.isPartitioned() && directory.getName().contains("="));
            })
        .toList();
  }

  /** Adds the default values in Spark's schema. */
  static InsertRules withDefaults(TableSnapshot table, InsertRules stored) {
    if (!SparkProperties.hasSparkFiles(table)) {
      return stored;
    }
    Map<String, String> defaults = new HashMap<>(stored.defaults());
    for (SparkColumn column : SparkColumn.of(table.parameters())) {
      column.insertDefault().ifPresent(sql -> defaults.put(column.lowerCaseName(), sql));
    }
    return new InsertRules(stored.notNullColumns(), defaults, stored.checks());
  }
}
