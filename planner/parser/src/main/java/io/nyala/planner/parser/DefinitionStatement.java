package io.nyala.planner.parser;

import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.function.ResourceLocation;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** DDL statements, which change the catalog, and the statements ANALYZE and REFRESH. */
public sealed interface DefinitionStatement extends Statement {

  record CreateDatabase(
      Identifier name,
      boolean ifNotExists,
      Optional<String> comment,
      Optional<String> location,
      Optional<String> managedLocation,
      Map<String, String> properties)
      implements DefinitionStatement {
    public CreateDatabase {
      properties = Map.copyOf(properties);
    }
  }

  record DropDatabase(Identifier name, boolean ifExists, boolean cascade)
      implements DefinitionStatement {}

  /** A column of CREATE TABLE. */
  record ColumnDefinition(Identifier name, DataType type, Optional<String> comment) {}

  /** {@code CLUSTERED BY (columns) [SORTED BY (sortColumns)] INTO count BUCKETS}. */
  record BucketDefinition(List<Identifier> columns, List<SortColumn> sortColumns, int count) {
    public BucketDefinition {
      columns = List.copyOf(columns);
      sortColumns = List.copyOf(sortColumns);
    }
  }

  /** A column of SORTED BY. */
  record SortColumn(Identifier column, boolean descending) {}

  /**
   * The storage format of a table as the statement declares it. If all components are empty, Hive's
   * default applies.
   *
   * @param fileFormat the upper-case format name from STORED AS, such as {@code ORC} or {@code
   *     TEXTFILE}
   * @param inputFormat the class name in STORED AS INPUTFORMAT
   * @param outputFormat the class name in OUTPUTFORMAT
   * @param serde the class name in ROW FORMAT SERDE
   * @param serdeProperties the properties of WITH SERDEPROPERTIES, or the delimiters of ROW FORMAT
   *     DELIMITED. The delimiters are stored with Hive's property names ({@code field.delim},
   *     {@code serialization.format}, {@code escape.delim}, {@code line.delim}, {@code
   *     serialization.null.format}, …)
   */
  record StorageClause(
      Optional<String> fileFormat,
      Optional<String> inputFormat,
      Optional<String> outputFormat,
      Optional<String> serde,
      Map<String, String> serdeProperties) {
    public StorageClause {
      serdeProperties = Map.copyOf(serdeProperties);
    }
  }

  /**
   * The keyword in CREATE MANAGED TABLE or CREATE TRANSACTIONAL TABLE. Both keywords request a
   * transactional table.
   */
  enum TransactionalKeyword {
    NONE,
    MANAGED,
    TRANSACTIONAL
  }

  /**
   * STORED BY ICEBERG.
   *
   * @param partitioning the entries of PARTITIONED BY SPEC
   */
  record IcebergClause(List<PartitionTransform> partitioning) {
    public IcebergClause {
      partitioning = List.copyOf(partitioning);
    }
  }

  /**
   * CREATE [TEMPORARY] [EXTERNAL] TABLE. {@link CreateTableAsSelect} also uses this record to
   * describe its new table.
   *
   * @param temporary whether the table exists only until the session ends
   * @param columns the columns other than partition columns; empty in CREATE TABLE AS
   * @param partitionColumns the partition columns with their types; empty in CREATE TABLE AS
   * @param skew the SKEWED BY clause, which is only stored as metadata
   * @param remoteKind the external system that holds the data, for STORED BY KAFKA and STORED BY
   *     JDBC; otherwise empty
   */
  record CreateTable(
      QualifiedName name,
      boolean temporary,
      boolean external,
      boolean ifNotExists,
      List<ColumnDefinition> columns,
      List<ColumnDefinition> partitionColumns,
      Optional<BucketDefinition> buckets,
      Optional<AlterStatement.SetSkew> skew,
      StorageClause storage,
      Optional<String> comment,
      Optional<String> location,
      Map<String, String> properties,
      List<TableConstraint> constraints,
      TransactionalKeyword transactionalKeyword,
      Optional<IcebergClause> iceberg,
      Optional<RemoteTableKind> remoteKind)
      implements DefinitionStatement {
    public CreateTable {
      constraints = List.copyOf(constraints);
      columns = List.copyOf(columns);
      partitionColumns = List.copyOf(partitionColumns);
      properties = Map.copyOf(properties);
    }

    /** Returns a copy with other columns and another storage clause. */
    public CreateTable with(List<ColumnDefinition> newColumns, StorageClause newStorage) {
      return new CreateTable(
          name,
          temporary,
          external,
          ifNotExists,
          newColumns,
          partitionColumns,
          buckets,
          skew,
          newStorage,
          comment,
          location,
          properties,
          constraints,
          transactionalKeyword,
          iceberg,
          remoteKind);
    }
  }

  /** The kinds of constraints that a table can declare. */
  enum ConstraintKind {
    PRIMARY_KEY,
    UNIQUE,
    FOREIGN_KEY,
    NOT_NULL,
    DEFAULT,
    CHECK
  }

  /**
   * A constraint of a table. All constraints are NOVALIDATE, which means that existing rows are not
   * checked.
   *
   * @param name the name; if empty, the metastore chooses one
   * @param columns the columns; empty for a CHECK on the whole table
   * @param parentTable the table to which a foreign key refers
   * @param parentColumns the referenced columns in the order of {@code columns}; empty unless the
   *     constraint is a foreign key
   * @param expression the HiveQL text of DEFAULT and CHECK, with names in back quotes
   * @param enabled whether INSERT enforces the constraint; always false for PRIMARY KEY, UNIQUE and
   *     FOREIGN KEY
   * @param rely whether optimizers may assume that all rows satisfy the constraint (RELY)
   */
  record TableConstraint(
      ConstraintKind kind,
      Optional<String> name,
      List<Identifier> columns,
      Optional<QualifiedName> parentTable,
      List<Identifier> parentColumns,
      Optional<String> expression,
      boolean enabled,
      boolean rely) {
    public TableConstraint {
      columns = List.copyOf(columns);
      parentColumns = List.copyOf(parentColumns);
    }
  }

  /**
   * CREATE [TEMPORARY] [EXTERNAL] TABLE … LIKE a table or view.
   *
   * @param fileFormat the upper-case format name from STORED AS; empty to use the format of {@code
   *     source}
   */
  record CreateTableLike(
      QualifiedName name,
      boolean temporary,
      boolean external,
      boolean ifNotExists,
      QualifiedName source,
      Optional<String> fileFormat,
      Optional<String> location,
      Map<String, String> properties,
      TransactionalKeyword transactionalKeyword,
      boolean isStoredByIceberg)
      implements DefinitionStatement {
    public CreateTableLike {
      properties = Map.copyOf(properties);
    }
  }

  /**
   * TRUNCATE TABLE.
   *
   * @param partition selects the partitions to truncate; an empty list selects all
   * @param force whether the statement has FORCE. FORCE is required to truncate an external table,
   *     unless the table property {@code external.table.purge} is true. That property declares that
   *     the table's files may be deleted. If the property is not set, even DROP TABLE keeps the
   *     files.
   */
  record TruncateTable(QualifiedName table, List<PartitionKey> partition, boolean force)
      implements DefinitionStatement {
    public TruncateTable {
      partition = List.copyOf(partition);
    }
  }

  /**
   * MSCK [REPAIR] TABLE: compares the partitions in the metastore with the directories in the file
   * system.
   *
   * @param repair whether to change the metastore; if false, differences are only reported
   * @param addsPartitions whether directories without a partition are added as partitions
   * @param dropsPartitions whether partitions without a directory are dropped
   */
  record RepairTable(
      QualifiedName table, boolean repair, boolean addsPartitions, boolean dropsPartitions)
      implements DefinitionStatement {}

  /**
   * CREATE TABLE AS. The table's columns are those of the query.
   *
   * @param partitionColumns the names in PARTITIONED BY (a, b): output columns of the query that
   *     become partition columns
   */
  record CreateTableAsSelect(CreateTable table, List<Identifier> partitionColumns, Query source)
      implements DefinitionStatement {
    public CreateTableAsSelect {
      partitionColumns = List.copyOf(partitionColumns);
    }
  }

  record DropTable(QualifiedName name, boolean ifExists, boolean purge)
      implements DefinitionStatement {}

  /** A column in the column list of CREATE VIEW. */
  record ViewColumn(Identifier name, Optional<String> comment) {}

  /**
   * CREATE VIEW and CREATE OR REPLACE VIEW. The {@link Location}s inside the query are offsets in
   * the whole statement, not in {@code queryText}.
   *
   * @param columns the names of the view's columns; empty to use the column names of the query
   * @param queryText the query as written
   * @param queryStart the offset of {@code queryText} in the statement
   */
  record CreateView(
      QualifiedName name,
      boolean orReplace,
      boolean ifNotExists,
      List<ViewColumn> columns,
      Optional<String> comment,
      Map<String, String> properties,
      Query query,
      String queryText,
      int queryStart,
      List<Identifier> partitionColumns)
      implements DefinitionStatement {

    public CreateView {
      partitionColumns = List.copyOf(partitionColumns);
      columns = List.copyOf(columns);
      properties = Map.copyOf(properties);
    }
  }

  record DropView(QualifiedName name, boolean ifExists) implements DefinitionStatement {}

  /** One PARTITION (…) [LOCATION '…'] of ADD PARTITION. */
  record PartitionDefinition(List<PartitionKey> keys, Optional<String> location) {
    public PartitionDefinition {
      keys = List.copyOf(keys);
    }
  }

  record AddPartitions(
      QualifiedName table,
      boolean ifNotExists,
      List<PartitionDefinition> partitions,
      boolean isAlterView)
      implements DefinitionStatement {
    public AddPartitions {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * One condition of DROP PARTITION.
   *
   * @param operator one of {@code = <> < <= > >=}
   * @param value a constant expression, or the condition of a {@link PartitionKey#ofCondition}
   */
  record PartitionComparison(Identifier column, String operator, SqlExpression value) {
    public PartitionKey toKey() {
      return new PartitionKey(column, Optional.of(value));
    }
  }

  /**
   * ALTER TABLE … DROP PARTITION. {@code partitions} has one list of conditions per PARTITION
   * clause. A partition is dropped if it fulfils all conditions of at least one clause.
   */
  record DropPartitions(
      QualifiedName table,
      boolean ifExists,
      boolean purge,
      List<List<PartitionComparison>> partitions,
      boolean isAlterView)
      implements DefinitionStatement {
    public DropPartitions {
      partitions = partitions.stream().map(List::copyOf).toList();
    }
  }

  /**
   * ANALYZE TABLE … COMPUTE STATISTICS [FOR COLUMNS].
   *
   * @param partition the PARTITION clause; empty for the whole table. A column without a value, as
   *     in {@code PARTITION (day)}, matches every value.
   * @param forColumns whether to compute column statistics
   * @param columns the columns to analyse; if {@code forColumns} is true, an empty list means all
   *     columns
   * @param noScan whether to determine only the sizes of files, without reading rows
   */
  record AnalyzeTable(
      QualifiedName table,
      List<PartitionKey> partition,
      boolean forColumns,
      List<Identifier> columns,
      boolean noScan)
      implements DefinitionStatement {
    public AnalyzeTable {
      partition = List.copyOf(partition);
      columns = List.copyOf(columns);
    }
  }

  /**
   * CREATE [TEMPORARY] FUNCTION.
   *
   * @param name the name in lower case, qualified with a database if the statement names one:
   *     {@code db.f} or {@code f}
   * @param resources the jars, files and archives after USING, as written
   */
  record CreateFunction(
      String name, boolean temporary, String className, List<ResourceLocation> resources)
      implements DefinitionStatement {
    public CreateFunction {
      resources = List.copyOf(resources);
    }
  }

  /** DROP [TEMPORARY] FUNCTION. */
  record DropFunction(String name, boolean temporary, boolean ifExists)
      implements DefinitionStatement {}

  /** CREATE TEMPORARY MACRO. */
  record CreateMacro(Macro macro, String text) implements DefinitionStatement {}

  /** DROP TEMPORARY MACRO. */
  record DropMacro(String name, boolean ifExists) implements DefinitionStatement {}

  /**
   * RELOAD FUNCTIONS. The statement has no effect, because a function is looked up again each time
   * it is used.
   */
  record ReloadFunctions() implements DefinitionStatement {}

  /**
   * REFRESH [TABLE] name: drops cached information about the table. The statement is needed after
   * files were added to the table's directory without a change in the metastore.
   */
  record RefreshTable(QualifiedName table) implements DefinitionStatement {}
}
