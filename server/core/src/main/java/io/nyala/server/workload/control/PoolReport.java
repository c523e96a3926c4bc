package io.nyala.server.workload.control;

import static io.nyala.spi.catalog.SystemDatabase.column;

import io.nyala.semantics.json.JsonWriter;
import io.nyala.server.workload.admission.PoolOccupancy;
import io.nyala.server.workload.admission.PoolQueues;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolDocument;
import io.nyala.server.workload.pool.PoolLimit;
import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.workload.FairSlotQueue.PoolLoad;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Describes the resource pools with their current load, for the REST interface and for {@code
 * sys.pools}. The report leaves out personal pools, which are the default pools of users who are
 * assigned to no named pool. Thread-safe.
 *
 * @param coordinatorLoads returns, for each pool, how many queries of this coordinator run or wait
 *     for a slot
 */
public record PoolReport(
    ActivePools pools, PoolQueues queues, Supplier<Map<String, PoolLoad>> coordinatorLoads) {
  public static final String TABLE_NAME = "pools";

  public static final List<Column> TABLE_COLUMNS =
      List.of(
          column("name", "string", "name of the resource pool"),
          column("weight", "int", "share of the pool, relative to other pools"),
          column("max_cpu_percent", "int", "cap on the pool's share of each executor"),
          column("namenode_calls_per_second", "int", "budget of NameNode calls; 0 for none"),
          column("limits", "map<string,string>", "thresholds, with keys such as runTime.cancel"),
          column("running", "int", "running queries"),
          column("queued", "int", "waiting queries"),
          column("counted_on", "string", "where the queries are counted: cluster or coordinator"),
          column(
              "executor_labels", "string", "labels of the pool's executors, separated by commas"));

  /**
   * @param scope where the queries were counted. It is {@code cluster} for a pool that has its own
   *     cluster-wide queue. For other pools it is {@code coordinator}, which means this coordinator
   *     only
   */
  private record QueryCounts(int running, int queued, String scope) {}

  private QueryCounts countsOf(ResourcePool pool, Map<String, PoolLoad> loads) {
    if (pool.usesSharedQueue()) {
      PoolOccupancy occupancy = queues.occupancyOf(pool.name());
      return new QueryCounts(occupancy.running(), occupancy.waiting(), "cluster");
    }
    PoolLoad load = loads.getOrDefault(pool.name(), new PoolLoad(0, 0));
    return new QueryCounts(load.running(), load.waiting(), "coordinator");
  }

  /**
   * Returns the pools that a user may see. An administrator sees all pools, and other users see the
   * pools that their statements can run in. Only administrators see how much memory is set aside,
   * because a memory estimate reveals the size of data that policies may hide.
   */
  public List<Map<String, Object>> toJson(UserIdentity viewer, boolean isAdministrator) {
    Map<String, PoolLoad> loads = coordinatorLoads.get();
    return pools.namedPools().stream()
        .filter(
            pool -> isAdministrator || pools.isMember(pool.name(), viewer.user(), viewer.groups()))
        .map(
            pool -> {
              QueryCounts counts = countsOf(pool, loads);
              Map<String, Object> json = PoolDocument.poolToJson(pool);
              json.put("running", counts.running());
              json.put("queued", counts.queued());
              json.put("countedOn", counts.scope());
              if (isAdministrator && pool.hasLimit(PoolLimit.MEMORY)) {
                json.put("memoryBytes", queues.occupancyOf(pool.name()).memoryBytes());
              }
              return json;
            })
        .toList();
  }

  /**
   * Returns the rows of {@code sys.pools}, each as a JSON object. Only members and administrators
   * see the pool of a tenant.
   *
   * @param seesSitePools whether the viewer also sees the pools of the site that the viewer cannot
   *     use
   */
  public List<String> tableRows(
      UserIdentity viewer, boolean isAdministrator, boolean seesSitePools) {
    Map<String, PoolLoad> loads = coordinatorLoads.get();
    return pools.namedPools().stream()
        .filter(
            pool ->
                isAdministrator
                    || (seesSitePools && !pools.isTenantPool(pool.name()))
                    || pools.isMember(pool.name(), viewer.user(), viewer.groups()))
        .map(pool -> JsonWriter.write(tableRow(pool, countsOf(pool, loads))))
        .toList();
  }

  private static Map<String, Object> tableRow(ResourcePool pool, QueryCounts counts) {
    Map<String, String> limits = new TreeMap<>();
    pool.limits()
        .forEach(
            (limit, thresholds) ->
                thresholds.forEach(
                    (action, amount) ->
                        limits.put(
                            limit.jsonName() + "." + action.jsonName(),
                            limit.unit().format(amount))));
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", pool.name());
    row.put("weight", pool.share().weight());
    row.put("max_cpu_percent", pool.share().maxCpuPercent());
    row.put("namenode_calls_per_second", pool.share().nameNodeCallsPerSecond());
    row.put("limits", limits);
    row.put("running", counts.running());
    row.put("queued", counts.queued());
    row.put("counted_on", counts.scope());
    row.put("executor_labels", String.join(",", pool.share().executorLabels()));
    return row;
  }
}
