package io.nyala.server.ddl.alter;

import static io.nyala.spi.catalog.TableCapability.METASTORE_TRANSACTIONS;

import io.nyala.server.ddl.table.TransactionalTypeChooser;
import io.nyala.server.statement.ImpersonationErrors;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.commit.TableMarks;
import io.nyala.storage.metastore.model.HiveProperty;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.partition.BucketFileNames;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Checks changes of table properties. Some properties determine how the table's data is read, and
 * therefore cannot be changed with SET or UNSET TBLPROPERTIES.
 */
public final class TablePropertyChecks {
  private static final Set<String> UNCHANGEABLE_KEYS =
      Set.of(
          "bucketing_version",
          "storage_handler",
          "table_type",
          TableMarks.CLAIM_PARAMETER,
          SharingMark.PARAMETER,
          SharingMark.KEPT,
          BucketFileNames.BUCKETS_ALTERED_PARAMETER,
          Materialization.VIEW_AUTHOR_PARAMETER,
          Materialization.BUILD_PARAMETER);

  private TablePropertyChecks() {}

  /**
   * Refuses the two property changes that would cause the metastore to move the table's files:
   *
   * <ul>
   *   <li>making the table managed, by removing EXTERNAL or setting it to a value other than true
   *   <li>setting TRANSLATED_TO_EXTERNAL to true, which marks an external table that was created
   *       without the keyword EXTERNAL
   * </ul>
   *
   * @param keys the keys of all properties that are set or removed
   * @param values the new values by key; a removed property has no entry
   * @throws NyalaException NOT_SUPPORTED if a change is refused
   */
  static void requireNoFileMove(
      TableSnapshot table, Collection<String> keys, Map<String, String> values) {
    for (String key : keys) {
      boolean isSetToTrue = "true".equalsIgnoreCase(values.get(key));
      if (key.equalsIgnoreCase("EXTERNAL")
          ? !isSetToTrue
          : isSetToTrue && key.equalsIgnoreCase("TRANSLATED_TO_EXTERNAL")) {
        throw ImpersonationErrors.metastoreWouldMoveFiles(
            "TBLPROPERTIES ('" + key + "')", table.name());
      }
    }
  }

  private static Map<String, String> changedValues(
      TableSnapshot table, Map<String, String> values) {
    Map<String, String> changed = new HashMap<>(values);
    changed.entrySet().removeAll(table.parameters().entrySet());
    return changed;
  }

  /**
   * Refuses unsupported Hive properties, changes of the keys in {@link #UNCHANGEABLE_KEYS}, and
   * changes that would make a transactional table non-transactional.
   *
   * @param keys the keys of all properties that are set or removed
   * @param values the new values by key; a removed property has no entry
   * @throws NyalaException NOT_SUPPORTED if a change is refused
   */
  public static void requireChangeable(
      TableSnapshot table, Collection<String> keys, Map<String, String> values) {
    HiveProperty.requireSupported(table.name(), changedValues(table, values));
    if (table.has(METASTORE_TRANSACTIONS)) {
      requireStillTransactional(table, keys, values);
    }
    for (String key : keys) {
      boolean isUnchanged =
          values.containsKey(key) && values.get(key).equals(table.parameters().get(key));
      if (UNCHANGEABLE_KEYS.contains(key) && !isUnchanged) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "The table property '" + key + "' of " + table.name() + " cannot be changed");
      }
    }
  }

  /**
   * Refuses to make a transactional table non-transactional or external. After such a change,
   * readers would treat all files as table data, including the rows of aborted and overwritten
   * writes. Property keys are compared case-insensitively, as in the metastore.
   */
  private static void requireStillTransactional(
      TableSnapshot table, Collection<String> keys, Map<String, String> values) {
    for (String key : keys) {
      String storedValue = table.parameters().get(key.toLowerCase(Locale.ROOT));
      boolean becomesExternal =
          key.equalsIgnoreCase("EXTERNAL") && "true".equalsIgnoreCase(values.get(key));
      boolean isTransactionalKey =
          key.equalsIgnoreCase(TransactionalTypeChooser.TRANSACTIONAL_KEY)
              || key.equalsIgnoreCase(TransactionalTypeChooser.TRANSACTIONAL_PROPERTIES_KEY);
      if (becomesExternal
          || (isTransactionalKey
              && !(storedValue != null && storedValue.equalsIgnoreCase(values.get(key))))) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "The table property '"
                + key
                + "' of "
                + table.name()
                + " cannot be changed, because the table is transactional."
                + " To get a table with other properties, copy the rows with CREATE TABLE AS");
      }
    }
  }
}
