package io.nyala.storage.metastore.client;

import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;

/** One or more calls to the metastore over a single connection. */
@FunctionalInterface
public interface MetastoreCall<T> {
  T run(ThriftHiveMetastore.Iface client) throws TException;
}
