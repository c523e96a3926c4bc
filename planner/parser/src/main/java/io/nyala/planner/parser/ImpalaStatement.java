package io.nyala.planner.parser;

import io.nyala.planner.parser.DefinitionStatement.ColumnDefinition;
import io.nyala.planner.parser.DefinitionStatement.CreateFunction;
import io.nyala.planner.parser.DefinitionStatement.CreateTable;
import io.nyala.planner.parser.DefinitionStatement.TruncateTable;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.spi.session.SqlDialect;
import java.util.List;
import java.util.Optional;

/**
 * The statements of Impala that no statement of Hive can express. The other statements of Impala
 * are parsed to the records of their counterparts in Hive.
 */
public sealed interface ImpalaStatement extends Statement {
  /**
   * COMPUTE [INCREMENTAL] STATS.
   *
   * @param columns the list of columns, which may have no entry; empty for all columns
   * @param isSampled whether the statement has TABLESAMPLE
   */
  record ComputeStats(
      QualifiedName table,
      boolean isIncremental,
      List<PartitionKey> partition,
      Optional<List<Identifier>> columns,
      boolean isSampled)
      implements ImpalaStatement {}

  /** DROP STATS, or DROP INCREMENTAL STATS if {@code partition} has keys. */
  record DropStats(QualifiedName table, List<PartitionKey> partition) implements ImpalaStatement {}

  /** INVALIDATE METADATA without a table. */
  record InvalidateMetadata() implements ImpalaStatement {}

  /** REFRESH with one or more PARTITION clauses. */
  record RefreshPartitions(QualifiedName table, List<List<PartitionKey>> partitions)
      implements ImpalaStatement {}

  record RefreshAuthorization() implements ImpalaStatement {}

  record ShowTableStats(QualifiedName table) implements ImpalaStatement {}

  record ShowColumnStats(QualifiedName table) implements ImpalaStatement {}

  record ShowFiles(QualifiedName table, List<PartitionKey> partition) implements ImpalaStatement {}

  /** The word before FUNCTIONS in SHOW FUNCTIONS. SCALAR stands for none. */
  enum FunctionCategory {
    SCALAR,
    AGGREGATE,
    ANALYTIC
  }

  /** SHOW [AGGREGATE | ANALYTIC] FUNCTIONS [IN database], which lists one database. */
  record ShowFunctionsIn(
      FunctionCategory category, Optional<Identifier> database, Optional<String> pattern)
      implements ImpalaStatement {}

  /** ADD IF NOT EXISTS COLUMNS. */
  record AddMissingColumns(QualifiedName table, List<ColumnDefinition> columns)
      implements ImpalaStatement {}

  record DropColumn(QualifiedName table, Identifier column) implements ImpalaStatement {}

  /** COMMENT ON COLUMN and ALTER COLUMN … SET COMMENT. An empty text removes the comment. */
  record SetColumnComment(QualifiedName table, Identifier column, String comment)
      implements ImpalaStatement {}

  /** ALTER TABLE … SET CACHED IN and SET UNCACHED. */
  record SetCaching(QualifiedName table, List<PartitionKey> partition) implements ImpalaStatement {
    public static final String WARNING =
        "CACHED IN and UNCACHED have no effect: Nyala does not change the cache pools of HDFS. Its executors cache the files that queries read";
  }

  /**
   * CREATE TABLE … LIKE PARQUET 'path'. The table has no columns yet.
   *
   * @param syntax HIVE for LIKE FILE PARQUET, which takes bytes without a logical type as BINARY
   *     instead of STRING
   */
  record CreateTableLikeFile(CreateTable table, String path, SqlDialect syntax)
      implements ImpalaStatement {}

  /** CREATE FUNCTION IF NOT EXISTS. */
  record CreateMissingFunction(CreateFunction create) implements ImpalaStatement {}

  record TruncateIfExists(TruncateTable truncate) implements ImpalaStatement {}

  /**
   * A statement whose PARTITION clause has values that must be computed first, such as {@code day <
   * to_date(now())}. See {@link PartitionConstants}.
   */
  record WithComputedPartitions(Statement statement) implements ImpalaStatement {}

  /** UNSET ALL, which resets the query options. */
  record UnsetQueryOptions() implements ImpalaStatement {}

  /** A statement with a clause that has no effect in Nyala, or another effect than in Impala. */
  record WithWarning(Statement statement, String warning) implements ImpalaStatement {}
}
