package io.nyala.storage.iceberg.write;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.iceberg.files.IcebergFileFactory;
import io.nyala.storage.iceberg.files.IcebergFileWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.types.Comparators;
import org.apache.iceberg.util.PartitionMap;
import org.roaringbitmap.BatchIterator;

/**
 * Writes the position delete files of Iceberg format version 2. There is one delete file for each
 * partition, or one for each data file if the table has {@code write.delete.granularity=file}.
 */
final class PositionDeleteWriter {
  private static final int BATCH_ROWS = 4_096;

  private final IcebergTableWrite tableWrite;
  private final IcebergFileFactory deleteFileFactory;

  PositionDeleteWriter(IcebergTableWrite tableWrite) {
    this.tableWrite = tableWrite;
    this.deleteFileFactory =
        new IcebergFileFactory(
            tableWrite.hdfs(),
            tableWrite.services().config(),
            tableWrite.writeSpecs().forPositionDeletes());
  }

  /**
   * Writes the delete files for the given data files in parallel, and returns the manifest entries
   * of the delete files.
   */
  List<DeleteFile> write(List<RowChanges.ChangedFile> files) {
    List<List<RowChanges.ChangedFile>> groups = new ArrayList<>();
    if ("file"
        .equalsIgnoreCase(
            tableWrite.table().properties().get(TableProperties.DELETE_GRANULARITY))) {
      files.forEach(file -> groups.add(List.of(file)));
    } else {
      PartitionMap<List<RowChanges.ChangedFile>> byPartition =
          PartitionMap.create(tableWrite.table().specs());
      for (RowChanges.ChangedFile file : files) {
        DataFile data = file.task().file();
        byPartition.computeIfAbsent(data.specId(), data.partition(), ArrayList::new).add(file);
      }
      groups.addAll(byPartition.values());
    }
    List<DeleteFile> entries = Collections.synchronizedList(new ArrayList<>());
    tableWrite.services().parallelCalls().forEach(groups, group -> entries.add(writeFile(group)));
    return entries;
  }

  /**
   * Writes one delete file, sorted by path and position as Iceberg's specification demands.
   *
   * @param files data files of one partition
   */
  private DeleteFile writeFile(List<RowChanges.ChangedFile> files) {
    FileScanTask first = files.get(0).task();
    Path path =
        new Path(
            tableWrite.newFilePath(
                IcebergFileFactory.partitionDirectoryOf(first.spec(), first.file().partition()),
                "-deletes" + deleteFileFactory.fileExtension()));
    List<RowChanges.ChangedFile> sorted = new ArrayList<>(files);
    sorted.sort(
        Comparator.comparing(file -> file.task().file().location(), Comparators.charSequences()));
    DataFile written;
    try {
      IcebergFileWriter writer = deleteFileFactory.createFileWriter(path, List.of());
      try {
        for (RowChanges.ChangedFile file : sorted) {
          writeRows(writer, file);
        }
        long unused = writer.finish();
      } catch (IOException | RuntimeException e) {
        writer.abandon();
        throw e;
      }
      written = writer.manifestEntry();
    } catch (IOException e) {
      throw HdfsAccess.storageError("write", path, e);
    }
    return FileMetadata.deleteFileBuilder(first.spec())
        .ofPositionDeletes()
        .withPath(written.location())
        .withFormat(written.format())
        .withPartition(first.file().partition())
        .withFileSizeInBytes(written.fileSizeInBytes())
        .withMetrics(
            new Metrics(
                written.recordCount(),
                null,
                null,
                null,
                null,
                written.lowerBounds(),
                written.upperBounds()))
        .withReferencedDataFile(files.size() == 1 ? first.file().location() : null)
        .build();
  }

  private void writeRows(IcebergFileWriter writer, RowChanges.ChangedFile file) throws IOException {
    ColumnView dataFile =
        ColumnView.of(
            Literals.toVector(
                new Literal(DataType.STRING, file.task().file().location()), BATCH_ROWS));
    int[] rows = IntStream.range(0, BATCH_ROWS).toArray();
    int[] removedRows = new int[BATCH_ROWS];
    long[] positions = new long[BATCH_ROWS];
    for (BatchIterator batches = file.removedRows().getBatchIterator(); batches.hasNext(); ) {
      tableWrite.caller().cancellation().check();
      int count = batches.nextBatch(removedRows);
      for (int i = 0; i < count; i++) {
        positions[i] = removedRows[i];
      }
      writer.write(
          new ColumnView[] {dataFile, ColumnView.of(new LongVector(count, null, positions))},
          rows,
          count);
    }
  }
}
