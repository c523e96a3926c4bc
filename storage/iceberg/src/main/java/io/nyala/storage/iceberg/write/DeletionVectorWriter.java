package io.nyala.storage.iceberg.write;

import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.IcebergFile;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.storage.format.deletes.DeletedRowsCache;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.iceberg.ScannedFile;
import io.nyala.storage.iceberg.rows.IcebergReaders;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.deletes.Deletes;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.puffin.Blob;
import org.apache.iceberg.puffin.BlobMetadata;
import org.apache.iceberg.puffin.Puffin;
import org.apache.iceberg.puffin.PuffinWriter;
import org.apache.iceberg.puffin.StandardBlobTypes;
import org.roaringbitmap.IntConsumer;

/**
 * Writes deletion vectors into one Puffin file, as the section "deletion-vector-v1" of the Puffin
 * specification describes them. A deletion vector is a bitmap of the deleted rows of one data file.
 */
final class DeletionVectorWriter {
  /**
   * Placeholder for a blob's snapshot id and sequence number, which are not known before the
   * commit.
   */
  private static final long UNKNOWN_UNTIL_COMMIT = -1;

  private static final int BATCH_ROWS = 4_096;

  private final IcebergTableWrite tableWrite;

  DeletionVectorWriter(IcebergTableWrite tableWrite) {
    this.tableWrite = tableWrite;
  }

  /**
   * Writes a deletion vector for each data file. Each vector also includes the rows that earlier
   * statements deleted. Iceberg allows only one vector per data file, and that vector supersedes
   * all position deletes of the data file.
   */
  List<DeleteFile> writeWithEarlierDeletes(
      List<RowChanges.ChangedFile> files, MemoryContext memory) {
    ScanSpec noColumns =
        new ScanSpec(
            tableWrite.readSnapshot().columns(), List.of(), List.of(), Map.of(), Optional.empty());
    List<FileScanTask> withDeletes =
        files.stream()
            .map(RowChanges.ChangedFile::task)
            .filter(task -> !task.deletes().isEmpty())
            .toList();
    Map<String, IcebergFile> earlier = new HashMap<>();
    for (ScannedFile file :
        tableWrite
            .services()
            .tables()
            .toScannedFiles(tableWrite.readSnapshot(), noColumns, withDeletes)) {
      earlier.put(file.readSpec().recordedPath(), file.readSpec());
    }
    MemoryContext cacheAccount = memory.createChild("delete files");
    IcebergReaders readers =
        new IcebergReaders(
            tableWrite.hdfs(),
            tableWrite.services().config(),
            new DeletedRowsCache(memory.effectiveLimit() / 2, cacheAccount::trySetReservedBytes),
            split -> tableWrite.hdfs().fileSystem(new Path(split.path())),
            new SourceContext(
                new QueryConstants(
                    tableWrite.caller().queryId(), Instant.EPOCH, ZoneOffset.UTC, "", Set.of(), 0),
                BATCH_ROWS,
                memory,
                tableWrite.caller().cancellation(),
                FaultPoints.NONE),
            memory);
    try (cacheAccount) {
      return write(
          tableWrite.newFilePath("", "-deletes.puffin"),
          files,
          dataFile -> {
            try (MemoryContext account = memory.createChild("deleted rows")) {
              return earlier.containsKey(dataFile)
                  ? readers.loadDeletedPositions(earlier.get(dataFile), account)
                  : List.of();
            }
          });
    }
  }

  /** Reads the positions of the rows that earlier statements deleted from a data file. */
  @FunctionalInterface
  interface EarlierDeletesReader {
    List<long[]> read(String dataFile) throws IOException;
  }

  /** Writes the Puffin file, and returns a manifest entry for each deletion vector. */
  List<DeleteFile> write(
      String path, List<RowChanges.ChangedFile> files, EarlierDeletesReader earlierDeletes) {
    List<FileMetadata.Builder> entries = new ArrayList<>();
    PuffinWriter puffin =
        Puffin.write(tableWrite.table().io().newOutputFile(path)).createdBy("Nyala").build();
    try (puffin) {
      for (RowChanges.ChangedFile file : files) {
        tableWrite.caller().cancellation().check();
        String dataFile = file.task().file().location();
        PositionDeleteIndex vector = Deletes.toPositionIndex(CloseableIterable.empty());
        file.removedRows().forEach((IntConsumer) vector::delete);
        earlierDeletes
            .read(dataFile)
            .forEach(positions -> Arrays.stream(positions).forEach(vector::delete));
        BlobMetadata blob = puffin.write(toBlob(dataFile, vector));
        entries.add(
            FileMetadata.deleteFileBuilder(file.task().spec())
                .ofPositionDeletes()
                .withFormat(FileFormat.PUFFIN)
                .withPath(path)
                .withPartition(file.task().file().partition())
                .withReferencedDataFile(dataFile)
                .withContentOffset(blob.offset())
                .withContentSizeInBytes(blob.length())
                .withRecordCount(vector.cardinality()));
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("write", new Path(path), e);
    }
    return entries.stream()
        .map(entry -> entry.withFileSizeInBytes(puffin.fileSize()).build())
        .toList();
  }

  private static Blob toBlob(String dataFile, PositionDeleteIndex vector) {
    return new Blob(
        StandardBlobTypes.DV_V1,
        List.of(MetadataColumns.ROW_POSITION.fieldId()),
        UNKNOWN_UNTIL_COMMIT,
        UNKNOWN_UNTIL_COMMIT,
        vector.serialize(),
        /* requestedCompression= */ null,
        Map.of(
            "referenced-data-file", dataFile, "cardinality", Long.toString(vector.cardinality())));
  }
}
