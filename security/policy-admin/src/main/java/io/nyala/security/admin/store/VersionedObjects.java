package io.nyala.security.admin.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.Date;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.ranger.plugin.model.RangerBaseModelObject;
import org.jspecify.annotations.Nullable;

/**
 * Creates, updates and deletes Ranger objects, such as policies and roles, in the database. Sets
 * each object's id, version, author and time, and records every version in {@link Revisions}. The
 * methods that change objects must be called within a database transaction.
 */
record VersionedObjects(InstantSource clock) {
  private static final Pattern VALID_GUID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  Date now() {
    return Date.from(clock.instant());
  }

  /**
   * Stores a new object. The object gets a new GUID if its GUID is missing, invalid or already in
   * use.
   */
  <T extends RangerBaseModelObject> void create(
      Connection connection, EntityTable<T> table, T object, String user) throws SQLException {
    assignGuid(connection, table, object);
    Date now = now();
    object.setId(PolicyTransactions.incrementCounter(connection, table.kind()));
    object.setVersion(1L);
    object.setCreatedBy(user);
    object.setUpdatedBy(user);
    object.setCreateTime(now);
    object.setUpdateTime(now);
    table.insert(connection, object);
    Revisions.add(connection, createRevision(table, object, Revision.Action.CREATE));
  }

  /** Gives a new object a GUID, unless it has a valid one that is not in use. */
  static <T extends RangerBaseModelObject> void assignGuid(
      Connection connection, EntityTable<T> table, T object) throws SQLException {
    String guid = object.getGuid();
    if (guid == null
        || !VALID_GUID.matcher(guid).matches()
        || table.findByGuid(connection, guid).isPresent()) {
      object.setGuid(UUID.randomUUID().toString());
    }
  }

  /**
   * Updates an object. Uses optimistic locking: the update fails if the caller's copy is older than
   * the stored object. Without this check, the update would overwrite a change that the caller has
   * not seen.
   *
   * @throws PolicyAdminException with HTTP status 409 if the version of {@code object} is set and
   *     differs from the version of the stored object, {@code old}
   */
  <T extends RangerBaseModelObject> void update(
      Connection connection, EntityTable<T> table, T object, T old, String user)
      throws SQLException {
    requireVersion(object.getVersion(), old);
    object.setId(old.getId());
    object.setGuid(old.getGuid());
    object.setVersion(old.getVersion() + 1);
    object.setCreatedBy(old.getCreatedBy());
    object.setCreateTime(old.getCreateTime());
    object.setUpdatedBy(user);
    object.setUpdateTime(now());
    table.update(connection, object);
    Revisions.add(connection, createRevision(table, object, Revision.Action.UPDATE));
  }

  /**
   * Deletes an object. The history records the deletion as a new version. As a side effect, this
   * method therefore increments the version number in the object that is passed as {@code old}.
   */
  <T extends RangerBaseModelObject> void delete(
      Connection connection, EntityTable<T> table, T old, String user) throws SQLException {
    table.delete(connection, old.getId());
    old.setVersion(old.getVersion() + 1);
    old.setUpdatedBy(user);
    old.setUpdateTime(now());
    Revisions.add(connection, createRevision(table, old, Revision.Action.DELETE));
  }

  private static <T extends RangerBaseModelObject> Revision createRevision(
      EntityTable<T> table, T object, Revision.Action action) {
    return new Revision(
        table.kind(),
        object.getId(),
        object.getVersion(),
        table.serviceOf().apply(object),
        action,
        object.getUpdatedBy(),
        object.getUpdateTime().toInstant().toEpochMilli(),
        table.toJson(object));
  }

  static void requireVersion(@Nullable Long expected, RangerBaseModelObject stored) {
    if (expected != null && !expected.equals(stored.getVersion())) {
      throw PolicyAdminException.conflict(
          "version: the change is based on version "
              + expected
              + ", but the current version is "
              + stored.getVersion()
              + ". Read the object again and repeat the change");
    }
  }
}
