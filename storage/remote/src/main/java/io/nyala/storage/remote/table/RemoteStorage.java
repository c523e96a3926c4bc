package io.nyala.storage.remote.table;

import io.nyala.spi.process.SteadyClock;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.Locations;
import io.nyala.storage.jdbc.JdbcHandler;
import io.nyala.storage.kafka.KafkaHandler;
import io.nyala.storage.remote.CredentialStores;
import io.nyala.storage.remote.RemoteTables;
import java.util.List;

/**
 * Creates the handlers of remote tables, whose rows are stored in Kafka or in a JDBC database. Each
 * coordinator and each executor has one instance. Connections are opened when they are first used.
 */
public final class RemoteStorage {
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
}
