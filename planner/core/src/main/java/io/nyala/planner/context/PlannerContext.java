package io.nyala.planner.context;

import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.session.SqlDialect;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the session state and the services that the planner needs for one statement. The context
 * stays the same throughout the statement. There is one instance per statement, used by one thread
 * at a time.
 *
 * @param currentDatabase the database in which unqualified table names are looked up, in lower case
 * @param accessContext identifies the user, the query and the session for access checks and audit
 *     records
 * @param constants query id, start time, time zone and user, which are the same in every part of
 *     the query
 * @param settings effective session settings by key; missing keys have their default
 * @param catalog the tables as this statement sees them
 * @param userFunctions the user-defined functions, as this statement sees them
 * @param parameterTypes present if the statement is analysed only to find the types of its
 *     parameters
 */
public record PlannerContext(
    String currentDatabase,
    AccessContext accessContext,
    QueryConstants constants,
    Map<String, String> settings,
    CatalogSnapshot catalog,
    AccessControl accessControl,
    UserFunctionCatalog userFunctions,
    Optional<ParameterTypes> parameterTypes) {
  public PlannerContext {
    settings = Map.copyOf(settings);
  }

  /**
   * Returns how old an outdated materialized view may be. Up to this age, queries may still read
   * the view in place of its source tables.
   */
  public Duration maxMaterializedViewStaleness() {
    return MaterializedViewStaleness.parseRewritingWindow(
            setting("hive.materializedview.rewriting.time.window", "0min"))
        .orElse(Duration.ZERO);
  }

  /**
   * Returns the context for a query that the server has written, such as that of ANALYZE TABLE. The
   * query is in Hive's dialect, and strict mode does not apply to it.
   */
  public PlannerContext forGeneratedQuery() {
    Map<String, String> changed = new HashMap<>(settings);
    changed.remove(SqlDialect.SETTING);
    changed.put("hive.mapred.mode", "nonstrict");
    return new PlannerContext(
        currentDatabase,
        accessContext,
        constants,
        changed,
        catalog,
        accessControl,
        userFunctions,
        Optional.empty());
  }

  /** Returns the value of a setting, or a default if the session does not set it. */
  public String setting(String key, String defaultValue) {
    return settings.getOrDefault(key, defaultValue);
  }
}
