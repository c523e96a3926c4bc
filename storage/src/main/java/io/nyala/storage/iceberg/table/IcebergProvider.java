package io.nyala.storage.iceberg.table;

import io.nyala.spi.source.IcebergFile;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.service.TableProvider;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.table.TableIo;

/** Provides Iceberg tables. */
public final class IcebergProvider implements TableProvider {
  @Override
  public String kind() {
    return IcebergFile.KIND;
  }

  @Override
  public TableFormat createFormat(Services services) {
    return new IcebergFormat(services);
  }

  @Override
  public TableIo createIo(HdfsAccess hdfs, StorageConfig config, IoPools pools) {
    return new IcebergIo();
  }
}
