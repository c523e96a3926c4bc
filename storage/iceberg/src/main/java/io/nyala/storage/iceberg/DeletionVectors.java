package io.nyala.storage.iceberg;

import io.nyala.spi.source.IcebergFile.DeletionVector;
import java.util.function.LongConsumer;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.deletes.PositionDeleteIndex;

/** Decodes the deletion vectors of Iceberg format version 3. */
public final class DeletionVectors {
  private DeletionVectors() {}

  /**
   * Passes the position of each deleted row to {@code deletedPositionConsumer}.
   *
   * @param bytes the serialized vector, as read from its Puffin file
   * @throws IllegalArgumentException if the vector's length, checksum or row count is wrong
   */
  public static void decode(
      DeletionVector vector, String dataFile, byte[] bytes, LongConsumer deletedPositionConsumer) {
    DeleteFile deleteFile =
        FileMetadata.deleteFileBuilder(PartitionSpec.unpartitioned())
            .ofPositionDeletes()
            .withFormat(FileFormat.PUFFIN)
            .withPath(vector.file().path())
            .withFileSizeInBytes(vector.file().length())
            .withReferencedDataFile(dataFile)
            .withContentOffset(vector.offset())
            .withContentSizeInBytes(vector.length())
            .withRecordCount(vector.deletedRowCount())
            .build();
    PositionDeleteIndex.deserialize(bytes, deleteFile).forEach(deletedPositionConsumer);
  }
}
