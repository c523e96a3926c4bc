package io.nyala.storage.metastore.model;

import java.util.Map;

/**
 * A data connector, as created by CREATE CONNECTOR in Hive 4: the address of a relational database,
 * and the login for it.
 *
 * @param type the kind of database, such as {@code postgres}
 * @param ownerType USER, ROLE or GROUP
 */
public record ConnectorInfo(
    String name,
    String type,
    String url,
    String comment,
    String owner,
    String ownerType,
    Map<String, String> properties) {
  public ConnectorInfo {
    properties = Map.copyOf(properties);
  }

  public ConnectorInfo withUrl(String newUrl) {
    return new ConnectorInfo(name, type, newUrl, comment, owner, ownerType, properties);
  }

  public ConnectorInfo withOwningUser(String user) {
    return new ConnectorInfo(name, type, url, comment, user, "USER", properties);
  }

  public ConnectorInfo withProperties(Map<String, String> newProperties) {
    return new ConnectorInfo(name, type, url, comment, owner, ownerType, newProperties);
  }

  /**
   * Omits the URL and the properties, because they may hold a password if Hive created the
   * connector.
   */
  @Override
  public String toString() {
    return "connector " + name;
  }
}
