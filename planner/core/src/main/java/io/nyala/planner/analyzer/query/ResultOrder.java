package io.nyala.planner.analyzer.query;

import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.Query.SortItem;
import io.nyala.planner.parser.SqlExpression;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The clauses that order, distribute and limit the rows of a query. A query has either ORDER BY, or
 * Hive's DISTRIBUTE BY and SORT BY. Both forms can have a LIMIT.
 *
 * <p>SORT BY normally sorts the rows of each task separately. With a LIMIT, however, SORT BY has
 * the same result as ORDER BY, because the first rows of all tasks are collected and sorted again
 * by the same keys before the LIMIT is applied.
 *
 * @param sortBy keys of ORDER BY or SORT BY
 * @param distributeBy keys of DISTRIBUTE BY
 * @param sortsPerTask whether each task sorts its own rows, without a global order
 */
record ResultOrder(
    List<SortItem> sortBy,
    List<SqlExpression> distributeBy,
    boolean sortsPerTask,
    Optional<Query.Limit> limit) {
  ResultOrder {
    sortBy = List.copyOf(sortBy);
    distributeBy = List.copyOf(distributeBy);
  }

  static ResultOrder of(Query query) {
    if (query.distributeAndSort().isEmpty()) {
      return new ResultOrder(query.orderBy(), List.of(), false, query.limit());
    }
    Query.DistributeAndSortClause distributeAndSort = query.distributeAndSort().get();
    return new ResultOrder(
        distributeAndSort.sortBy(),
        distributeAndSort.distributeBy(),
        query.limit().isEmpty(),
        query.limit());
  }

  /** Returns the expressions of the sort keys, followed by the keys of DISTRIBUTE BY. */
  List<SqlExpression> sortAndDistributionKeys() {
    List<SqlExpression> keys = new ArrayList<>();
    sortBy.forEach(item -> keys.add(item.expression()));
    keys.addAll(distributeBy);
    return keys;
  }
}
