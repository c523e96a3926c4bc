package io.nyala.storage.acid;

import io.nyala.spi.source.AcidRowVisibility;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.storage.acid.table.AcidIo;
import io.nyala.storage.format.testing.StorageFixture;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import io.nyala.storage.table.TableIoRegistry;
import org.apache.hadoop.conf.Configuration;

/** Opens the splits of full ACID and insert-only tables on the caller's thread. */
public final class AcidSources {
  private AcidSources() {}

  public static BatchSourceFactory create(Configuration hadoop) {
    TableIoRegistry kinds =
        new TableIoRegistry(
            new HdfsBatchSourceFactory(hadoop, StorageFixture.config(), Runnable::run),
            new HdfsBatchSinkFactory(hadoop, StorageFixture.config(), Runnable::run));
    kinds.register(AcidRowVisibility.KIND, new AcidIo());
    return kinds;
  }
}
