package io.nyala.storage.metastore.model;

import java.util.Map;

/**
 * The attributes of a database that DESCRIBE DATABASE shows.
 *
 * @param managedLocation the directory for the database's managed tables; empty if none is set
 * @param ownerType USER, ROLE or GROUP
 * @param connector for a remote database, which shows the tables of another server, the name of the
 *     connector to that server; empty for any other database
 * @param remoteName the name that a remote database has on the server behind the connector
 */
public record DatabaseInfo(
    String name,
    String comment,
    String location,
    String managedLocation,
    String owner,
    String ownerType,
    Map<String, String> parameters,
    String connector,
    String remoteName) {
  public DatabaseInfo {
    parameters = Map.copyOf(parameters);
  }

  /** Describes a database that is not remote. */
  public DatabaseInfo(
      String name,
      String comment,
      String location,
      String managedLocation,
      String owner,
      String ownerType,
      Map<String, String> parameters) {
    this(name, comment, location, managedLocation, owner, ownerType, parameters, "", "");
  }

  /** Returns whether the database shows the tables of another server, through a connector. */
  public boolean isRemote() {
    return !connector.isEmpty();
  }
}
