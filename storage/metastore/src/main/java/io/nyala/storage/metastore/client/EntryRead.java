package io.nyala.storage.metastore.client;

import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;

/** The two halves of a call that reads an entry, for {@link CrossingChanges}. */
public record EntryRead<T>(Request request, Reply<T> reply) {
  /** Calls one of the client's {@code send_} methods. */
  @FunctionalInterface
  public interface Request {
    void send(ThriftHiveMetastore.Client client) throws TException;
  }

  /** Calls the matching {@code recv_} method. */
  @FunctionalInterface
  public interface Reply<T> {
    T receive(ThriftHiveMetastore.Client client) throws TException;
  }
}
