package io.nyala.storage.remote.table;

import io.nyala.spi.source.RemoteWork;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.remote.RemoteIo;
import io.nyala.storage.service.TableProvider;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.table.TableIo;

/** Provides Kafka and JDBC tables. */
public final class RemoteProvider implements TableProvider {
  @Override
  public String kind() {
    return RemoteWork.KIND;
  }

  @Override
  public TableFormat createFormat(Services services) {
    return new RemoteFormat(new RemoteStorage(services.hdfs(), services.config()));
  }

  @Override
  public TableIo createIo(HdfsAccess hdfs, StorageConfig config, IoPools pools) {
    return new RemoteIo(new RemoteStorage(hdfs, config).tables(), pools);
  }
}
