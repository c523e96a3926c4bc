package io.nyala.spi.security;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.IcebergLayout;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Keeps changes of partitions from revealing a denied partition column. A user who reads other
 * columns would learn its values from the rows that vanish.
 */
public final class DeniedPartitions {
  private DeniedPartitions() {}

  /**
   * Throws ACCESS_DENIED if a policy denies a partition column to a user who reads another column.
   */
  public static void requireChangeable(
      AccessControl policies, AccessContext user, TableSnapshot table) {
    refuseIf(
        key -> policies.isDeniedByPolicy(user, key),
        table.partitionColumns(),
        policies,
        user,
        table);
  }

  /** Checks a statement that removes the rows of chosen partitions. A missing grant counts too. */
  public static void requireRemovable(
      AccessControl policies, AccessContext user, TableSnapshot table) {
    refuseIf(
        key -> !policies.isAllowed(user, key), table.partitionColumns(), policies, user, table);
  }

  /** Checks an overwrite of Iceberg partitions, whose values come from ordinary columns. */
  public static void requireRemovable(
      AccessControl policies, AccessContext user, TableSnapshot table, IcebergLayout layout) {
    List<Column> sources =
        table.columns().stream()
            .filter(column ->
                layout.partitioning().stream()
                    .anyMatch(field -> (field.column() + ".").startsWith(column.name() + ".")))
            .toList();
    refuseIf(key -> !policies.isAllowed(user, key), sources, policies, user, table);
  }

  /** Checks a write whose outcome tells whether a partition exists. */
  public static void requireTestable(
      AccessControl policies, AccessContext user, TableSnapshot table) {
    if (!table.partitionColumns().stream()
        .allMatch(key -> policies.isAllowed(user, selectOf(table, key)))) {
      throw HiveErrors.accessDenied(
          user.identity().user(),
          "may not learn which partitions ["
              + table.name()
              + "] has. Remove IF NOT EXISTS, or ask for SELECT on the partition columns");
    }
  }

  private static AccessRequest selectOf(TableSnapshot table, Column column) {
    return new AccessRequest(
        AccessAction.SELECT,
        new ColumnObject(table.name().database(), table.name().table(), column.name()));
  }

  private static void refuseIf(
      Predicate<AccessRequest> isHidden,
      List<Column> keys,
      AccessControl policies,
      AccessContext user,
      TableSnapshot table) {
    Function<Column, AccessRequest> select = column -> selectOf(table, column);
    if (keys.stream().map(select).anyMatch(isHidden)
        && table.allColumns().stream()
            .map(select)
            .anyMatch(other -> policies.isAllowed(user, other))) {
      throw HiveErrors.accessDenied(
          user.identity().user(),
          "may not change ["
              + table.name()
              + "] in this way: a policy or a missing grant denies a partition column. Use INSERT INTO, or ask for SELECT on that column");
    }
  }
}
