package io.nyala.storage.export;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.storage.metastore.model.NewTable;
import java.util.List;
import java.util.Map;

/**
 * The content of an export's metadata file.
 *
 * @param table the definition of a table that can read the exported files. This definition is never
 *     transactional, because an export holds plain files
 * @param transactionalType the transactional type of the original table that was exported
 * @param partitions the exported partitions; an unpartitioned table has one with an empty name
 */
public record ExportedTable(
    TableSnapshot table,
    TransactionalType transactionalType,
    NewTable.Skew skew,
    List<PartitionSnapshot> partitions) {
  public ExportedTable {
    partitions = List.copyOf(partitions);
  }

  /** Returns the table parameters that describe {@code transactionalType}. */
  public Map<String, String> transactionalParameters() {
    return transactionalType == TransactionalType.NONE
        ? Map.of()
        : Map.of(
            "transactional",
            "true",
            "transactional_properties",
            transactionalType == TransactionalType.FULL ? "default" : "insert_only");
  }
}
