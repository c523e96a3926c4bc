package io.nyala.storage.plain;

import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.lock.TableLock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the tables that release 0.3.0 has created without the keyword EXTERNAL into managed tables.
 * They are stored as external ones with {@code external.table.purge}, which Hive ignores before
 * version 4. Its DROP would leave their files to the next table of that name.
 *
 * <p>It reads no catalog itself, but learns of tables from statements and from the scan of
 * directories. A table that it cannot change is tried again after the next read. Thread-safe.
 */
public final class ManagedTableMigration {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedTableMigration.class);
  private static final Duration TIME_PER_RUN = Duration.ofSeconds(5);
  private static final String TRANSLATED = "TRANSLATED_TO_EXTERNAL";

  private final MetastoreCatalog catalog;
  private final TableEditor editor;
  private final MetastoreLocks locks;
  private final Set<TableName> candidates;

  public ManagedTableMigration(MetastoreCatalog catalog, TableEditor editor, MetastoreLocks locks) {
    this.catalog = catalog;
    this.editor = editor;
    this.locks = locks;
    this.candidates = catalog.tablesByLocation().index().map().translatedTables();
  }

  /** Changes the tables that were read since the last call, for a few seconds at most. */
  public void run() {
    if (candidates.isEmpty() || !catalog.router().metastore().hasPlainManagedTables()) {
      candidates.clear();
      return;
    }
    long startNanos = System.nanoTime();
    for (TableName name : List.copyOf(candidates)) {
      if (System.nanoTime() - startNanos > TIME_PER_RUN.toNanos()) {
        return;
      }
      try {
        migrate(name);
      } catch (NyalaException e) {
        LOG.warn("Cannot make {} a managed table yet: {}", name, e.getMessage());
      }
      candidates.remove(name);
    }
  }

  private void migrate(TableName name) {
    // The lock keeps renames and drops away, which depend on the kind of the table.
    long lock =
        locks.acquire(
            Map.of(name, TableLock.SHARED_WRITE), "migration", new CancellationToken(), 0);
    try {
      catalog.invalidate(name);
      TableSnapshot table = catalog.table(name).orElse(null);
      if (table != null && standsForManagedTable(table)) {
        Map<String, @Nullable String> removed = new HashMap<>();
        Set.of("EXTERNAL", TRANSLATED, "external.table.purge")
            .forEach(key -> removed.put(key, null));
        editor.withAuthorizedSnapshot(table).alterParameters(name, "", removed);
        LOG.info("{} is now a managed table, so that Hive's DROP deletes its files", name);
      }
    } finally {
      locks.release(lock);
    }
  }

  private static boolean standsForManagedTable(TableSnapshot table) {
    return table.kind() == TableKind.EXTERNAL_TABLE
        && table.has(TableCapability.PLAIN_DIRECTORIES)
        && CatalogEditor.isTranslatedToExternal(table)
        && CatalogEditor.isManagedOrPurged(table);
  }
}
