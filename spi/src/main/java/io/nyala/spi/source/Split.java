package io.nyala.spi.source;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.expression.Expression.Literal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A byte range of one file, the unit of work of a table scan. A table snapshot always yields the
 * same splits.
 *
 * @param ordinal index of this split among the scan's splits
 * @param fileId HDFS inode id, or 0 where the file system has none. Together with the file's length
 *     and modification time, the id identifies the file's content.
 * @param modificationTime the file's modification time, or {@link #GROWING_FILE_MODIFICATION_TIME}
 *     if other processes may still append to the file. Appending does not change the bytes that the
 *     split covers.
 * @param hosts hosts that store the first HDFS block of the range, in order of preference
 * @param racks network locations of these hosts, parallel to {@code hosts}, for example {@code
 *     /rack1}
 * @param partitionValues one literal per partition column
 * @param bucket bucket number, if it can be derived reliably from the file name and the table's
 *     bucketing
 * @param rowVersions which rows are visible, if the file belongs to a transactional table whose
 *     rows can be updated and deleted
 * @param icebergFile the field ids, delete files and other Iceberg metadata, if the file belongs to
 *     an Iceberg table
 * @param remote present if the split is a part of a remote table instead of a file. {@code path}
 *     then only names the part in messages, and {@code length} estimates its size
 */
public record Split(
    int ordinal,
    String path,
    long fileId,
    long fileLength,
    long modificationTime,
    long start,
    long length,
    StorageFormat storage,
    List<String> hosts,
    List<String> racks,
    List<Literal> partitionValues,
    OptionalInt bucket,
    Optional<AcidRowVisibility> rowVersions,
    Optional<IcebergFile> icebergFile,
    Optional<RemoteWork> remote) {
  /** The value of {@code modificationTime} for a file to which other processes may still append. */
  public static final long GROWING_FILE_MODIFICATION_TIME = -1;

  public Split {
    hosts = List.copyOf(hosts);
    racks = List.copyOf(racks);
    partitionValues = List.copyOf(partitionValues);
  }

  /** Creates a split of a non-Iceberg table. */
  public Split(
      int ordinal,
      String path,
      long fileId,
      long fileLength,
      long modificationTime,
      long start,
      long length,
      StorageFormat storage,
      List<String> hosts,
      List<String> racks,
      List<Literal> partitionValues,
      OptionalInt bucket,
      Optional<AcidRowVisibility> versions) {
    this(
        ordinal,
        path,
        fileId,
        fileLength,
        modificationTime,
        start,
        length,
        storage,
        hosts,
        racks,
        partitionValues,
        bucket,
        versions,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Creates a split without row visibility information, for a table whose rows cannot be updated or
   * deleted.
   */
  public Split(
      int ordinal,
      String path,
      long fileId,
      long fileLength,
      long modificationTime,
      long start,
      long length,
      StorageFormat storage,
      List<String> hosts,
      List<String> racks,
      List<Literal> partitionValues,
      OptionalInt bucket) {
    this(
        ordinal,
        path,
        fileId,
        fileLength,
        modificationTime,
        start,
        length,
        storage,
        hosts,
        racks,
        partitionValues,
        bucket,
        Optional.empty());
  }

  /** Creates a split of a remote table. */
  public static Split ofRemote(int ordinal, String name, long estimatedBytes, RemoteWork work) {
    StorageFormat none = new StorageFormat(StorageFormat.Kind.UNSUPPORTED, "", "", "", Map.of());
    return new Split(
        ordinal,
        name,
        0,
        estimatedBytes,
        0,
        0,
        estimatedBytes,
        none,
        List.of(),
        List.of(),
        List.of(),
        OptionalInt.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(work));
  }

  /**
   * Returns a copy with the information that tells which rows of a transactional table are visible.
   */
  public Split with(AcidRowVisibility rowVersions) {
    return new Split(
        ordinal,
        path,
        fileId,
        fileLength,
        modificationTime,
        start,
        length,
        storage,
        hosts,
        racks,
        partitionValues,
        bucket,
        Optional.of(rowVersions),
        icebergFile,
        remote);
  }

  /** Returns a copy with the given Iceberg metadata. */
  public Split with(IcebergFile file) {
    return new Split(
        ordinal,
        path,
        fileId,
        fileLength,
        modificationTime,
        start,
        length,
        storage,
        hosts,
        racks,
        partitionValues,
        bucket,
        rowVersions,
        Optional.of(file),
        remote);
  }

  /**
   * Returns whether dates and timestamps are read in the proleptic Gregorian calendar, regardless
   * of the calendar recorded in the file's metadata. This applies to Iceberg tables, whose readers
   * and writers never convert between calendars.
   */
  public boolean usesProlepticGregorianCalendar() {
    return icebergFile.isPresent();
  }
}
