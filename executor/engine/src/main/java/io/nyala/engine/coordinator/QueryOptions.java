package io.nyala.engine.coordinator;

import io.nyala.engine.guard.BuildWatch;
import java.util.List;
import java.util.Set;

/**
 * Options of a single query.
 *
 * @param memoryLimitPerExecutor bytes that the query may reserve on each executor; 0 to use the
 *     limit that is configured on the executors
 * @param batchRows rows per batch; 0 to use the value that is configured on the executors
 * @param mayCompileExpressions whether executors are allowed to compile expressions. If true, each
 *     executor's configuration decides whether it compiles them. If false, all expressions are
 *     interpreted.
 * @param forcedSpill whether operators spill to disk even if they have enough memory; used in tests
 * @param maxExecutors maximum number of executors that run the query; 0 to use all executors
 * @param firstAttempt the number of the first attempt. Executors tell runs with the same query id
 *     apart by their attempt numbers
 * @param hiddenNodeIds the nodes of policies, and the scans whose sizes the user must not learn
 * @param builds sets the limits of the joins' build sides, and learns if a side exceeds its limit
 */
public record QueryOptions(
    long memoryLimitPerExecutor,
    int batchRows,
    boolean mayCompileExpressions,
    boolean forcedSpill,
    int maxExecutors,
    int firstAttempt,
    Set<Integer> hiddenNodeIds,
    BuildWatch builds) {
  public static final QueryOptions DEFAULT =
      new QueryOptions(0, 0, true, false, 0, 0, Set.of(), new BuildWatch(List.of()));
}
