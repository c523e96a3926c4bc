package io.nyala.server.statement;

import static io.nyala.server.statement.SessionSetting.CREATE_AS_ACID;
import static io.nyala.server.statement.SessionSetting.CREATE_AS_EXTERNAL;
import static io.nyala.server.statement.SessionSetting.CREATE_AS_INSERT_ONLY;
import static io.nyala.server.statement.SessionSetting.MANAGED_FILE_FORMAT;
import static io.nyala.server.statement.SessionSetting.METASTORE_CREATE_AS_ACID;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The default values that the cluster's {@code hive-site.xml} defines for some session settings.
 * These settings control two things: the kind of table that CREATE TABLE creates, and the merging
 * of small files. Nyala uses these defaults to behave like the Hive installation of the same
 * cluster. Immutable.
 */
public final class SiteDefaults {
  private static final List<SessionSetting> TRANSACTIONAL_SETTINGS =
      List.of(CREATE_AS_ACID, METASTORE_CREATE_AS_ACID, CREATE_AS_INSERT_ONLY);

  private static final List<SessionSetting> MERGE_SETTINGS =
      List.of(
          SessionSetting.MERGE_WRITTEN_FILES,
          SessionSetting.SMALL_FILE_SIZE,
          SessionSetting.MERGED_FILE_SIZE,
          SessionSetting.CONCATENATE_EXTERNAL);

  private final Map<SessionSetting, String> values = new EnumMap<>(SessionSetting.class);

  /**
   * Reads the defaults from the cluster's configuration.
   *
   * <p>The default file format of managed tables is a special case. It is used only if {@code
   * hive-site.xml} makes new tables transactional, because the format then determines whether a new
   * table is a full ACID table.
   *
   * @param siteValueByKey returns the value of a key in the cluster's configuration files; null if
   *     the key is not set
   */
  public SiteDefaults(Function<String, @Nullable String> siteValueByKey) {
    TRANSACTIONAL_SETTINGS.forEach(setting -> readFlag(setting, siteValueByKey));
    boolean isTransactionalByDefault = values.containsValue("true");
    readFlag(CREATE_AS_EXTERNAL, siteValueByKey);
    for (SessionSetting setting : MERGE_SETTINGS) {
      String value = siteValueByKey.apply(setting.key());
      if (value != null && setting.accepts(value)) {
        values.put(setting, setting.normalize(value));
      }
    }
    String format = siteValueByKey.apply(MANAGED_FILE_FORMAT.key());
    if (isTransactionalByDefault && format != null && MANAGED_FILE_FORMAT.accepts(format)) {
      values.put(MANAGED_FILE_FORMAT, MANAGED_FILE_FORMAT.normalize(format));
    }
  }

  private void readFlag(SessionSetting setting, Function<String, @Nullable String> siteValueByKey) {
    String value = siteValueByKey.apply(setting.key());
    if (value != null) {
      values.put(setting, Boolean.toString(Boolean.parseBoolean(value.strip())));
    }
  }

  /**
   * Returns the default of a setting: the value from {@code hive-site.xml}, otherwise the built-in
   * default.
   */
  public String defaultValue(SessionSetting setting) {
    return values.getOrDefault(setting, setting.defaultValue());
  }

  /**
   * Returns the value set in the session, otherwise the value from {@code hive-site.xml}; empty if
   * neither sets it.
   */
  public Optional<String> configuredValue(SessionSettings session, SessionSetting setting) {
    return session.explicitSettings().containsKey(setting.key())
        ? Optional.of(session.stringValue(setting))
        : Optional.ofNullable(values.get(setting));
  }

  /** Returns the value set in the session, otherwise the {@link #defaultValue}. */
  public String effectiveValue(SessionSettings session, SessionSetting setting) {
    return configuredValue(session, setting).orElseGet(() -> session.stringValue(setting));
  }
}
