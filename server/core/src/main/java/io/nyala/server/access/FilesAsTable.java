package io.nyala.server.access;

import io.nyala.planner.context.PlannerContext;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.IcebergLayout;
import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.catalog.VersionedTable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Presents arbitrary files as a table that exists for one statement only. LOAD DATA, for example,
 * uses such a table to read its source files with a query. No access policy can refer to this
 * table, so the statement must check beforehand that the user may read the files. All other tables
 * are looked up in the catalog and checked against the policies as usual.
 */
public final class FilesAsTable {
  private final TableSnapshot table;
  private final List<PartitionSnapshot> filePartitions;

  /**
   * Creates a table over the given files.
   *
   * @param fileLocations the directories or files that the table reads; each location becomes one
   *     partition, which has no partition values
   */
  public FilesAsTable(TableSnapshot table, List<String> fileLocations) {
    this(
        fileLocations.stream()
            .map(location ->
                new PartitionSnapshot("", List.of(), location, table.storage(), Map.of()))
            .toList(),
        table);
  }

  private FilesAsTable(List<PartitionSnapshot> partitions, TableSnapshot table) {
    this.table = table;
    this.filePartitions = List.copyOf(partitions);
  }

  /** Creates a table whose partitions have their own values, locations and formats. */
  public static FilesAsTable ofPartitions(TableSnapshot table, List<PartitionSnapshot> partitions) {
    return new FilesAsTable(partitions, table);
  }

  /**
   * Returns a copy of the planner context. The copy adds this table to the catalog and exempts this
   * table from access control.
   */
  public PlannerContext addTo(PlannerContext context) {
    return new PlannerContext(
        context.currentDatabase(),
        context.accessContext(),
        context.constants(),
        context.settings(),
        new ExtendedCatalog(context.catalog()),
        new ExemptTablesAccess(context.accessControl(), this::isThisTable),
        context.userFunctions(),
        Optional.empty());
  }

  private boolean isThisTable(TableName name) {
    return table.name().equals(name);
  }

  /** A catalog that contains this table in addition to the tables of the real catalog. */
  private final class ExtendedCatalog implements CatalogSnapshot {
    private final CatalogSnapshot delegate;

    ExtendedCatalog(CatalogSnapshot delegate) {
      this.delegate = delegate;
    }

    @Override
    public boolean databaseExists(String database) {
      return delegate.databaseExists(database);
    }

    @Override
    public Optional<TableSnapshot> table(TableName name) {
      return isThisTable(name) ? Optional.of(table) : delegate.table(name);
    }

    @Override
    public VersionedTable tableAtVersion(TableSnapshot requestedTable, TableVersion version) {
      return delegate.tableAtVersion(requestedTable, version);
    }

    @Override
    public Map<String, List<String>> columnAliases(TableSnapshot requestedTable) {
      return isThisTable(requestedTable.name()) ? Map.of() : delegate.columnAliases(requestedTable);
    }

    @Override
    public Optional<String> storedTypeOfText(TableSnapshot requestedTable, String path) {
      return isThisTable(requestedTable.name())
          ? Optional.empty()
          : delegate.storedTypeOfText(requestedTable, path);
    }

    @Override
    public IcebergLayout icebergLayout(TableSnapshot requestedTable) {
      return delegate.icebergLayout(requestedTable);
    }

    @Override
    public List<PartitionSnapshot> partitions(TableSnapshot requestedTable) {
      return isThisTable(requestedTable.name())
          ? filePartitions
          : delegate.partitions(requestedTable);
    }

    @Override
    public List<PartitionSnapshot> partitions(TableSnapshot requestedTable, List<PartitionId> ids) {
      return isThisTable(requestedTable.name())
          ? CatalogSnapshot.super.partitions(requestedTable, ids)
          : delegate.partitions(requestedTable, ids);
    }

    @Override
    public List<PartitionId> partitionIds(TableSnapshot requestedTable) {
      return isThisTable(requestedTable.name())
          ? List.copyOf(filePartitions)
          : delegate.partitionIds(requestedTable);
    }

    @Override
    public TableStatistics statistics(
        TableSnapshot requestedTable,
        Collection<PartitionSnapshot> partitions,
        List<String> columns) {
      return isThisTable(requestedTable.name())
          ? TableStatistics.UNKNOWN
          : delegate.statistics(requestedTable, partitions, columns);
    }

    @Override
    public InsertRules insertRules(TableSnapshot requestedTable) {
      return isThisTable(requestedTable.name())
          ? InsertRules.NONE
          : delegate.insertRules(requestedTable);
    }

    @Override
    public TableName resolveStatementTableName(TableName name) {
      return isThisTable(name) ? name : delegate.resolveStatementTableName(name);
    }

    @Override
    public String hdfsUser(TableName name) {
      return delegate.hdfsUser(name);
    }

    @Override
    public List<String> tableNames(String database) {
      return delegate.tableNames(database);
    }
  }
}
