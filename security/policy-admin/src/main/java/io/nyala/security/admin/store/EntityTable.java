package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyJson;
import java.sql.Connection;
import java.sql.SQLException;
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
    StoreQueries.update(
        connection,
        "INSERT INTO entity (service, name, guid, signature, json, kind, id) VALUES (?, ?, ?, ?, ?, ?, ?)",
        columnsOf(object));
  }

  void update(Connection connection, T object) throws SQLException {
    StoreQueries.update(
        connection,
        "UPDATE entity SET service = ?, name = ?, guid = ?, signature = ?, json = ? WHERE kind = ? AND id = ?",
        columnsOf(object));
  }

  void delete(Connection connection, long id) throws SQLException {
    StoreQueries.update(connection, "DELETE FROM entity WHERE kind = ? AND id = ?", kind, id);
  }

  private Object[] columnsOf(T object) {
    return new Object[] {
      serviceOf.apply(object),
      nameOf.apply(object),
      object.getGuid(),
      signatureOf.apply(object),
      toJson(object),
      kind,
      object.getId()
    };
  }

  private List<T> query(Connection connection, String where, Object... parameters)
      throws SQLException {
    String sql = "SELECT json FROM entity WHERE " + where + " ORDER BY id";
    return StoreQueries.list(
        connection, sql, row -> PolicyJson.read(row.getString(1), type), parameters);
  }

  private static <E> Optional<E> first(List<E> found) {
    return found.isEmpty() ? Optional.empty() : Optional.of(found.get(0));
  }

  String toJson(T object) {
    return PolicyJson.write(object);
  }
}
