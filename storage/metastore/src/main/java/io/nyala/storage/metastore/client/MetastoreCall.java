package io.nyala.storage.metastore.client;

import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;

/** One or more calls to the metastore over a single connection. */
@FunctionalInterface
public interface MetastoreCall<T> {
  T run(ThriftHiveMetastore.Iface client) throws TException;

  /** Calls to the metastore that return nothing. */
  @FunctionalInterface
  interface Action {
    void run(ThriftHiveMetastore.Iface client) throws TException;
  }

  /** Returns a call that runs {@code action}, and whose result is always true. */
  static MetastoreCall<Boolean> of(Action action) {
    return client -> {
      action.run(client);
      return true;
    };
  }
}
