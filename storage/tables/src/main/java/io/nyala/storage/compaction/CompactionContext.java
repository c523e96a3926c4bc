package io.nyala.storage.compaction;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.acid.TransactionalFileFinder;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.orc.OrcRowCounts;
import java.util.HashMap;
import java.util.Map;

/**
 * The table that one compaction works on, and the compaction's resources.
 *
 * @param storageFormat the format of the partition's files
 * @param hdfs accesses HDFS as the user who reads and writes the files
 * @param memory tracks and limits the memory of this compaction
 */
record CompactionContext(
    TableSnapshot table,
    StorageFormat storageFormat,
    HdfsAccess hdfs,
    StorageConfig config,
    IoPools ioPools,
    MemoryContext memory,
    CancellationToken cancellation) {
  TransactionalFileFinder newTransactionalFiles() {
    OrcRowCounts counts = new OrcRowCounts();
    return new TransactionalFileFinder(
        hdfs,
        file -> {
          cancellation.check();
          return counts.rowCount(hdfs, file);
        });
  }

  /**
   * Returns the table's parameters without those that mark it as transactional. With these
   * parameters, the file writers produce the same files as for an ordinary table.
   */
  Map<String, String> nonTransactionalParameters() {
    Map<String, String> parameters = new HashMap<>(table.parameters());
    parameters.remove("transactional");
    parameters.remove("transactional_properties");
    return parameters;
  }
}
