package io.nyala.server.workload.pool;

import io.nyala.server.option.ImpalaOptions;
import io.nyala.spi.security.UserIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The facts about a session from which the resource pool of a statement is selected. The user and
 * the groups are authenticated. The client can choose the other values freely.
 *
 * @param application the application name that the client has reported; empty if it has reported
 *     none
 * @param requestedPool the pool that the session asks for; empty if it asks for none
 * @param database the current database, which selects among the user's tenants; empty if there is
 *     none
 * @param isScheduled whether a schedule runs the statement. The database that the statement writes
 *     then takes precedence over the current one
 */
public record PoolRequest(
    String user,
    Set<String> groups,
    String application,
    String requestedPool,
    String database,
    boolean isScheduled) {
  /**
   * The settings with which a session asks for a pool. The first setting that has a value applies.
   *
   * <ul>
   *   <li>{@code REQUEST_POOL} is Impala's query option.
   *   <li>Hive's JDBC driver sends the URL parameter {@code wmPool} as the variable {@code wmpool}
   *       (HiveConnection.openSession).
   *   <li>The other settings name the YARN queue of a Tez or MapReduce job.
   * </ul>
   */
  private static final List<String> POOL_SETTINGS =
      List.of(
          ImpalaOptions.REQUEST_POOL,
          "REQUEST_POOL", // as released versions have stored it in sessions
          "hivevar:wmpool",
          "tez.queue.name",
          "mapreduce.job.queuename",
          "mapred.job.queue.name");

  /** The variable in which Hive's JDBC driver sends the application's name. */
  private static final String APPLICATION_SETTING = "hivevar:wmapp";

  private static final String APPLICATION_CLIENT_INFO = "ApplicationName";

  /** The client info that holds the name of the schedule for which a session was opened. */
  public static final String SCHEDULE_CLIENT_INFO = "schedule";

  /**
   * The prefix that is removed from a requested pool name. YARN and Impala write the queue {@code
   * etl} as {@code root.etl}.
   */
  static final String ROOT_PREFIX = "root.";

  /** Creates the request of work that has no current database. */
  public PoolRequest(String user, Set<String> groups, String application, String requestedPool) {
    this(user, groups, application, requestedPool, "", false);
  }

  /** Returns this request with another current database. */
  public PoolRequest inDatabase(String name) {
    return new PoolRequest(user, groups, application, requestedPool, name, isScheduled);
  }

  /**
   * Collects the facts about a session.
   *
   * @param settings returns the value of a session setting
   * @param clientInfo the properties that the client has sent with JDBC's setClientInfo
   */
  public static PoolRequest of(
      UserIdentity identity,
      Function<String, Optional<String>> settings,
      Map<String, String> clientInfo) {
    String application = clientInfo.get(APPLICATION_CLIENT_INFO);
    return new PoolRequest(
        identity.user(),
        identity.groups(),
        application != null ? application : settings.apply(APPLICATION_SETTING).orElse(""),
        requestedPool(settings),
        "",
        clientInfo.containsKey(SCHEDULE_CLIENT_INFO));
  }

  private static String requestedPool(Function<String, Optional<String>> settings) {
    for (String setting : POOL_SETTINGS) {
      String name = ImpalaOptions.unquote(settings.apply(setting).orElse(""));
      if (!name.isEmpty()) {
        return name.startsWith(ROOT_PREFIX) ? name.substring(ROOT_PREFIX.length()) : name;
      }
    }
    return "";
  }
}
