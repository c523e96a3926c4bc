package io.nyala.storage.metastore.store;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.session.ChangeStep.Effect;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.MetastoreVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.hadoop.hive.metastore.api.CreationMetadata;
import org.apache.hadoop.hive.metastore.api.DataConnector;

/**
 * The Hive Metastore that Nyala shares with other engines. Nyala reaches it only through this
 * interface. Ask {@code CatalogRouter} for the store of a single table, because the table may be
 * temporary or part of a rehearsal. Thread-safe; blocks.
 */
public interface Metastore extends CatalogStore, AutoCloseable {
  TransactionStore transactions();

  CompactionStore compactions();

  EventLog events();

  ScheduledQueryStore schedules(String namespace);

  BulkReader bulkReader(BulkReader.Pacing pacing);

  default BulkReader bulkReader() {
    return bulkReader(BulkReader.Pacing.NONE);
  }

  /** Returns the tables with a foreign key to the primary key of a table. */
  List<TableName> tablesReferencing(TableName parent);

  /**
   * Returns foreign keys by the table that declares them. Also finds keys to UNIQUE constraints,
   * which {@link #constraints} misses or cuts short.
   *
   * @param parents the tables whose incoming keys are wanted
   * @param children the tables whose own keys are wanted
   */
  List<Map.Entry<TableName, Constraint>> foreignKeys(
      List<TableName> parents, List<TableName> children);

  /** Throws if the metastore refuses to add constraints of a kind. Changes nothing. */
  void requireAddable(Constraint.Kind kind);

  /** Returns whether the metastore refuses a column type that is incompatible with the old one. */
  boolean comparesColumnTypes();

  /** Returns whether the Hive of this metastore stores a plain CREATE TABLE as a managed table. */
  boolean hasPlainManagedTables();

  /** Replaces the record of the tables that a materialized view has read. */
  void storeViewSources(TableName view, CreationMetadata sources);

  /** Throws NOT_SUPPORTED, like {@link #connector}, if the metastore has no connectors. */
  List<String> connectorNames();

  Optional<DataConnector> connector(String name);

  /** Creates a connector, at most once. */
  void createConnector(DataConnector connector);

  /** Like {@link #alterDatabase}, for a connector. The change is sent at most once. */
  boolean alterConnector(String name, Predicate<DataConnector> edit);

  /** Drops a connector, at most once. */
  void dropConnector(String name);

  /** Returns whether a change is visible at this moment, see {@link CatalogChangeTracer}. */
  Effect lookUpEffect(ChangeStep step);

  /** Returns the version of the server in use. Asks each server only once. */
  MetastoreVersion version();

  /** Returns the number of calls made so far. */
  long totalCallCount();

  @Override
  void close();
}
