package io.nyala.storage.iceberg;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.io.FileIO;

/** Lists the partitions of an Iceberg table for SHOW PARTITIONS. */
public final class IcebergPartitions {
  private static final int MAX_PARTITIONS = 1_000_000;

  private IcebergPartitions() {}

  /**
   * Returns the sorted names of the partitions that have data files, such as {@code
   * region=eu/time_day=2026-01-31}. Values are URL-encoded. Each name uses the partition spec that
   * was current when the partition's files were written. The call blocks while it reads the
   * manifests from HDFS.
   */
  public static SortedSet<String> listPartitionNames(IcebergSnapshot state, HdfsAccess hdfs) {
    SortedSet<String> names = new TreeSet<>();
    Snapshot snapshot = state.snapshot();
    PermittedDirectories directories = state.metadataKey().directories();
    FileIO files = new MetadataFiles(hdfs.asUser(state.metadataKey().user()), directories);
    try {
      for (ManifestFile manifest :
          snapshot == null ? List.<ManifestFile>of() : snapshot.dataManifests(files)) {
        CancellationToken.checkThreadInterrupt();
        PartitionSpec spec = state.metadata().spec(manifest.partitionSpecId());
        if (spec.isUnpartitioned()) {
          continue;
        }
        try (ManifestReader<DataFile> reader =
            ManifestFiles.read(manifest, files, state.metadata().specsById())) {
          reader.forEach(file -> names.add(spec.partitionToPath(file.partition())));
        }
        if (names.size() > MAX_PARTITIONS) {
          throw new NyalaException(
              ErrorCode.MEMORY_LIMIT,
              "Cannot list the partitions: table "
                  + directories.table()
                  + " has more than "
                  + MAX_PARTITIONS
                  + " partitions; select its partition columns with a query instead");
        }
      }
    } catch (IOException | RuntimeException e) {
      throw IcebergErrors.readError(directories.table(), "the manifests", e);
    }
    return names;
  }
}
