package io.nyala.storage.commit;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.CatalogEditor.NewPartition;
import io.nyala.storage.metastore.edit.StatisticsWriter;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies the partition and statistics changes of commits to the Hive Metastore. */
public final class MetastoreCommitCatalog implements CommitSteps.CommitCatalog {
  private final Catalog catalog;
  private final CatalogEditor editor;
  private final StatisticsWriter statisticsWriter;

  public MetastoreCommitCatalog(
      Catalog catalog, CatalogEditor editor, StatisticsWriter statisticsWriter) {
    this.catalog = catalog;
    this.editor = editor;
    this.statisticsWriter = statisticsWriter;
  }

  @Override
  public QuerySnapshot openSnapshot(TableSnapshot table, String hdfsUser) {
    if (DirectoryTarget.isDirectoryTarget(table.name())) {
      catalog.listings().invalidate(table.location());
    } else {
      catalog.invalidate(table.name());
    }
    return catalog.openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
  }

  @Override
  public void applyMetastoreChanges(
      TableName table, List<PartitionChange> partitions, String hdfsUser) {
    if (DirectoryTarget.isDirectoryTarget(table)) {
      return;
    }
    catalog.metastore().invalidate(table);
    Optional<TableSnapshot> currentTable = catalog.metastore().table(table);
    if (currentTable.isEmpty()) {
      return; // the table was dropped meanwhile, so there is nothing to update
    }
    if (currentTable.get().isPartitioned()) {
      editor
          .asUser(hdfsUser)
          .addPartitions(currentTable.get(), toNewPartitions(partitions.stream()), true);
    }
    statisticsWriter.updateBasicStatistics(
        table,
        partitions.stream()
            .map(
                change ->
                    new StatisticsWriter.PartitionStatistics(
                        change.name(), change.rows(), change.files(), change.bytes(), true))
            .toList());
  }

  private static List<NewPartition> toNewPartitions(Stream<PartitionChange> partitions) {
    return partitions
        .map(change -> new NewPartition(change.values(), Optional.of(change.location())))
        .toList();
  }

  @Override
  public void revertMetastoreChanges(
      TableName table, List<PartitionChange> partitions, String hdfsUser) {
    if (DirectoryTarget.isDirectoryTarget(table) || partitions.isEmpty()) {
      return;
    }
    catalog.metastore().invalidate(table);
    Optional<TableSnapshot> currentTable = catalog.metastore().table(table);
    if (currentTable.isPresent()) {
      editor
          .asUser(hdfsUser)
          .dropPartitionsOfFailedWrite(
              currentTable.get(),
              toNewPartitions(partitions.stream().filter(PartitionChange::isNewPartition)));
      statisticsWriter.clearRowCounts(
          table, partitions.stream().map(PartitionChange::name).toList());
    }
  }

  @Override
  public void updateColumnStatistics(TableSnapshot table, List<StatisticsDelta> changes) {
    if (!DirectoryTarget.isDirectoryTarget(table.name())) {
      statisticsWriter.updateColumnStatistics(table, changes);
    }
  }

  @Override
  public void invalidateListings(String location) {
    catalog.listings().invalidate(location);
  }

  @Override
  public void invalidate(TableChange change) {
    if (DirectoryTarget.isDirectoryTarget(change.table())) {
      change
          .partitions()
          .forEach(wholeDirectory -> catalog.listings().invalidate(wholeDirectory.location()));
    } else {
      catalog.invalidate(change.table());
    }
  }
}
