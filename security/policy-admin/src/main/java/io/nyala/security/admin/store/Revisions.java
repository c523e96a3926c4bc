package io.nyala.security.admin.store;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes the database table that holds the history of all objects in the policy store,
 * with one {@link Revision} per row. Rows are added and purged, but never changed.
 */
final class Revisions {
  private static final String COLUMNS =
      "kind, id, version, service, action, author, time_millis, json";

  private Revisions() {}

  static void add(Connection connection, Revision revision) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO revision (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?)")) {
      insert.setString(1, revision.kind());
      insert.setLong(2, revision.id());
      insert.setLong(3, revision.version());
      insert.setString(4, revision.service());
      insert.setString(5, revision.action().storedName());
      insert.setString(6, revision.author());
      insert.setLong(7, revision.timeMillis());
      insert.setString(8, revision.json());
      insert.executeUpdate();
    }
  }

  /** Returns all revisions of one object, the oldest first. */
  static List<Revision> listOfObject(Connection connection, String kind, long id)
      throws SQLException {
    return query(connection, "kind = ? AND id = ? ORDER BY version", kind, id);
  }

  /**
   * Returns the revisions that were current at a given time, one for each object of the given kind.
   * Omits objects that did not exist at that time.
   *
   * @param service name of the objects' Ranger service; empty for objects that belong to no
   *     service, such as roles
   * @param timeMillis the point in time, in milliseconds since the epoch
   */
  static List<Revision> listCurrentAt(
      Connection connection, String kind, String service, long timeMillis) throws SQLException {
    List<Revision> latest =
        query(
            connection,
            "kind = ? AND service = ? AND time_millis <= ? AND NOT EXISTS (SELECT 1 FROM revision"
                + " later WHERE later.kind = revision.kind AND later.id = revision.id AND"
                + " later.version > revision.version AND later.time_millis <= ?) ORDER BY id",
            kind,
            service,
            timeMillis,
            timeMillis);
    return latest.stream().filter(each -> each.action() != Revision.Action.DELETE).toList();
  }

  /** Returns the number of stored revisions. */
  static long count(Connection connection) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement("SELECT COUNT(*) FROM revision");
        ResultSet row = query.executeQuery()) {
      row.next();
      return row.getLong(1);
    }
  }

  /**
   * Deletes revisions that were superseded before a given time, and all revisions of objects that
   * were deleted before that time. The current revision of each existing object is kept.
   *
   * @return number of deleted revisions
   */
  static int deleteObsoleteBefore(Connection connection, long timeMillis) throws SQLException {
    try (PreparedStatement delete =
        connection.prepareStatement(
            "DELETE FROM revision WHERE time_millis < ? AND (action = 'delete' OR EXISTS (SELECT 1"
                + " FROM revision later WHERE later.kind = revision.kind AND later.id = revision.id"
                + " AND later.version > revision.version AND later.time_millis < ?))")) {
      delete.setLong(1, timeMillis);
      delete.setLong(2, timeMillis);
      return delete.executeUpdate();
    }
  }

  private static List<Revision> query(Connection connection, String where, Object... parameters)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT " + COLUMNS + " FROM revision WHERE " + where)) {
      for (int i = 0; i < parameters.length; i++) {
        query.setObject(i + 1, parameters[i]);
      }
      List<Revision> found = new ArrayList<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(
              new Revision(
                  rows.getString(1),
                  rows.getLong(2),
                  rows.getLong(3),
                  rows.getString(4),
                  Revision.Action.fromStoredName(rows.getString(5)),
                  rows.getString(6),
                  rows.getLong(7),
                  rows.getString(8)));
        }
      }
      return found;
    }
  }
}
