package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyJson;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ranger.plugin.model.RangerBaseModelObject;

/**
 * Reads and writes the Ranger objects of one kind, such as policies or roles, in the database table
 * {@code entity}. Objects are stored as JSON, with additional columns for searching.
 *
 * @param kind value of the column {@code kind}, for example {@code policy} or {@code role}
 * @param serviceOf returns the name of the Ranger service to which an object belongs, or an empty
 *     string if there is none
 * @param nameOf returns a name that is unique within the service
 * @param signatureOf returns a fingerprint of the resources that an object covers, or an empty
 *     string if the object has no resources
 */
record EntityTable<T extends RangerBaseModelObject>(
    String kind,
    Class<T> type,
    Function<T, String> serviceOf,
    Function<T, String> nameOf,
    Function<T, String> signatureOf) {

  Optional<T> findById(Connection connection, long id) throws SQLException {
    return first(query(connection, "kind = ? AND id = ?", kind, id));
  }

  Optional<T> findByName(Connection connection, String service, String name) throws SQLException {
    return first(query(connection, "kind = ? AND service = ? AND name = ?", kind, service, name));
  }

  Optional<T> findByGuid(Connection connection, String guid) throws SQLException {
    return first(query(connection, "kind = ? AND guid = ?", kind, guid));
  }

  List<T> findBySignature(Connection connection, String service, String signature)
      throws SQLException {
    return query(
        connection, "kind = ? AND service = ? AND signature = ?", kind, service, signature);
  }

  List<T> listAll(Connection connection) throws SQLException {
    return query(connection, "kind = ?", kind);
  }

  List<T> listOfService(Connection connection, String service) throws SQLException {
    return query(connection, "kind = ? AND service = ?", kind, service);
  }

  void insert(Connection connection, T object) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO entity (service, name, guid, signature, json, kind, id) VALUES (?, ?, ?, ?, ?, ?, ?)")) {
      bindColumns(insert, object);
      insert.executeUpdate();
    }
  }

  void update(Connection connection, T object) throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement(
            "UPDATE entity SET service = ?, name = ?, guid = ?, signature = ?, json = ? WHERE"
                + " kind = ? AND id ="
                + " ?")) {
      bindColumns(update, object);
      update.executeUpdate();
    }
  }

  void delete(Connection connection, long id) throws SQLException {
    try (PreparedStatement delete =
        connection.prepareStatement("DELETE FROM entity WHERE kind = ? AND id = ?")) {
      delete.setString(1, kind);
      delete.setLong(2, id);
      delete.executeUpdate();
    }
  }

  private void bindColumns(PreparedStatement statement, T object) throws SQLException {
    statement.setString(1, serviceOf.apply(object));
    statement.setString(2, nameOf.apply(object));
    statement.setString(3, object.getGuid());
    statement.setString(4, signatureOf.apply(object));
    statement.setString(5, toJson(object));
    statement.setString(6, kind);
    statement.setLong(7, object.getId());
  }

  private List<T> query(Connection connection, String where, Object... parameters)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT json FROM entity WHERE " + where + " ORDER BY id")) {
      for (int i = 0; i < parameters.length; i++) {
        query.setObject(i + 1, parameters[i]);
      }
      List<T> found = new ArrayList<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(PolicyJson.read(rows.getString(1), type));
        }
      }
      return found;
    }
  }

  private static <E> Optional<E> first(List<E> found) {
    return found.isEmpty() ? Optional.empty() : Optional.of(found.get(0));
  }

  String toJson(T object) {
    return PolicyJson.write(object);
  }
}
