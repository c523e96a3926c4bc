package io.nyala.storage.metastore.client;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.partition.PartitionNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * A table that a rehearsal has created or changed. The lock of its {@link CatalogOverlay} guards
 * it.
 */
final class OverlayTable {
  /** The name under which the metastore has the table's partitions; empty for a new table. */
  final Optional<TableName> storedName;

  /** The partitions that differ from the stored ones. An empty value stands for a dropped one. */
  final Map<String, Optional<Partition>> changedPartitions = new HashMap<>();

  /** Empty while the stored constraints apply. */
  Optional<List<Constraint>> constraints = Optional.empty();

  Table definition;

  OverlayTable(Table definition, Optional<TableName> storedName) {
    this.definition = definition;
    this.storedName = storedName;
  }

  String partitionName(List<String> values) {
    return PartitionNames.buildName(
        definition.getPartitionKeys().stream().map(FieldSchema::getName).toList(), values);
  }

  /** Applies the changes to the names of the stored partitions. */
  List<String> partitionNames(List<String> stored) {
    TreeSet<String> names = new TreeSet<>(stored);
    names.addAll(changedPartitions.keySet());
    names.removeIf(name -> Optional.empty().equals(changedPartitions.get(name)));
    return List.copyOf(names);
  }
}
