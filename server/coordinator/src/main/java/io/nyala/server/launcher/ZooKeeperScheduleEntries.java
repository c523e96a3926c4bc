package io.nyala.server.launcher;

import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.engine.cluster.zookeeper.ZooKeeperKeyValueStore;
import io.nyala.server.schedule.ScheduleEntries;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores data about scheduled queries in ZooKeeper, as named text entries. The store is opened at
 * the first call that needs it. Opening fails if ZooKeeper's ACLs cannot ensure that only
 * coordinators access the entries. In that case scheduled queries fail, but the coordinator starts
 * and serves all other statements.
 */
final class ZooKeeperScheduleEntries implements ScheduleEntries {
  private final ZooKeeperConnection connection;
  private final String namespace;
  private volatile @Nullable ZooKeeperKeyValueStore store;

  ZooKeeperScheduleEntries(ZooKeeperConnection connection, String namespace) {
    this.connection = connection;
    this.namespace = namespace;
  }

  /**
   * Returns the store, opening it on first use. Several threads may do so at once, because opening
   * is idempotent.
   */
  private ZooKeeperKeyValueStore store() {
    ZooKeeperKeyValueStore opened = store;
    if (opened == null) {
      opened = new ZooKeeperKeyValueStore(connection, "schedules/" + namespace);
      store = opened;
    }
    return opened;
  }

  @Override
  public void put(String name, String text) {
    store().put(name, text);
  }

  @Override
  public Optional<String> get(String name) {
    return store().get(name);
  }

  @Override
  public void remove(String name) {
    store().remove(name);
  }

  @Override
  public List<String> childNames(String name) {
    return store().childNames(name);
  }
}
