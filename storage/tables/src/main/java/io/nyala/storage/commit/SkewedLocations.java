package io.nyala.storage.commit;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.commit.log.FormatChange;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.edit.CatalogEditor;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.hadoop.hive.metastore.api.Partition;

/**
 * Handles writes to partitions that have a directory for each skewed value. With {@code
 * hive.optimize.listbucketing}, Hive reads only these directories, and would miss the new files.
 * Without the list of directories, it reads the whole partition.
 */
final class SkewedLocations {
  private SkewedLocations() {}

  static boolean existIn(PartitionSnapshot partition) {
    return partition.parameters().containsKey(PartitionSnapshot.SKEWED_PARAMETER);
  }

  /** Removes the lists of directories. Refuses if Hive would then miss the rows of a directory. */
  static void remove(
      MetastoreCatalog metastore,
      CatalogEditor editor,
      TableName table,
      Collection<PartitionSnapshot> partitions) {
    Map<String, Consumer<Partition>> edits = new HashMap<>();
    for (PartitionSnapshot partition : partitions) {
      if (!existIn(partition)) {
        continue;
      }
      if (!metastore.partitionSkew(table, partition.name()).locations().values().stream()
          .allMatch(location -> location.startsWith(partition.location() + "/"))) {
        throw refusal(table, "outside of its directory");
      }
      edits.put(
          partition.name(),
          stored -> stored.getSd().getSkewedInfo().setSkewedColValueLocationMaps(new HashMap<>()));
    }
    if (!edits.isEmpty()) {
      editor.alterPartitionsAndStampTable(table, edits, FormatChange.STAMP_PARAMETER);
    }
  }

  static NyalaException refusal(TableName table, String where) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Cannot write to a partition of %s that has a SKEWED LOCATION %s, because Hive could miss the new rows. Write it in Hive, or drop the partition first"
            .formatted(table, where));
  }
}
