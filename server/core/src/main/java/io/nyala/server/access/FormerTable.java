package io.nyala.server.access;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.TablePolicy;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares what a user may see of a table under a former name and under its present name.
 *
 * @param history the renames of columns since the table had the former name
 */
record FormerTable(
    AccessControl policies,
    AccessContext user,
    TableSnapshot table,
    TableName former,
    ColumnHistory history) {
  /** Returns whether the user, who has the given policy now, would see more than before. */
  boolean liftsRestriction(TablePolicy now) {
    List<String> columns = table.allColumns().stream().map(Column::name).toList();
    TablePolicy before =
        policies.tablePolicy(
            isOwner() ? user.asTableOwner() : user,
            former.database(),
            former.table(),
            columns.stream().flatMap(this::namesOf).distinct().toList());
    String filter = TablePolicy.ROW_FILTER_KEY;
    if (before.rowFilter().isPresent()
        && (!before
                    .rowFilter()
                    .map(text -> withoutName(text, former.table()))
                    .equals(now.rowFilter().map(text -> withoutName(text, table.name().table())))
                && !before.rowFilter().equals(now.rowFilter())
            || becomesDelegated(before, filter, now, filter))) {
      return true;
    }
    boolean hadSomeColumn =
        columns.stream()
            .flatMap(this::namesOf)
            .anyMatch(old -> policies.isAllowed(user, select(former, old)));
    return columns.stream()
        .anyMatch(
            column ->
                namesOf(column)
                    .anyMatch(
                        old ->
                            losesMask(before, old, now, column)
                                || (wasWithheld(old, hadSomeColumn)
                                    && policies.isAllowed(user, select(table.name(), column)))));
  }

  private Stream<String> namesOf(String column) {
    return Stream.concat(
        Stream.of(column), history.formerNames().getOrDefault(column, Set.of()).stream());
  }

  private static boolean losesMask(TablePolicy before, String old, TablePolicy now, String column) {
    String mask = before.masks().get(old);
    String kept = now.masks().get(column);
    return mask != null
        && (kept == null
            || becomesDelegated(before, old, now, column)
            || !(kept.equals("NULL") || withoutName(mask, old).equals(withoutName(kept, column))));
  }

  private static boolean becomesDelegated(
      TablePolicy before, String old, TablePolicy now, String part) {
    return now.delegatedParts().contains(part) && !before.delegatedParts().contains(old);
  }

  private static String withoutName(String expression, String name) {
    return ColumnRenames.wordPattern(name).matcher(expression).replaceAll("?");
  }

  /** A closed database does not count, because tables are published by moving them out of it. */
  private boolean wasWithheld(String column, boolean hadSomeColumn) {
    AccessRequest read = select(former, column);
    AccessRequest anyOther =
        select(
            new TableName(former.database(), ColumnRenames.UNKNOWN_NAME),
            ColumnRenames.UNKNOWN_NAME);
    return !policies.isAllowed(user, read)
        && (hadSomeColumn
            || policies.isAllowed(user, anyOther)
            || (policies.isDeniedByPolicy(user, read)
                && !policies.isDeniedByPolicy(user, anyOther)));
  }

  private boolean isOwner() {
    return table.owner().equals(user.identity().user());
  }

  private AccessRequest select(TableName name, String column) {
    return new AccessRequest(
        AccessAction.SELECT, new ColumnObject(name.database(), name.table(), column), isOwner());
  }
}
