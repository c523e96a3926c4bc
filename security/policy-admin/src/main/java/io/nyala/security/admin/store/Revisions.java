package io.nyala.security.admin.store;

import java.sql.Connection;
import java.sql.SQLException;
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
    StoreQueries.update(
        connection,
        "INSERT INTO revision (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
        revision.kind(),
        revision.id(),
        revision.version(),
        revision.service(),
        revision.action().storedName(),
        revision.author(),
        revision.timeMillis(),
        revision.json());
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
    return StoreQueries.number(connection, "SELECT COUNT(*) FROM revision");
  }

  /**
   * Deletes revisions that were superseded before a given time, and all revisions of objects that
   * were deleted before that time. The current revision of each existing object is kept.
   *
   * @return number of deleted revisions
   */
  static int deleteObsoleteBefore(Connection connection, long timeMillis) throws SQLException {
    return StoreQueries.update(
        connection,
        "DELETE FROM revision WHERE time_millis < ? AND (action = 'delete' OR EXISTS (SELECT 1"
            + " FROM revision later WHERE later.kind = revision.kind AND later.id = revision.id"
            + " AND later.version > revision.version AND later.time_millis < ?))",
        timeMillis,
        timeMillis);
  }

  private static List<Revision> query(Connection connection, String where, Object... parameters)
      throws SQLException {
    return StoreQueries.list(
        connection,
        "SELECT " + COLUMNS + " FROM revision WHERE " + where,
        row ->
            new Revision(
                row.getString(1),
                row.getLong(2),
                row.getLong(3),
                row.getString(4),
                Revision.Action.fromStoredName(row.getString(5)),
                row.getString(6),
                row.getLong(7),
                row.getString(8)),
        parameters);
  }
}
