package io.nyala.engine.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.workload.Claimant;
import io.nyala.spi.workload.PoolShare;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The resource pools that are configured in the site file, which is the server's configuration
 * file. An administrator can define further pools on the coordinators, with rules that assign
 * statements to those pools. A statement goes to a pool of the site file only if no such rule
 * matches. Two resources are divided among the pools in proportion to their weights: the slots for
 * running queries, and the time of the executors' worker threads. Immutable.
 *
 * @param weights the weight of each pool, keyed by user or group name. A query belongs to the first
 *     pool that is named after the query's user or one of the user's groups.
 * @param administrators the users for whom a coordinator reserves capacity
 */
public record Pools(Map<String, Integer> weights, Set<String> administrators) {
  /** The default configuration, in which every user has a separate pool of weight 1. */
  public static final Pools ONE_PER_USER = new Pools(Map.of(), Set.of());

  private static final int MAX_WEIGHT = PoolShare.MAX_WEIGHT;

  public static final ConfigKey<Pools> POOLS =
      new ConfigKey<>(
          "nyala.engine.pools",
          "text",
          Optional.of(""),
          "",
          "name=weight, weights from 1 to " + MAX_WEIGHT,
          "Simple resource pools that have only a weight, as in etl=1,analysts=4. Each pool is"
              + " named"
              + " after a user or a group. This key applies only to a statement that matches no"
              + " rule"
              + " of the pool definition (nyala.pools.file or REST). Such a statement belongs to"
              + " the"
              + " first pool that is named after its user or one of the user's groups, and"
              + " otherwise"
              + " to a personal pool of weight 1. If the pool definition has a pool of the same"
              + " name,"
              + " that pool's share and limits apply. Set this key on coordinators and executors.",
          Pools::parse);

  /**
   * The users who are administrators. This key is valid only on coordinators. It is therefore
   * listed among the coordinator's HTTP keys and not in {@link #KEYS}, which executors also use.
   */
  public static final ConfigKey<String> ADMINISTRATORS =
      ConfigKey.string(
          "nyala.http.administrators",
          "admin",
          "Short names of the users who can see the queries, pools and costs of all users and"
              + " change"
              + " the pool definition, comma-separated. An"
              + " overloaded coordinator keeps some connections, sessions, threads and query"
              + " slots for these users.");

  /**
   * All configuration keys of this class. The list is used to detect unknown keys in the site file
   * and to generate the configuration reference.
   */
  public static final List<ConfigKey<?>> KEYS = List.of(POOLS);

  public Pools {
    weights = Collections.unmodifiableMap(new LinkedHashMap<>(weights));
    administrators = Set.copyOf(administrators);
  }

  public static Pools from(SiteConfiguration configuration) {
    return new Pools(
        configuration.get(POOLS).weights(), Set.copyOf(configuration.getList(ADMINISTRATORS)));
  }

  static Pools parse(String text) {
    Map<String, Integer> weights = new LinkedHashMap<>();
    for (String entry : text.split(",", -1)) {
      if (entry.isBlank()) {
        continue;
      }
      int separatorIndex = entry.lastIndexOf('=');
      String name = separatorIndex < 0 ? "" : entry.substring(0, separatorIndex).strip();
      String weight = entry.substring(separatorIndex + 1).strip();
      if (name.isEmpty() || !weight.matches("[1-9][0-9]{0,2}|1000")) {
        throw new IllegalArgumentException(
            "'"
                + entry.strip()
                + "' does not have the form name=weight, with a weight from 1 to "
                + MAX_WEIGHT);
      }
      if (weights.put(name, Integer.valueOf(weight)) != null) {
        throw new IllegalArgumentException("the pool " + name + " is listed twice");
      }
    }
    return new Pools(weights, Set.of());
  }

  /**
   * Returns the pool that the coordinator has selected for a query. If the query carries no pool,
   * selects the pool by the query's user and groups.
   */
  public PoolShare poolOfQuery(QueryConstants query) {
    PoolShare selected = query.pool();
    return selected.equals(PoolShare.NONE) ? poolOfUser(query.user(), query.groups()) : selected;
  }

  /**
   * Returns the query's claimant: the pool and the user on whose behalf the query waits for a query
   * slot.
   */
  public Claimant claimantOf(QueryConstants query) {
    PoolShare pool = poolOfQuery(query);
    return new Claimant(
        pool.name(), pool.weight(), query.user(), "", administrators.contains(query.user()));
  }

  /**
   * Returns the first pool that is named after the user or one of the user's groups. If there is
   * none, returns a pool of weight 1 for this user alone.
   */
  public PoolShare poolOfUser(String user, Set<String> groups) {
    for (Map.Entry<String, Integer> entry : weights.entrySet()) {
      if (entry.getKey().equals(user) || groups.contains(entry.getKey())) {
        return PoolShare.withoutLimits(entry.getKey(), entry.getValue());
      }
    }
    return PoolShare.withoutLimits("user " + user, 1);
  }
}
