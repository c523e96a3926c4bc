package io.nyala.spi.catalog;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The catalog as one query sees it. The first look-up of a table pins the state of that table: all
 * later look-ups of the query return the same metadata, even if the table has changed.
 *
 * <p>This interface does not check privileges: before looking up a database or table, callers must
 * check the user's access to it with {@link io.nyala.spi.security.AccessControl}. Only one thread
 * at a time may use a snapshot. Methods may block on the metastore.
 *
 * <p>All methods throw {@link NyalaException} METASTORE_ERROR if the metastore does not answer.
 */
public interface CatalogSnapshot {
  /** Returns whether the catalog has a database of this name. */
  boolean databaseExists(String database);

  /**
   * Resolves a table name that occurs in the user's own statement. A temporary table of the session
   * hides a permanent table of the same name. Table names in the SQL of views and policies are not
   * resolved this way: those names always refer to the permanent table.
   */
  default TableName resolveStatementTableName(TableName written) {
    return written;
  }

  /** Returns a table or view; empty if it does not exist. */
  Optional<TableSnapshot> table(TableName name);

  /**
   * Reads the metadata of an Iceberg table and pins the requested version, such as a snapshot or a
   * branch. An Iceberg table must be resolved with this method before it can be scanned.
   *
   * @throws NyalaException NOT_SUPPORTED if the metadata cannot be used; SEMANTIC_ERROR if the
   *     requested version does not exist
   */
  default VersionedTable tableAtVersion(TableSnapshot table, TableVersion version) {
    throw new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "The Iceberg table " + table.name() + " cannot be read by this statement");
  }

  /**
   * Returns all partitions in the order of their names. An unpartitioned table has exactly one
   * partition, with an empty name and no values. A table can have 100,000 partitions, so a
   * statement that needs only some of them selects from {@link #partitionIds} instead.
   */
  List<PartitionSnapshot> partitions(TableSnapshot table);

  /** Returns whether one of the given partitions has a data file. */
  default boolean hasFiles(TableSnapshot table, List<PartitionSnapshot> partitions) {
    return false;
  }

  /**
   * Fetches some results of {@link #partitionIds}, and returns them in the given order. Leaves out
   * partitions that were dropped before this query first fetched them.
   *
   * @throws NyalaException STALE_SNAPSHOT if partitions or their table were renamed or replaced
   */
  default List<PartitionSnapshot> partitions(TableSnapshot table, List<PartitionId> ids) {
    return ids.stream().map(PartitionSnapshot.class::cast).toList();
  }

  /** Returns the names and values of all {@link #partitions}, without fetching the partitions. */
  default List<PartitionId> partitionIds(TableSnapshot table) {
    return List.copyOf(partitions(table));
  }

  /** Fetches the partitions that satisfy a condition, in the order of their names. */
  default List<PartitionSnapshot> partitionsWhere(
      TableSnapshot table, Predicate<PartitionId> condition) {
    return partitions(table, partitionIds(table).stream().filter(condition).toList());
  }

  /**
   * Returns aggregated statistics over the given partitions of the table. Unknown values stay
   * empty.
   */
  TableStatistics statistics(
      TableSnapshot table, Collection<PartitionSnapshot> partitions, List<String> columns);

  /** Returns the statistics without listing files to complete them. */
  default TableStatistics recordedStatistics(
      TableSnapshot table, Collection<PartitionSnapshot> partitions, List<String> columns) {
    return statistics(table, partitions, columns);
  }

  /**
   * Returns true only if every file of these partitions is known to hold rows of a single bucket.
   * If so, the rows can be read bucket by bucket. Rows with equal values in the bucketing columns
   * then arrive together, so a join or aggregation on these columns need not redistribute the rows.
   * The call pins the list of files for the rest of the query.
   */
  default boolean isBucketed(TableSnapshot table, List<PartitionId> partitions) {
    return false;
  }

  /**
   * Checks that the metastore lets this server read the rows of a table.
   *
   * @throws NyalaException NOT_SUPPORTED if the metastore requires client capabilities that this
   *     server lacks
   */
  default void requireReadable(TableSnapshot table) {}

  /**
   * Checks that the metastore lets this server write the rows of a table.
   *
   * @throws NyalaException NOT_SUPPORTED if the metastore requires client capabilities that this
   *     server lacks
   */
  default void requireWritable(TableSnapshot table) {}

  /**
   * Returns the text of the Avro schema that a table names by its URL; empty if there is no such
   * file. The file is opened by the {@link #hdfsUser} of the table. No policy is checked.
   *
   * @throws NyalaException if the URL or the file cannot be used
   */
  default Optional<String> readAvroSchema(TableName table, String url) {
    return Optional.empty();
  }

  /** Returns whether a sampled Parquet file has another name at the position of a column. */
  default boolean hasMovedColumns(TableSnapshot table) {
    return false;
  }

  /** Returns a warning for the users who read a table. It names nothing but the table. */
  default Optional<String> readWarning(TableSnapshot table) {
    return Optional.empty();
  }

  /** Returns the former names under which columns are also found in files, in lower case. */
  default Map<String, List<String>> columnAliases(TableSnapshot table) {
    return Map.of();
  }

  /**
   * Returns {@code uuid} or {@code time} if a STRING is stored with that type.
   *
   * @param path a column, followed by the names of nested parts, such as {@code a.element.b}
   */
  default Optional<String> storedTypeOfText(TableSnapshot table, String path) {
    return Optional.empty();
  }

  /** Returns the constraints and defaults that apply to rows inserted into the table. */
  default InsertRules insertRules(TableSnapshot table) {
    return InsertRules.NONE;
  }

  /**
   * Returns the materialized views that are enabled for query rewriting, and that read no other
   * tables than the given ones. The call pins no table, and does not block if {@code tables} is
   * empty.
   *
   * @param condition selects views by a recent state, which can differ from that of {@link #table}
   */
  default Set<TableName> materializedViewsOver(
      Set<TableName> tables, Predicate<TableSnapshot> condition) {
    return Set.of();
  }

  /**
   * Returns whether a materialized view is up to date with respect to its source tables in this
   * snapshot.
   *
   * @param tolerance how long after its last rebuild the view counts as up to date even if its
   *     source tables have changed; a negative duration means without limit
   */
  default boolean isViewUpToDate(TableSnapshot view, Duration tolerance) {
    return false;
  }

  /** Returns whether the sources of a materialized view are defined as at its last build. */
  default boolean hasSourcesAsBuilt(TableSnapshot view) {
    return false;
  }

  /**
   * Returns the HDFS user that accesses the files of a table. This is either the user who runs the
   * query, or an empty string, which stands for the server's own account.
   */
  String hdfsUser(TableName table);

  /**
   * Returns the names of a database's tables, as candidates for a "did you mean" hint after a
   * misspelt name. The caller must remove the names that the user may not see.
   */
  List<String> tableNames(String database);

  /**
   * Returns the partitioning and the row lineage setting of an Iceberg table, for planning a write.
   * The table must come from {@link #table}.
   */
  default IcebergLayout icebergLayout(TableSnapshot table) {
    throw new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "The Iceberg table " + table.name() + " cannot be written by this statement");
  }

  /** Returns the earlier names of a table's columns. */
  default ColumnHistory columnHistory(TableSnapshot table) {
    return ColumnHistory.unknown(table);
  }
}
