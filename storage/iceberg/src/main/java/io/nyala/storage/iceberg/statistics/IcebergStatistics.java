package io.nyala.storage.iceberg.statistics;

import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.storage.iceberg.IcebergSnapshot;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.iceberg.BlobMetadata;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StatisticsFile;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.puffin.StandardBlobTypes;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Provides the statistics of an Iceberg table to the planner, using only the table's metadata. Each
 * analyzed column has a theta sketch, which estimates its number of distinct values. All statistics
 * of the column are stored as key-value properties in the metadata entry of that sketch. The sketch
 * is taken from the snapshot that the query reads. If that snapshot has no sketch for the column,
 * the nearest ancestor snapshot with a sketch is used. The sketch may have been written by any
 * engine.
 */
public final class IcebergStatistics {
  private IcebergStatistics() {}

  public static TableStatistics read(IcebergSnapshot tableState) {
    TableStatistics totals = tableState.statistics();
    TableMetadata metadata = tableState.metadata();
    Map<Long, StatisticsFile> unvisitedFiles = new HashMap<>();
    metadata.statisticsFiles().forEach(file -> unvisitedFiles.put(file.snapshotId(), file));
    Map<String, ColumnStatistics> columns = new HashMap<>();
    boolean areBoundsValid = true;
    Snapshot snapshot = totals.rows().isPresent() ? tableState.snapshot() : null;
    // Limit the iterations, because damaged metadata could make a snapshot its own ancestor.
    for (int left = metadata.snapshots().size();
        snapshot != null && left > 0 && !unvisitedFiles.isEmpty();
        left--) {
      StatisticsFile file = unvisitedFiles.remove(snapshot.snapshotId());
      if (file != null) {
        addMissingColumns(tableState, file, totals.rows().getAsLong(), areBoundsValid, columns);
      }
      areBoundsValid &=
          DataOperations.DELETE.equals(snapshot.operation())
              || DataOperations.REPLACE.equals(snapshot.operation());
      snapshot = snapshot.parentId() == null ? null : metadata.snapshot(snapshot.parentId());
    }
    return new TableStatistics(totals.rows(), totals.bytes(), columns);
  }

  /**
   * Adds the statistics from one file, for the columns that have none from a newer snapshot yet.
   */
  private static void addMissingColumns(
      IcebergSnapshot tableState,
      StatisticsFile file,
      long rows,
      boolean areBoundsValid,
      Map<String, ColumnStatistics> columns) {
    for (BlobMetadata blob : file.blobMetadata()) {
      NestedField column =
          blob.fields().size() == 1
              ? tableState.schema().asStruct().field(blob.fields().get(0))
              : null;
      if (column != null && StandardBlobTypes.APACHE_DATASKETCHES_THETA_V1.equals(blob.type())) {
        columns.putIfAbsent(
            column.name().toLowerCase(Locale.ROOT),
            BlobProperties.toStatistics(blob.properties(), column.type(), rows, areBoundsValid));
      }
    }
  }
}
