package io.nyala.storage;

import io.nyala.spi.process.SteadyClock;
import io.nyala.spi.source.BatchSinkFactory;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.hdfs.Locations;
import io.nyala.storage.jdbc.JdbcHandler;
import io.nyala.storage.kafka.KafkaHandler;
import io.nyala.storage.remote.CredentialStores;
import io.nyala.storage.remote.RemoteSinkFactory;
import io.nyala.storage.remote.RemoteTables;
import io.nyala.storage.split.RemoteSourceFactory;
import java.util.List;

/**
 * Creates the handlers of remote tables, whose rows are stored in Kafka or in a JDBC database. Each
 * coordinator and each executor has one instance. Connections are opened when they are first used.
 */
public final class RemoteStorage implements AutoCloseable {
  /**
   * The made-up host name under which all remote servers use the I/O pools. The pools limit the
   * threads for each host. With one shared name, slow remote servers cannot take the threads that
   * file reads need.
   */
  private static final String IO_POOL_HOST_NAME = "remote servers";

  private final CredentialStores credentialStores;
  private final RemoteTables tables;

  public RemoteStorage(HdfsAccess hdfs, StorageConfig config) {
    this.credentialStores =
        new CredentialStores(
            hdfs, new Locations(hdfs.configuration(), config.fileSystems(), List.of()));
    this.tables =
        new RemoteTables(
            config.remote(),
            List.of(
                new KafkaHandler(hdfs, config),
                new JdbcHandler(credentialStores, SteadyClock.create())));
  }

  public RemoteTables tables() {
    return tables;
  }

  public CredentialStores credentialStores() {
    return credentialStores;
  }

  /** Returns a factory that opens both the splits of remote tables and those of files. */
  public BatchSourceFactory createSourceFactory(BatchSourceFactory files, IoPools pools) {
    return new RemoteSourceFactory(files, tables, pools.executorForHost(IO_POOL_HOST_NAME));
  }

  /** Returns a factory that writes both to remote tables and to files. */
  public BatchSinkFactory createSinkFactory(BatchSinkFactory files, IoPools pools) {
    return new RemoteSinkFactory(files, tables, pools.executorForHost(IO_POOL_HOST_NAME));
  }

  @Override
  public void close() {
    tables.close();
  }
}
