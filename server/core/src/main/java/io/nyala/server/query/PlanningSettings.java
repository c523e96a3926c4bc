package io.nyala.server.query;

import io.nyala.planner.physical.BroadcastSettings;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Converts the settings of a session into the settings of the planner. */
public final class PlanningSettings {
  private PlanningSettings() {}

  /**
   * Returns the value of every session setting by key, including the settings that have their
   * default value.
   */
  public static Map<String, String> effectiveValues(SessionSettings settings) {
    Map<String, String> values = new TreeMap<>(settings.explicitSettings());
    for (SessionSetting setting : SessionSetting.values()) {
      values.put(setting.key(), settings.stringValue(setting));
    }
    // The analyzer tells an unset key from an explicit "false".
    String strictCasts = SessionSetting.STRICT_TIMESTAMP_CONVERSION.key();
    if (!settings.explicitSettings().containsKey(strictCasts)) {
      values.remove(strictCasts, "false");
    }
    return values;
  }

  /** Returns the optimizer's settings for a cluster with the given number of executors. */
  public static OptimizerSettings forOptimizer(SessionSettings settings, int executorCount) {
    Set<String> disabledPhases = new TreeSet<>();
    Arrays.stream(settings.stringValue(SessionSetting.DISABLED_PHASES).split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .forEach(disabledPhases::add);
    int limit = settings.intValue(SessionSetting.MAX_EXECUTORS);
    return OptimizerSettings.defaultsForExecutors(
            limit == 0 ? executorCount : Math.min(limit, executorCount))
        .withDisabledPhases(disabledPhases)
        .withBroadcasts(broadcastSettings(settings));
  }

  /**
   * Converts Hive's settings for map joins. Hive has two size limits, and uses a map join if an
   * input is within either one. Only the limits that the session has set count here, so that one
   * setting is enough to lower the limit.
   */
  private static BroadcastSettings broadcastSettings(SessionSettings settings) {
    Set<String> explicitKeys = settings.explicitSettings().keySet();
    Stream<SessionSetting> limits =
        settings.booleanValue(SessionSetting.BROADCAST_LIMIT_APPLIES)
            ? Stream.of(SessionSetting.BROADCAST_LIMIT, SessionSetting.SMALL_TABLE_SIZE)
            : Stream.of(SessionSetting.SMALL_TABLE_SIZE);
    return new BroadcastSettings(
        settings.booleanValue(SessionSetting.AUTO_BROADCAST)
            ? BroadcastSettings.Mode.BY_COST
            : BroadcastSettings.Mode.ON_DEMAND,
        limits
            .filter(limit -> explicitKeys.contains(limit.key()))
            .mapToLong(limit -> Math.max(0, Long.parseLong(settings.stringValue(limit))))
            .max()
            .orElse(BroadcastSettings.DEFAULTS.limitBytes()));
  }
}
