package io.nyala.server.session.takeover;

import io.nyala.spi.catalog.TableName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Provides the catalog and HDFS access that a coordinator needs to continue another coordinator's
 * session. Temporary tables are identified by their generated names, not by the names that the user
 * writes.
 *
 * <p>A marker is a file in HDFS whose existence tells other coordinators something about a session.
 * The methods for markers block, and throw a {@code NyalaException} if HDFS fails.
 */
public interface SessionStorage {
  /** Returns all metadata of a temporary table; empty if it was dropped. */
  Optional<ByteBuffer> exportTable(TableName table);

  void restoreTable(TableName table, ByteBuffer exported);

  /** Removes a temporary table from this coordinator, but does not delete the table's files. */
  void forgetTable(TableName table);

  /**
   * Returns the name of the directory that Nyala generated for a temporary table. The caller uses
   * the name to protect the directory from the cleanup of abandoned temporary directories. Returns
   * empty if the table has no generated directory, for example because the user chose its location.
   */
  Optional<String> directoryName(TableName table);

  /**
   * Refreshes the cached metadata, including that of the given tables, so that later statements see
   * what other coordinators have committed.
   */
  void refreshMetadata(List<TableName> temporaryTables);

  void createMarker(String name);

  boolean hasMarker(String name);

  void deleteMarker(String name);

  /** Returns the names of all marker files, for all sessions. */
  List<String> markerNames();
}
