package io.nyala.inprocess.noninterference;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.spi.catalog.Column;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.thrift.TException;

/** The three of {@link Worlds}, each on a server of its own. */
record Databases(LocalServer first, LocalServer second, LocalServer copy) implements AutoCloseable {

  static Databases create(Path directory) throws TException {
    Databases databases =
        new Databases(server(directory, "1"), server(directory, "2"), server(directory, "3"));
    Worlds.first(administrator(databases.first));
    Worlds.second(administrator(databases.second));
    Worlds.copy(administrator(databases.copy));
    return databases;
  }

  private static LocalServer server(Path directory, String name) throws TException {
    return new LocalServer(directory.resolve(name), Worlds.DATABASES);
  }

  /** Sees everything. */
  static LocalServer.Client administrator(LocalServer server) {
    return server.client("admin", Worlds.access(Map.of()));
  }

  /** Those that all tables have. */
  List<Column> columns() {
    return first.columns("t");
  }

  @Override
  public void close() {
    first.close();
    second.close();
    copy.close();
  }
}
