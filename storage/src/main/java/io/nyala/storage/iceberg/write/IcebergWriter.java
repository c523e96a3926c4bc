package io.nyala.storage.iceberg.write;

import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.ParallelCalls;
import io.nyala.storage.iceberg.IcebergCaller;
import io.nyala.storage.iceberg.IcebergCatalog;
import io.nyala.storage.iceberg.IcebergSnapshot;
import io.nyala.storage.iceberg.IcebergTables;
import io.nyala.storage.metastore.model.NewTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.Transaction;

/** Begins writes to Iceberg tables. Thread-safe; blocks on the metastore and on HDFS. */
public final class IcebergWriter {
  /** The services that a write uses. */
  record Services(
      IcebergTables tables, HdfsAccess hdfs, StorageConfig config, ParallelCalls parallelCalls) {}

  private final IcebergCatalog catalog;
  private final Services services;

  public IcebergWriter(
      IcebergCatalog catalog,
      IcebergTables tables,
      HdfsAccess hdfs,
      StorageConfig config,
      ParallelCalls parallel) {
    this.catalog = catalog;
    this.services = new Services(tables, hdfs, config, parallel);
  }

  /**
   * Begins a write to an existing table. The write takes no lock; instead, its commit checks for
   * conflicts with other writers.
   *
   * @param readSnapshot the state of the target branch at the time when the statement read it
   * @param addedTags the security tags that the commit adds to columns, by column name
   * @throws NyalaException STALE_SNAPSHOT if the schema or partition spec has changed since {@code
   *     readSnapshot} was read
   */
  public IcebergTableWrite begin(
      IcebergCaller caller,
      TableName name,
      IcebergSnapshot readSnapshot,
      Map<String, Set<String>> addedTags) {
    IcebergTableWrite write =
        new IcebergTableWrite(
            services, caller, name, catalog.load(caller, name, addedTags), readSnapshot, null);
    write.requireUnchangedDefinition();
    return write;
  }

  /**
   * Begins CREATE TABLE AS. The table does not exist in the catalog until the commit, which adds
   * the table and its rows together.
   */
  public IcebergTableWrite beginCreation(
      IcebergCaller caller, NewTable table, List<PartitionTransform> transforms) {
    Transaction creation = catalog.beginCreation(caller, table, transforms);
    return new IcebergTableWrite(services, caller, table.name(), creation.table(), null, creation);
  }
}
