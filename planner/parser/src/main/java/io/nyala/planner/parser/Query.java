package io.nyala.planner.parser;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A query: {@code [WITH …] body [ORDER BY … | DISTRIBUTE BY … SORT BY …] [LIMIT …]}.
 *
 * @param orderBy the sort keys; empty for no order
 * @param distributeAndSort the DISTRIBUTE BY and SORT BY clauses; always empty if the query has
 *     ORDER BY
 */
public record Query(
    Location location,
    List<CommonTable> with,
    Body body,
    List<SortItem> orderBy,
    Optional<DistributeAndSortClause> distributeAndSort,
    Optional<Limit> limit) {
  public Query {
    with = List.copyOf(with);
    orderBy = List.copyOf(orderBy);
  }

  /**
   * Returns the query without DISTRIBUTE BY and SORT BY. If the query has a LIMIT, the clauses are
   * kept, because they then determine which rows are returned.
   */
  public Query withoutDistributeAndSort() {
    return new Query(
        location,
        with,
        body,
        orderBy,
        limit.isPresent() ? distributeAndSort : Optional.empty(),
        limit);
  }

  /**
   * The clauses DISTRIBUTE BY and SORT BY. CLUSTER BY is shorthand for both clauses with the same
   * keys.
   *
   * @param distributeBy rows with equal values in all these keys go to the same task; empty if the
   *     rows can go to any task
   * @param sortBy the order of the rows within each task
   */
  public record DistributeAndSortClause(List<SqlExpression> distributeBy, List<SortItem> sortBy) {
    public DistributeAndSortClause {
      distributeBy = List.copyOf(distributeBy);
      sortBy = List.copyOf(sortBy);
    }
  }

  /**
   * {@code name [(columns)] AS (query)} in a WITH clause. This is a common table expression (CTE).
   * The query of a CTE can refer to the other CTEs of the same clause.
   *
   * @param columns the names of the columns; empty to use the column names of the query
   */
  public record CommonTable(Identifier name, List<Identifier> columns, Query query) {
    public CommonTable {
      columns = List.copyOf(columns);
    }
  }

  /** {@code [LIMIT count] [OFFSET offset]}, with constant expressions. */
  public record Limit(Optional<SqlExpression> count, Optional<SqlExpression> offset) {}

  /**
   * A sort key. Without NULLS FIRST or NULLS LAST, {@code nullsFirst} has Hive's default: NULLs
   * come last in ascending order and first in descending order.
   */
  public record SortItem(SqlExpression expression, boolean descending, boolean nullsFirst) {}

  /** The part of a query that produces the rows. */
  public sealed interface Body permits Select, SetOperation, Values {}

  /**
   * A SELECT block.
   *
   * @param groupBy the keys; empty without GROUP BY
   * @param groupingSets the grouping sets, each as a list of positions in {@code groupBy}; empty
   *     for a plain GROUP BY
   * @param keysInGroupingSets the expressions inside the GROUPING SETS clause, as written. Each
   *     expression must also be a key of GROUP BY.
   * @param qualify the condition of QUALIFY, which can use window functions
   * @param windows the windows of the WINDOW clause, by name
   */
  public record Select(
      Location location,
      boolean distinct,
      List<SelectItem> items,
      Optional<Relation> from,
      Optional<SqlExpression> where,
      List<SqlExpression> groupBy,
      List<List<Integer>> groupingSets,
      List<SqlExpression> keysInGroupingSets,
      Optional<SqlExpression> having,
      Optional<SqlExpression> qualify,
      Map<String, SqlExpression.Window> windows,
      List<Hint> hints)
      implements Body {
    public Select {
      items = List.copyOf(items);
      groupBy = List.copyOf(groupBy);
      groupingSets = groupingSets.stream().map(List::copyOf).toList();
      keysInGroupingSets = List.copyOf(keysInGroupingSets);
      windows = Map.copyOf(windows);
      hints = List.copyOf(hints);
    }
  }

  /** The set operations. */
  public enum SetOperator {
    UNION,
    INTERSECT,
    EXCEPT
  }

  /**
   * UNION, INTERSECT or EXCEPT of several inputs, applied from left to right. A chain of the same
   * operation, such as {@code a UNION b UNION c}, is a single node. A parenthesized query with its
   * own ORDER BY or LIMIT is represented as a UNION with a single input.
   *
   * @param all whether duplicates are kept
   */
  public record SetOperation(SetOperator kind, boolean all, List<Query> inputs) implements Body {
    public SetOperation {
      inputs = List.copyOf(inputs);
    }
  }

  /**
   * VALUES: rows of constant expressions, all with the same number of columns.
   *
   * @param columnNames the names of the first columns; others are named {@code col1}, {@code col2},
   *     and so on
   */
  public record Values(Location location, List<List<SqlExpression>> rows, List<String> columnNames)
      implements Body {
    public Values {
      rows = rows.stream().map(List::copyOf).toList();
      columnNames = List.copyOf(columnNames);
    }
  }

  /** An item of the SELECT list. */
  public sealed interface SelectItem {
    /**
     * An expression in the SELECT list. Without an alias, a column keeps its name, and any other
     * expression is named {@code _c<position>}.
     *
     * @param label Impala's name for an expression of the outermost SELECT, in place of that name
     */
    record Expression(SqlExpression expression, Optional<Identifier> alias, Optional<String> label)
        implements SelectItem {
      public Expression(SqlExpression expression, Optional<Identifier> alias) {
        this(expression, alias, Optional.empty());
      }
    }

    /**
     * A table function with an alias for each of its columns: {@code explode(m) AS (k, v)}.
     *
     * @param aliases at least two aliases
     */
    record TableFunctionWithAliases(SqlExpression expression, List<Identifier> aliases)
        implements SelectItem {
      public TableFunctionWithAliases {
        aliases = List.copyOf(aliases);
      }
    }

    /**
     * {@code *} or {@code alias.*}.
     *
     * @param qualifier the table name or alias before {@code .*}; empty for a plain {@code *}
     */
    record AllColumns(Location location, Optional<QualifiedName> qualifier) implements SelectItem {}
  }

  /**
   * Selects an earlier version or a metadata table of an Iceberg table, instead of its current
   * rows.
   */
  public record VersionSelector(Kind kind, SqlExpression value) {
    /**
     * The syntax that selects the version. The syntax determines the meaning of the selector's
     * {@code value}.
     */
    public enum Kind {
      /** {@code FOR SYSTEM_TIME AS OF value}. */
      TIME,
      /**
       * {@code FOR SYSTEM_VERSION AS OF value}: the value is a literal with a snapshot id, or with
       * the name of a branch or tag.
       */
      VERSION,
      /**
       * A metadata table, as in {@code db.t.files}. The value is the metadata table's name as a
       * string literal.
       */
      METADATA
    }

    /** Returns the selector of a branch or tag. */
    public static VersionSelector ofBranchOrTag(Location location, String name) {
      return new VersionSelector(Kind.VERSION, new SqlExpression.StringLiteral(location, name));
    }
  }

  /** A relation in FROM. */
  public sealed interface Relation {
    Location location();

    /**
     * A reference to a table, view or common table expression. The reference can select a sample of
     * the rows or an earlier version of the table.
     */
    record TableReference(
        QualifiedName name,
        Optional<Sample> sample,
        Optional<VersionSelector> version,
        Optional<Identifier> alias)
        implements Relation {

      @Override
      public Location location() {
        return name.location();
      }
    }

    /** A derived table: a subquery in FROM. */
    record DerivedTable(Location location, Query query, Identifier alias) implements Relation {}

    /**
     * {@code input LATERAL VIEW [OUTER] function alias AS columns}.
     *
     * @param outer whether to keep an input row if the function returns no rows for it. The
     *     function's columns are then NULL
     * @param columns the names of the columns; empty to use the function's default column names
     */
    record LateralView(
        Location location,
        Relation input,
        SqlExpression function,
        boolean outer,
        Identifier alias,
        List<Identifier> columns)
        implements Relation {
      public LateralView {
        columns = List.copyOf(columns);
      }
    }

    /** A table after PIVOT or UNPIVOT. */
    sealed interface Reshaped extends Relation {
      TableReference table();

      Identifier alias();
    }

    /** {@code table PIVOT (aggregates FOR column IN (values)) alias}. */
    record Pivot(
        Location location,
        TableReference table,
        List<SelectItem.Expression> aggregates,
        Identifier column,
        List<SelectItem.Expression> values,
        Identifier alias)
        implements Reshaped {
      public Pivot {
        aggregates = List.copyOf(aggregates);
        values = List.copyOf(values);
      }
    }

    /** {@code table UNPIVOT (valueColumn FOR labelColumn IN (columns)) alias}. */
    record Unpivot(
        Location location,
        TableReference table,
        Identifier valueColumn,
        Identifier labelColumn,
        List<Column> columns,
        Identifier alias)
        implements Reshaped {
      public Unpivot {
        columns = List.copyOf(columns);
      }

      /** A column that becomes a row, and the value of the label column in that row. */
      public record Column(Identifier name, SqlExpression label) {}
    }

    record Join(
        Location location, JoinType type, Relation left, Relation right, JoinCondition condition)
        implements Relation {}
  }

  /** The TABLESAMPLE clause. */
  public sealed interface Sample {
    Location location();

    /**
     * {@code BUCKET number OUT OF count [ON …]}.
     *
     * @param number the bucket to select, counted from 1
     * @param hashExpressions the expressions to hash; empty to use the table's bucketing columns
     */
    record Bucket(Location location, long number, long count, List<SqlExpression> hashExpressions)
        implements Sample {
      public Bucket {
        hashExpressions = List.copyOf(hashExpressions);
      }
    }

    /**
     * {@code p PERCENT}.
     *
     * @param percent the share of the rows to select, from 0 to 100
     * @param seed the number after REPEATABLE, with which each run selects the same rows
     */
    record Percentage(Location location, double percent, OptionalLong seed) implements Sample {}

    /** A sample whose size is given in bytes, such as {@code 10M}. The unit is B, K, M or G. */
    record ByteSize(Location location, double bytes) implements Sample {}

    /** {@code n ROWS}. */
    record Rows(Location location, long count) implements Sample {}
  }

  /** The types of joins. A comma in FROM is an INNER join without a condition. */
  public enum JoinType {
    INNER,
    CROSS,
    LEFT,
    RIGHT,
    FULL,
    LEFT_SEMI,
    LEFT_ANTI,
    RIGHT_SEMI,
    RIGHT_ANTI
  }

  /** The condition of a join. */
  public sealed interface JoinCondition {
    /** No condition: the join returns every pair of rows. */
    record None() implements JoinCondition {}

    record On(SqlExpression condition) implements JoinCondition {}

    record Using(List<Identifier> columns) implements JoinCondition {
      public Using {
        columns = List.copyOf(columns);
      }
    }
  }
}
