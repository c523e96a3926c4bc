package io.nyala.storage.metastore.client;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import java.util.Map;
import org.apache.hadoop.hive.metastore.api.EnvironmentContext;
import org.apache.hadoop.hive.metastore.api.InvalidOperationException;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a late call from replacing a newer definition of a Hive table or view.
 *
 * <p>Every change stores the whole entry. A lock does not order such calls, because a paused
 * process loses its lock and Spark takes none. Each call therefore demands that the entry still has
 * the time of the last DDL statement that the caller saw (HIVE-26882). Hive 3.1 ignores the demand.
 * {@link CrossingChanges} repairs what the metastore lets pass. Iceberg tables have {@link
 * IcebergConditions}. Thread-safe.
 */
public final class DefinitionGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DefinitionGuard.class);

  private static final String TYPE_COMPARISON_KEY =
      "metastore.disallow.incompatible.col.type.changes";

  private volatile boolean isUncheckable;

  /** A call that stores a table. */
  @FunctionalInterface
  public interface Alter {
    void send(ThriftHiveMetastore.Iface client, EnvironmentContext options) throws TException;
  }

  /**
   * Returns a call that stores {@code changed}, unless the entry differs from {@code stored}.
   *
   * @param loadedNanos {@link System#nanoTime} before {@code stored} was loaded
   */
  public MetastoreCall<Boolean> unlessChangedSince(
      Table stored, long loadedNanos, Table changed, EnvironmentContext options, Alter alter) {
    Map<String, String> parameters = stored.isSetParameters() ? stored.getParameters() : Map.of();
    if (parameters.containsKey(IcebergConditions.METADATA_FILE)
        || IcebergConditions.hasCondition(options)) {
      return MetastoreCall.of(client -> alter.send(client, options));
    }
    String time = parameters.get(IcebergConditions.LAST_DDL_TIME);
    EnvironmentContext conditional = options.deepCopy();
    if (time != null) {
      IcebergConditions.condition(IcebergConditions.LAST_DDL_TIME, time)
          .forEach(conditional::putToProperties);
    }
    return CrossingChanges.ofTable(
        stored,
        loadedNanos,
        changed,
        options,
        MetastoreCall.of(
            client -> {
              if (time == null || isUncheckable || !isChecked(client, conditional, alter)) {
                alter.send(client, options);
              }
            }));
  }

  /** Stores a table, even if its column types are incompatible with the stored ones by position. */
  public static void storeWithAnyTypes(
      ThriftHiveMetastore.Iface client, TableName name, Table table, EnvironmentContext options)
      throws TException {
    try {
      client.alter_table_with_environment_context(name.database(), name.table(), table, options);
    } catch (InvalidOperationException e) {
      if (!String.valueOf(e.getMessage()).contains("types incompatible")) {
        throw e;
      }
      client.setMetaConf(TYPE_COMPARISON_KEY, "false"); // applies only to this connection
      try {
        client.alter_table_with_environment_context(name.database(), name.table(), table, options);
      } finally {
        client.setMetaConf(TYPE_COMPARISON_KEY, "true");
      }
    }
  }

  /**
   * Runs an idempotent change that loads the entry itself. Runs it once more if another change came
   * first, or if the reply was lost.
   */
  public static void runAgainIfOutdated(Runnable change) {
    try {
      change.run();
    } catch (NyalaException e) {
      if (!MetastoreClient.isLostReply(e) && !isConflict(e)) {
        throw e;
      }
      change.run();
    }
  }

  /** Returns whether a change of a table has failed because another one came first. */
  public static boolean isConflict(@Nullable Throwable failure) {
    return failure instanceof MetaException refusal
        ? IcebergConditions.isConflict(refusal)
        : failure != null && isConflict(failure.getCause());
  }

  /** Sends the call. Returns false if nothing was stored because the check cannot run. */
  private boolean isChecked(
      ThriftHiveMetastore.Iface client, EnvironmentContext conditional, Alter alter)
      throws TException {
    try {
      alter.send(client, conditional);
      return true;
    } catch (MetaException e) {
      if (IcebergConditions.isConflict(e)) {
        throw CrossingChanges.conflict("table");
      }
      if (!cannotCheck(String.valueOf(e.getMessage()))) {
        throw e;
      }
      isUncheckable = true;
      LOG.warn(
          "The metastore cannot check changes of tables, so Nyala undoes a late call afterwards."
              + " The check needs direct SQL for DDL, and a database other than Derby or Oracle: {}",
          e.getMessage());
      return false;
    }
  }

  /**
   * The check is one UPDATE in direct SQL, which compares CLOBs on Derby and Oracle. The metastore
   * has already repeated it if the database's error was transient.
   */
  private static boolean cannotCheck(String refusal) {
    return refusal.contains("Cannot update parameter with JDO")
        || refusal.contains("update \"TABLE_PARAMS\"")
        || refusal.contains("CLOB");
  }
}
