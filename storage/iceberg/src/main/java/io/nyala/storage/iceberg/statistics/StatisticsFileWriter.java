package io.nyala.storage.iceberg.statistics;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.source.GatheredStatistics;
import io.nyala.storage.iceberg.IcebergCaller;
import io.nyala.storage.iceberg.IcebergCatalog;
import io.nyala.storage.iceberg.IcebergSnapshot;
import io.nyala.storage.statistics.ColumnSummary;
import io.nyala.storage.statistics.HiveColumnStatistics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.datasketches.theta.ThetaSetOperation;
import org.apache.datasketches.theta.ThetaSketch;
import org.apache.datasketches.theta.ThetaUnion;
import org.apache.iceberg.GenericBlobMetadata;
import org.apache.iceberg.GenericStatisticsFile;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StatisticsFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.puffin.Blob;
import org.apache.iceberg.puffin.BlobMetadata;
import org.apache.iceberg.puffin.Puffin;
import org.apache.iceberg.puffin.PuffinReader;
import org.apache.iceberg.puffin.PuffinWriter;
import org.apache.iceberg.puffin.StandardBlobTypes;
import org.apache.iceberg.util.Pair;

/**
 * Stores the result of ANALYZE TABLE as the statistics file of the analyzed snapshot. The file has
 * Iceberg's Puffin format, and holds one theta sketch (an estimator of distinct values) for each
 * column. An instance writes one file. Its methods block on calls to the metastore and HDFS.
 */
public final class StatisticsFileWriter {
  private static final String THETA_SKETCH_BLOB_TYPE =
      StandardBlobTypes.APACHE_DATASKETCHES_THETA_V1;

  /** Holds all hashes of one task, so that merging keeps a count exact. */
  private static final int MAX_HASHES = 8_192;

  /**
   * Size limit for a sketch that is copied from the snapshot's existing statistics file; larger
   * sketches are dropped. With default settings, other engines write at most 64 kB.
   */
  private static final long MAX_COPIED_SKETCH_BYTES = 1 << 20;

  private final IcebergSnapshot tableState;
  private final Snapshot snapshot;
  private final List<Blob> blobs = new ArrayList<>();

  /**
   * Merges the statistics that the tasks of a query have gathered.
   *
   * @param tableState the state of the table that the query read; the table must have a snapshot
   * @param columns the columns of the query, in order
   */
  public StatisticsFileWriter(
      IcebergSnapshot tableState, List<Column> columns, List<GatheredStatistics> taskStatistics) {
    this.tableState = tableState;
    this.snapshot = Objects.requireNonNull(tableState.snapshot());
    Map<String, ColumnSummary> summaries = new HashMap<>();
    for (GatheredStatistics part : taskStatistics) {
      HiveColumnStatistics.decode(part.columnStatistics(), part.rows())
          .forEach((column, summary) -> summaries.merge(column, summary, ColumnSummary::merge));
    }
    for (int i = 0; i < columns.size(); i++) {
      ThetaUnion union = ThetaSetOperation.builder().setNominalEntries(MAX_HASHES).buildUnion();
      for (GatheredStatistics part : taskStatistics) {
        union.union(MemorySegment.ofArray(part.thetaSketches().get(i).toByteArray()));
      }
      ThetaSketch sketch = union.getResult();
      Column column = columns.get(i);
      int fieldId =
          tableState.schema().columns().get(tableState.columns().indexOf(column)).fieldId();
      addSketch(
          List.of(fieldId),
          ByteBuffer.wrap(sketch.toByteArray()),
          BlobProperties.toProperties(
              Math.round(sketch.getEstimate()), summaries.get(column.name())));
    }
  }

  private void addSketch(
      List<Integer> fieldIds, ByteBuffer sketch, Map<String, String> properties) {
    if (blobs.stream().noneMatch(blob -> blob.inputFields().equals(fieldIds))) {
      blobs.add(
          new Blob(
              THETA_SKETCH_BLOB_TYPE,
              fieldIds,
              snapshot.snapshotId(),
              snapshot.sequenceNumber(),
              sketch,
              null,
              properties));
    }
  }

  /**
   * Writes the file and commits it. If the commit fails, the file is not deleted.
   *
   * @throws io.nyala.spi.error.NyalaException STALE_SNAPSHOT if the snapshot has expired
   */
  public void commit(IcebergCatalog catalog, IcebergCaller caller, TableName name) {
    try {
      Table table = catalog.load(caller, name);
      ValidationException.check(
          table.snapshot(snapshot.snapshotId()) != null, "The analyzed snapshot has expired");
      for (StatisticsFile existingFile : table.statisticsFiles()) {
        if (existingFile.snapshotId() == snapshot.snapshotId()
            && blobs.size() < tableState.columns().size()) {
          copySketchesOfOtherColumns(table, existingFile);
        }
      }
      table.updateStatistics().setStatistics(writeStatisticsFile(table)).commit();
    } catch (IOException e) {
      throw IcebergCatalog.toClientError(name, new UncheckedIOException(e));
    } catch (RuntimeException e) {
      throw IcebergCatalog.toClientError(name, e);
    }
  }

  /**
   * Reads the snapshot's existing statistics file, and copies its sketches for the columns that
   * this statement did not analyze. These sketches would otherwise be lost, because the new file
   * replaces the existing file.
   */
  private void copySketchesOfOtherColumns(Table table, StatisticsFile existingFile)
      throws IOException {
    var file = table.io().newInputFile(existingFile.path());
    if (!file.exists()) {
      return;
    }
    try (PuffinReader reader = Puffin.read(file).build()) {
      List<BlobMetadata> sketches =
          reader.fileMetadata().blobs().stream()
              .filter(blob ->
                  blob.type().equals(THETA_SKETCH_BLOB_TYPE)
                      && blob.length() <= MAX_COPIED_SKETCH_BYTES)
              .limit(tableState.columns().size())
              .toList();
      for (Pair<BlobMetadata, ByteBuffer> sketch : reader.readAll(sketches)) {
        addSketch(sketch.first().inputFields(), sketch.second(), sketch.first().properties());
      }
    }
  }

  private StatisticsFile writeStatisticsFile(Table table) throws IOException {
    String path =
        ((HasTableOperations) table)
            .operations()
            .metadataFileLocation(snapshot.snapshotId() + "-" + UUID.randomUUID() + ".stats");
    try (PuffinWriter writer =
        Puffin.write(table.io().newOutputFile(path)).createdBy("Nyala").build()) {
      blobs.forEach(writer::add);
      writer.finish();
      return new GenericStatisticsFile(
          snapshot.snapshotId(),
          path,
          writer.fileSize(),
          writer.footerSize(),
          GenericBlobMetadata.from(writer.writtenBlobsMetadata()));
    }
  }
}
