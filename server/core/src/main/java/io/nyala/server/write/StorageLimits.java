package io.nyala.server.write;

import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.write.FileTotals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Keeps statements within the storage limits of tenants. The methods block only for a tenant that
 * has a limit. A refusal is a STORAGE_LIMIT error. Thread-safe.
 */
public interface StorageLimits {
  /** Allows everything. */
  StorageLimits NONE = new StorageLimits() {};

  /** Follows the files that one statement writes. Only the statement's thread may use it. */
  interface Meter extends AutoCloseable {
    Meter NONE = new Meter() {};

    /** Adds a target, before it is filled. */
    default void add(OpenTarget target) {}

    /**
     * Stops a write that is far over the limit.
     *
     * @param written the target's new files so far, including those that are still open
     */
    default void checkProgress(OpenTarget target, FileTotals written) {}

    /** Sets room aside for the files of all targets, or refuses the write. */
    default void reserve() {}

    /** Runs the commit, and adds the files to the usage. */
    default void commit(Runnable commit) {
      commit.run();
    }

    /** Gives back unused room. Called after the uncommitted files are deleted; never throws. */
    @Override
    default void close() {}
  }

  /**
   * Begins to follow a write.
   *
   * @param createdName the name that CREATE TABLE AS gives its table, as the user wrote it
   */
  default Meter meter(StatementContext context, Optional<TableName> createdName) {
    return Meter.NONE;
  }

  /**
   * Runs a change that gives existing directories to a table, if their files fit.
   *
   * @param table the name of the table after the change
   */
  default void adopt(
      StatementContext context,
      TableName table,
      Supplier<List<String>> directories,
      Runnable change) {
    change.run();
  }

  /** Counts the directories that DDL is about to create for a table, or refuses them. */
  default void addDirectories(StatementContext context, TableName table, IntSupplier count) {}

  /**
   * Runs a change that writes a new version of a table's metadata file, if that file fits.
   *
   * @param formerFile the location of the current version; empty for a new table
   * @param addedBytes an estimate of how much larger the new version is
   */
  default void addMetadataFile(
      StatementContext context,
      TableName table,
      String formerFile,
      long addedBytes,
      Runnable change) {
    change.run();
  }

  /** Returns what to run after a statement that may delete or give away files of a table. */
  default Runnable afterRemoval(StatementSession session, TableName table) {
    return () -> {};
  }

  /** Returns the limits and the usage of a database's tenant, as far as the user may know them. */
  default Map<String, String> describe(StatementContext context, String database) {
    return Map.of();
  }
}
