package io.nyala.storage.remote;

import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.storage.config.RemoteConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Provides the handlers that read and write remote (Kafka and JDBC) tables. Each time a handler is
 * requested, checks that the table's servers are on the administrator's list of allowed servers.
 * Coordinators and executors each have one instance. Thread-safe.
 */
public final class RemoteTables implements AutoCloseable {
  private final Set<String> allowedServers;
  private final List<RemoteHandler> handlers;

  public RemoteTables(RemoteConfig config, List<RemoteHandler> handlers) {
    this.allowedServers = config.allowedServers();
    this.handlers = List.copyOf(handlers);
  }

  /**
   * Returns the servers, URLs and credential stores that the table names. Does not check the
   * servers and does no I/O.
   */
  public RemoteResources resources(RemoteTable table) {
    return findHandler(table.kind()).resources(table);
  }

  /**
   * Returns the handler for a table.
   *
   * @throws NyalaException ACCESS_DENIED if the table names a server that is not allowed
   */
  public RemoteHandler handlerFor(RemoteTable table) {
    resources(table)
        .servers()
        .forEach(server -> requireServerAllowed(server, "Table " + table.name()));
    return findHandler(table.kind());
  }

  /**
   * Checks that the administrator allows connections to a server.
   *
   * @param server {@code scheme://host:port} in lower case
   * @param subject names the object that refers to the server, such as "Table db.t"
   * @throws NyalaException ACCESS_DENIED
   */
  public void requireServerAllowed(String server, String subject) {
    if (!allowedServers.contains(server)) {
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          subject
              + " names the server "
              + server
              + ", to which Nyala may not connect. Ask an administrator to add it to "
              + RemoteConfig.SERVERS_KEY_NAME
              + " on all coordinators and executors");
    }
  }

  private RemoteHandler findHandler(RemoteTableKind kind) {
    return handlers.stream()
        .filter(handler -> handler.kind() == kind)
        .findFirst()
        .orElseThrow(
            () ->
                new NyalaException(
                    ErrorCode.NOT_SUPPORTED, "Tables STORED BY " + kind + " are not supported"));
  }

  /** Plans the splits of a scan. See {@link RemoteHandler#planScan}. */
  public List<Split> planSplits(RemoteTable table, ScanSpec scan, Map<String, String> queryState) {
    List<Split> splits = new ArrayList<>();
    for (RemotePart part : handlerFor(table).planScan(table, scan, queryState)) {
      splits.add(
          Split.ofRemote(
              splits.size(),
              part.name(),
              part.estimatedBytes(),
              new RemoteWork(table, part.details())));
    }
    return splits;
  }

  @Override
  public void close() {
    handlers.forEach(RemoteHandler::close);
  }
}
