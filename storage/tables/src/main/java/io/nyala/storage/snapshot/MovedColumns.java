package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.parquet.ParquetSchemas;
import io.nyala.storage.partition.DataFile;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Implements {@link CatalogSnapshot#hasMovedColumns} with the footer of one file. */
final class MovedColumns {
  private MovedColumns() {}

  /** Examines the oldest file of the first partition; empty if there is none, or it fails. */
  static Optional<Boolean> find(QuerySnapshot snapshot, Catalog catalog, TableSnapshot table) {
    try {
      List<PartitionSnapshot> first =
          snapshot.partitions(table, snapshot.partitionIds(table).stream().limit(1).toList());
      HdfsAccess files = catalog.listings().hdfs().asUser(snapshot.hdfsUser(table.name()));
      return snapshot.files(table, first).stream()
          .flatMap(List::stream)
          .filter(file -> file.length() > 0)
          .min(Comparator.comparingLong(DataFile::modificationTime))
          .map(file -> ParquetSchemas.readColumns(files, file.path(), DataType.STRING))
          .map(stored -> haveOtherNames(stored, table.columns()));
    } catch (NyalaException e) {
      CancellationToken.checkThreadInterrupt();
      return Optional.empty(); // The query itself reports the error if it needs the file.
    }
  }

  private static boolean haveOtherNames(List<Column> stored, List<Column> declared) {
    return IntStream.range(0, Math.min(stored.size(), declared.size()))
        .anyMatch(i -> !stored.get(i).name().equals(declared.get(i).name()));
  }
}
