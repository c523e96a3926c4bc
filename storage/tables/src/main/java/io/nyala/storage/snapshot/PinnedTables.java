package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.IcebergLayout;
import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.catalog.VersionedTable;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.split.SplitPlanner.PlannedSplits;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The tables of one kind as one query sees them. An implementation keeps what it has read, so that
 * all calls of the query see the same state. The defaults take definitions and statistics from the
 * metastore, and refuse everything else with NOT_SUPPORTED. The caller checks privileges. Used by
 * one thread at a time; methods may block.
 */
public interface PinnedTables {
  /** Removes the files that hold no committed rows from the listing of a directory. */
  interface ListingFilter {
    List<DataFile> apply(String location, List<DataFile> listed);
  }

  /**
   * Returns the definition that the query sees. A table whose metadata cannot be read must not fail
   * here, so that it can still be described and dropped.
   *
   * @param stored the table as the catalog has cached it
   */
  default TableSnapshot currentDefinition(TableSnapshot stored) {
    return stored;
  }

  /** See {@link QuerySnapshot#tableAtVersion}. */
  default VersionedTable tableAtVersion(TableSnapshot table, TableVersion version) {
    throw table.unsupported("Time travel");
  }

  /** Refuses a table whose definition the kind cannot read. */
  default void requireReadable(TableSnapshot table) {}

  /** Refuses a table that the kind cannot write. */
  default void requireWritable(TableSnapshot table) {}

  /** Returns the partitions in the order of their names; empty if those of the metastore apply. */
  default Optional<List<PartitionId>> partitionIds(TableSnapshot table) {
    return Optional.empty();
  }

  /** Returns the filter for {@link QuerySnapshot#plainFiles}, which asks before it lists. */
  default Optional<ListingFilter> listingFilter(TableSnapshot table) {
    return Optional.empty();
  }

  /** Returns the statistics that the format keeps; empty if those of the metastore apply. */
  default Optional<TableStatistics> statistics(TableSnapshot table) {
    return Optional.empty();
  }

  /** Returns the earlier names of the columns of {@link #currentDefinition}. */
  default ColumnHistory columnHistory(TableSnapshot table) {
    return ColumnHistory.unknown(table);
  }

  /** See {@link QuerySnapshot#readWarning}. */
  default Optional<String> readWarning(TableSnapshot table) {
    return Optional.empty();
  }

  /** See {@link QuerySnapshot#columnAliases}. */
  default Map<String, List<String>> columnAliases(TableSnapshot table) {
    return Map.of();
  }

  /** See {@link QuerySnapshot#storedTypeOfText}. */
  default Optional<String> storedTypeOfText(TableSnapshot table, String path) {
    return Optional.empty();
  }

  /** Adds the format's own defaults and constraints to those from the metastore. */
  default InsertRules insertRules(TableSnapshot table, InsertRules stored) {
    return stored;
  }

  /** Returns the layout of a table with partition transforms, for planning a write. */
  default IcebergLayout layoutForWriting(TableSnapshot table) {
    throw table.unsupported("Writing");
  }

  /** See {@link QuerySnapshot#files}. Only for tables whose directories show their files. */
  default List<List<DataFile>> files(TableSnapshot table, List<PartitionSnapshot> partitions) {
    ForeignObjects.requireSupported(table, "use the files of");
    throw table.unsupported("This statement");
  }

  /** Returns the current data files of a table whose manifests list its files. */
  default List<DataFile> filesInManifests(TableSnapshot table) {
    throw table.unsupported("Listing the files");
  }

  /**
   * Divides a scan into splits.
   *
   * @throws io.nyala.spi.error.NyalaException STALE_SNAPSHOT if the scan must be planned again
   */
  default PlannedSplits planSplits(ScanRequest scan) {
    ForeignObjects.requireSupported(scan.table(), "use the files of");
    throw scan.table().unsupported("Reading");
  }

  /**
   * Returns a scan whose partitions can be reduced at run time. Must be empty if two reads of one
   * query can return different rows.
   */
  default Optional<PrunableScan> prunableScan(ScanRequest scan) {
    return Optional.empty();
  }

  /**
   * Adds to a digest whatever changes when the rows of a table change.
   *
   * @return false if the format cannot tell, or would have to list more than {@code maxPartitions}
   *     partitions
   */
  default boolean addContents(TableSnapshot table, int maxPartitions, TableDigest digest) {
    return false;
  }
}
