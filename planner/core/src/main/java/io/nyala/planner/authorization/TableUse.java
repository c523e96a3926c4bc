package io.nyala.planner.authorization;

import io.nyala.planner.logical.ColumnLineage.SourceColumn;
import io.nyala.spi.catalog.TableName;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * One reference to a table or view in a statement, with the columns that the statement uses. The
 * analyzer fills in the columns during one analysis pass.
 */
public final class TableUse {
  private final TableName table;
  private final boolean isView;
  private final AuthorizationMode authorizationMode;
  private final Set<String> referencedColumns = new LinkedHashSet<>();
  private final Set<String> resultAffectingColumns = new LinkedHashSet<>();
  private final Set<String> columnsReadByPolicy = new LinkedHashSet<>();
  private final Map<String, Set<SourceColumn>> viewColumnSources = new HashMap<>();
  private boolean ignoresSession;

  TableUse(TableName table, boolean isView, AuthorizationMode mode) {
    this.table = table;
    this.isView = isView;
    this.authorizationMode = mode;
  }

  /**
   * Creates the table reference through which a row filter or mask reads columns of the protected
   * table. No privileges are checked for this reference.
   */
  public static TableUse forPolicyReads(TableName table) {
    return new TableUse(table, false, AuthorizationMode.POLICY);
  }

  public TableName table() {
    return table;
  }

  /** Returns whether the reference is to a view. */
  public boolean isView() {
    return isView;
  }

  /** Returns whether the second pass must compute this view like the input of a row filter. */
  public boolean ignoresSession() {
    return ignoresSession;
  }

  public void markIgnoresSession() {
    ignoresSession = true;
  }

  public AuthorizationMode authorizationMode() {
    return authorizationMode;
  }

  /**
   * Returns all columns that the SQL text refers to, even those that do not affect the result. The
   * table scan produces these columns.
   */
  public Set<String> referencedColumns() {
    return referencedColumns;
  }

  /**
   * Returns the columns that affect the result, directly or through a condition. The user needs
   * SELECT on these columns.
   */
  public Set<String> resultAffectingColumns() {
    return resultAffectingColumns;
  }

  /**
   * Returns, for each column of a view, the underlying columns from which it is computed. The map
   * is empty for a table.
   */
  public Map<String, Set<SourceColumn>> viewColumnSources() {
    return viewColumnSources;
  }

  /** Returns the columns that the row filter and the masks read. */
  public Set<String> columnsReadByPolicy() {
    return columnsReadByPolicy;
  }
}
