package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.catalog.VersionedTable;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanSpec;
import io.nyala.storage.iceberg.IcebergSnapshot;
import io.nyala.storage.iceberg.MetadataTable;
import io.nyala.storage.iceberg.ScannedFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The states of Iceberg tables that one query reads. All states of a table come from the one
 * metadata file that the metastore named when the query first asked. Used by one thread at a time.
 */
final class IcebergStates {
  private record Asked(TableName table, TableVersion version) {}

  /**
   * @param id as in {@link TableSnapshot#snapshotId}
   */
  private record State(TableName table, long id) {}

  private final Catalog catalog;
  private final String hdfsUser;
  private final Map<Asked, VersionedTable> versions = new HashMap<>();
  private final Map<Asked, NyalaException> failures = new HashMap<>();
  private final Map<State, IcebergSnapshot> states = new HashMap<>();
  private final Map<Long, MetadataTable> metadataTables = new HashMap<>();
  private long lastId;

  IcebergStates(Catalog catalog, String hdfsUser) {
    this.catalog = catalog;
    this.hdfsUser = hdfsUser;
  }

  /**
   * Returns a state of a table.
   *
   * @param pinned the table as the query has it from the metastore
   */
  VersionedTable version(TableSnapshot pinned, TableVersion version) {
    return versions.computeIfAbsent(
        new Asked(pinned.name(), version),
        asked -> {
          if (version instanceof TableVersion.Metadata wanted) {
            MetadataTable table =
                catalog.iceberg().metadataTable(open(pinned, TableVersion.CURRENT), wanted.name());
            metadataTables.put(--lastId, table);
            return new VersionedTable(pinned.withSchema(table.columns(), lastId), false);
          }
          IcebergSnapshot state = open(pinned, version);
          long id = version.equals(TableVersion.CURRENT) ? pinned.snapshotId() : --lastId;
          states.put(new State(pinned.name(), id), state);
          return new VersionedTable(
              pinned.withSchema(state.columns(), id), state.hasCurrentNames());
        });
  }

  /**
   * Returns a table with the current columns, as the query's user reads them. If the metadata
   * cannot be read, the table can still be described and dropped, and {@link #version} tells the
   * reason.
   */
  TableSnapshot described(TableSnapshot pinned) {
    try {
      return version(pinned, TableVersion.CURRENT).table();
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED) {
        throw e;
      }
      return pinned;
    }
  }

  private IcebergSnapshot open(TableSnapshot pinned, TableVersion version) {
    NyalaException before = failures.get(new Asked(pinned.name(), version));
    if (before != null) {
      throw before; // else one query could see a table with two lists of columns
    }
    try {
      return catalog.iceberg().open(hdfsUser, pinned, version);
    } catch (NyalaException e) {
      failures.put(new Asked(pinned.name(), version), e);
      if (e.code() == ErrorCode.STALE_SNAPSHOT) {
        catalog.invalidate(pinned); // so that the next attempt asks the metastore
      }
      throw e;
    }
  }

  /**
   * Returns the files of a scan.
   *
   * @param scanned the state for which the scan was planned, by this query or by an earlier one
   */
  List<ScannedFile> files(TableSnapshot pinned, TableSnapshot scanned, ScanSpec scan) {
    VersionedTable unused = version(pinned, TableVersion.CURRENT);
    IcebergSnapshot state = states.get(new State(scanned.name(), scanned.snapshotId()));
    if (state == null || !state.columns().equals(scan.fileColumns())) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "Table " + scanned.name() + " has changed since the query was planned; try again");
    }
    return catalog.iceberg().files(state, scan);
  }

  /** Returns the metadata table that a state stands for; empty if it has the table's own rows. */
  Optional<MetadataTable> metadataTable(TableSnapshot scanned) {
    return Optional.ofNullable(metadataTables.get(scanned.snapshotId()));
  }

  /** Returns the current state of a table, or throws the reason why it cannot be read. */
  IcebergSnapshot current(TableSnapshot pinned) {
    VersionedTable unused = version(pinned, TableVersion.CURRENT);
    return states.get(new State(pinned.name(), pinned.snapshotId()));
  }

  TableStatistics statistics(TableSnapshot table) {
    IcebergSnapshot state = states.get(new State(table.name(), table.snapshotId()));
    return state == null ? TableStatistics.UNKNOWN : state.statistics();
  }
}
