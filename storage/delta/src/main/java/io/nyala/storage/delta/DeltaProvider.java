package io.nyala.storage.delta;

import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.service.TableProvider;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.table.TableIo;

/** Provides Delta Lake tables. */
public final class DeltaProvider implements TableProvider {
  @Override
  public String kind() {
    return DeltaFormat.NAME;
  }

  @Override
  public TableFormat createFormat(Services services) {
    return new DeltaFormat(new DeltaTables(services), new SplitPlanner(services.config()));
  }

  @Override
  public TableIo createIo(HdfsAccess hdfs, StorageConfig config, IoPools pools) {
    return new DeltaIo();
  }
}
