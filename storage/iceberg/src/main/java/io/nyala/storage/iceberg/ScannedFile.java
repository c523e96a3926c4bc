package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.IcebergFile;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.storage.partition.DataFile;
import java.util.ArrayList;
import java.util.List;

/**
 * A data file that a scan of an Iceberg table must read.
 *
 * @param readSpec the field ids, constants and delete files that a reader needs to produce the
 *     file's rows
 */
public record ScannedFile(DataFile file, StorageFormat.Kind format, IcebergFile readSpec) {
  /**
   * Returns whether the file may be read in several splits. An Avro file cannot be split if
   * position deletes or virtual columns need row positions, because a reader that begins in the
   * middle of an Avro file cannot determine these positions.
   */
  public boolean isSplittable(ScanSpec scan) {
    return format != StorageFormat.Kind.AVRO
        || (readSpec.deletes().stream().allMatch(IcebergFile.EqualityDeletes.class::isInstance)
            && scan.outputColumns().stream().noneMatch(ScanColumn::dependsOnRowPosition));
  }

  /** Returns a copy of this record with {@code delete} added to its delete files. */
  public ScannedFile withDelete(IcebergFile.Delete delete) {
    List<IcebergFile.Delete> deletes = new ArrayList<>(readSpec.deletes());
    deletes.add(delete);
    return new ScannedFile(
        file,
        format,
        new IcebergFile(
            readSpec.recordedPath(),
            readSpec.fieldIds(),
            readSpec.hasNameMapping(),
            readSpec.constantsByFieldId(),
            deletes,
            readSpec.lineage(),
            readSpec.partitionValues()));
  }
}
