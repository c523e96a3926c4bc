package io.nyala.storage.commit;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.filesystem.FileSystemKind;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.location.LocationLoader;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.PartitionDirectory;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.partition.PartitionValues;
import io.nyala.storage.snapshot.UnfilledTable;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;

/**
 * Finds the directories of the partitions that a write may fill. It bypasses the cache, because
 * rows would be staged outside of their encryption zone if a partition that another engine has just
 * added were missed.
 */
public record PartitionDestinations(MetastoreCatalog metastore, TableSnapshot table) {

  /** Returns the location of a partition, which need not exist; for an empty name, the table's. */
  public String locationOf(String partition) {
    return partition.isEmpty()
        ? table.location()
        : fetch(List.of(partition))
            .map(PartitionSnapshot::location)
            .findFirst()
            .orElse(defaultLocation(partition));
  }

  /**
   * Returns the locations that do not follow from the names under which tasks write the partitions.
   *
   * @param prefix the leading columns with their static values; may be empty
   * @param changesRows whether the rows of {@code month=01} are written as {@code month=1}, as
   *     UPDATE, DELETE and MERGE do
   */
  public Map<String, String> customLocations(String prefix, boolean changesRows) {
    if (!table.isPartitioned()
        || DirectoryTarget.isDirectoryTarget(table.name())
        || UnfilledTable.isMarked(table)) {
      return Map.of();
    }
    Map<String, String> locations = new HashMap<>();
    List<String> leading = prefix.isEmpty() ? List.of() : PartitionNames.parseValues(prefix);
    for (PartitionSnapshot partition : fetchLocations(leading).toList()) {
      String name = changesRows ? PartitionNames.canonicalName(table, partition) : partition.name();
      if (!partition.location().isEmpty()
          && !FileSystemKind.of(new Path(partition.location())).isObjectStore()
          && !partition.location().equals(defaultLocation(name))) {
        locations.put(name, partition.location());
      }
    }
    return locations;
  }

  private Stream<PartitionSnapshot> fetchLocations(List<String> leading) {
    List<Column> columns = table.partitionColumns();
    List<String> keys = columns.stream().map(Column::name).toList();
    return directories(leading).stream()
        .filter(found ->
            found.values().size() == keys.size()
                && found.values().subList(0, leading.size()).equals(leading))
        .map(found ->
            new PartitionSnapshot(
                PartitionNames.buildName(keys, found.values()),
                IntStream.range(0, keys.size())
                    .mapToObj(
                        i -> PartitionValues.parse(columns.get(i).type(), found.values().get(i)))
                    .toList(),
                found.location(),
                table.storage(),
                Map.of()));
  }

  /** With a current index of directories, the metastore is asked only for the names. */
  private List<PartitionDirectory> directories(List<String> leading) {
    if (!metastore.router().isInMetastore(table.name())) {
      return fetch(namesWith(leading))
          .map(each ->
              new PartitionDirectory(PartitionNames.parseValues(each.name()), each.location()))
          .toList();
    }
    Optional<List<DirectoryOwner>> relocated =
        metastore.tablesByLocation().index().relocatedPartitionsIfCurrent(table.name());
    if (relocated.isEmpty()) {
      LocationLoader loader = new LocationLoader(metastore.router().metastore().bulkReader());
      return leading.isEmpty()
          ? loader.partitionDirectories(table.name())
          : loader.partitionDirectories(table.name(), namesWith(leading));
    }
    Map<List<String>, String> locations = new HashMap<>();
    namesWith(leading)
        .forEach(name -> locations.put(PartitionNames.parseValues(name), defaultLocation(name)));
    relocated.get().forEach(owner -> locations.put(owner.partitionValues(), owner.location()));
    return locations.entrySet().stream()
        .map(each -> new PartitionDirectory(each.getKey(), each.getValue()))
        .toList();
  }

  private List<String> namesWith(List<String> leading) {
    return metastore.partitionNames(table.name()).stream()
        .filter(name -> Collections.indexOfSubList(PartitionNames.parseValues(name), leading) == 0)
        .toList();
  }

  private String defaultLocation(String partition) {
    return table.location() + "/" + partition;
  }

  private Stream<PartitionSnapshot> fetch(List<String> names) {
    return names.isEmpty() || DirectoryTarget.isDirectoryTarget(table.name())
        ? Stream.empty()
        : metastore.partitionsByNames(table.name(), names).stream()
            .map(stored -> MetastoreObjects.toPartitionSnapshot(table, stored));
  }
}
