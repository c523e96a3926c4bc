package io.nyala.planner.parser;

import java.util.List;
import java.util.Optional;

/**
 * A parsed statement. Queries and INSERTs are analysed and planned. {@link DefinitionStatement}s
 * and {@link InspectionStatement}s are executed directly by handlers in the server. {@link
 * MaterializedViewStatement}s are executed by handlers too, but the query inside such a statement
 * is planned. {@link SessionStatement}s change or show the session.
 */
public sealed interface Statement
    permits Statement.QueryStatement,
        Statement.Write,
        Statement.MultiInsert,
        Statement.LoadData,
        Statement.Explain,
        Statement.ExplainAst,
        AccessStatement,
        AlterStatement,
        ConnectorStatement,
        DefinitionStatement,
        ImpalaStatement,
        InspectionStatement,
        LandingStatement,
        OldHiveStatement,
        MaterializedViewStatement,
        TableExportStatement,
        ScheduleStatement,
        SessionStatement {
  /**
   * Returns the statement itself for a {@link Write}, the INSERTs for a {@link MultiInsert}, and an
   * empty list for any other statement.
   */
  default List<Write> writes() {
    return List.of();
  }

  /** A query whose rows are returned to the client. */
  record QueryStatement(Query query) implements Statement {}

  /** The statements that write rows to a single table or directory. */
  sealed interface Write extends Statement permits Insert, InsertDirectory, RowChange {
    Location location();

    @Override
    default List<Write> writes() {
      return List.of(this);
    }
  }

  /**
   * INSERT INTO or INSERT OVERWRITE of one table.
   *
   * @param branch the branch of an Iceberg table, from a target such as {@code db.t.branch_b}
   * @param ifNotExists whether the INSERT does nothing if the partition exists: {@code INSERT
   *     OVERWRITE … PARTITION (…) IF NOT EXISTS}
   * @param partition the keys of the PARTITION clause, in the order written; dynamic partition keys
   *     have no value
   * @param columns the statement's list of target columns; empty for all columns in the table's
   *     order
   */
  record Insert(
      Location location,
      QualifiedName target,
      Optional<String> branch,
      boolean overwrite,
      boolean ifNotExists,
      List<PartitionKey> partition,
      List<Identifier> columns,
      Query source)
      implements Write {
    public Insert {
      partition = List.copyOf(partition);
      columns = List.copyOf(columns);
    }
  }

  /**
   * INSERT OVERWRITE DIRECTORY: writes files that belong to no table.
   *
   * @param path the path as written; it is normalized before policies are checked
   * @param local whether the directory is on the coordinator's disk
   */
  record InsertDirectory(
      Location location,
      String path,
      boolean local,
      DefinitionStatement.StorageClause storage,
      Query source)
      implements Write {
    public InsertDirectory withPath(String newPath) {
      return new InsertDirectory(location, newPath, local, storage, source);
    }
  }

  /**
   * {@code FROM … INSERT … SELECT … INSERT … SELECT …}: either all INSERTs take effect or none. The
   * parser copies the shared FROM clause into the query of each INSERT.
   *
   * @param inserts at least two INSERTs
   */
  record MultiInsert(List<Write> inserts) implements Statement {
    public MultiInsert {
      inserts = List.copyOf(inserts);
    }

    @Override
    public List<Write> writes() {
      return inserts;
    }
  }

  /**
   * LOAD DATA INPATH: puts files into a table.
   *
   * @param location the position of the path in the statement's text
   * @param path a file, a directory, or a Hadoop glob pattern
   * @param local true for LOAD DATA LOCAL. The client then resolves the path and uploads the files,
   *     and the server ignores the path
   * @param partition the keys of the PARTITION clause, in the order written. If a partitioned table
   *     is loaded without this clause, the files must contain the partition columns after the other
   *     columns
   * @param format the INPUTFORMAT and SERDE of the files; empty for the format of the table
   */
  record LoadData(
      Location location,
      String path,
      boolean local,
      QualifiedName table,
      boolean overwrite,
      List<PartitionKey> partition,
      Optional<DefinitionStatement.StorageClause> format)
      implements Statement {
    public LoadData {
      partition = List.copyOf(partition);
    }
  }

  /**
   * EXPLAIN of a query or of a statement that writes rows. EXPLAIN requires the same privileges as
   * the explained statement.
   */
  record Explain(ExplainKind kind, Statement statement) implements Statement {}

  /** EXPLAIN AST: shows the syntax tree that Hive's parser builds for a statement. */
  record ExplainAst(List<String> lines) implements Statement {
    public ExplainAst {
      lines = List.copyOf(lines);
    }
  }

  /** The kind of output that EXPLAIN shows. */
  enum ExplainKind {
    /**
     * {@code EXPLAIN} without an option and {@code EXPLAIN EXTENDED}: the logical tree, the
     * operators and the fragments.
     */
    ALL,
    /** The logical tree and the fragments as JSON. */
    FORMATTED,
    /** The fragments with the run-time metrics: {@code EXPLAIN ANALYZE}. */
    ANALYZE,
    /** The fragments with the run-time metrics, as JSON: {@code EXPLAIN ANALYZE FORMATTED}. */
    ANALYZE_FORMATTED,
    /** The privileges that the statement requires: {@code EXPLAIN AUTHORIZATION}. */
    AUTHORIZATION,
    /** The optimised relational tree: {@code EXPLAIN LOGICAL} and {@code EXPLAIN CBO}. */
    LOGICAL,
    /** The physical operators, with the results of partition pruning: {@code EXPLAIN PHYSICAL}. */
    PHYSICAL,
    /** The fragments and exchanges: {@code EXPLAIN FRAGMENTS}. */
    FRAGMENTS,
    /** The objects that the statement reads and writes: {@code EXPLAIN DEPENDENCY}. */
    DEPENDENCY,
    /** The locks that the statement would take: {@code EXPLAIN LOCKS}. */
    LOCKS,
    /**
     * The heading that Hive prints to say whether vectorization is enabled, followed by the
     * physical operators: {@code EXPLAIN VECTORIZATION}.
     */
    VECTORIZATION
  }

  /**
   * A key of a partition specification: {@code p='x'}, or {@code p} without a value. A key has no
   * value in a dynamic partition insert, or if the specification matches all values of the key.
   *
   * @param value a constant expression
   */
  record PartitionKey(Identifier column, Optional<SqlExpression> value) {
    /** Returns a key that selects partitions by a condition, such as {@code day IN (1, 2)}. */
    public static PartitionKey ofCondition(SqlExpression condition) {
      return new PartitionKey(new Identifier(condition.location(), ""), Optional.of(condition));
    }

    /** Returns whether the key names no column, and its value is a condition. */
    public boolean isCondition() {
      return column.name().isEmpty();
    }
  }
}
