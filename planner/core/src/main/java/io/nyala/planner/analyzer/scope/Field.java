package io.nyala.planner.analyzer.scope;

import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.authorization.TableUse;
import io.nyala.spi.type.DataType;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A column that is in scope for expressions. For access checks, a field also records the columns of
 * tables and views from which its value comes. Each such column is a {@link ColumnUse}, which holds
 * the column's name and the reference to its table in a FROM clause.
 *
 * @param qualifier the table alias or table name that qualifies the column, in lower case; empty if
 *     there is none
 * @param database the table's database, which allows the form {@code db.table.column}; empty if the
 *     table has an alias
 * @param position zero-based position in the row; −1 if the table scan does not produce the column.
 *     The scan omits columns that the statement never refers to and columns of unsupported types.
 * @param tableColumn the table column, if the field comes directly from a table or view in FROM;
 *     otherwise null. {@link #markReferenced} adds this column to the columns that the table's scan
 *     must read.
 * @param sourceTableColumns all table columns from which the value is computed; for {@code a + b},
 *     both {@code a} and {@code b}
 * @param visibility whether the column is reachable by {@code *}, by its name, or only by its
 *     qualified name
 */
public record Field(
    String qualifier,
    Optional<String> database,
    String name,
    DataType type,
    int position,
    @Nullable ColumnUse tableColumn,
    Set<ColumnUse> sourceTableColumns,
    Visibility visibility) {
  /** Defines how SQL text can refer to a column. */
  public enum Visibility {
    /** An ordinary column: {@code SELECT *} includes it, and it can be referenced by name. */
    ORDINARY,
    /** A virtual column: it can be referenced by name, but {@code SELECT *} omits it. */
    BY_NAME_ONLY,
    /**
     * A column that can be referenced only with a table alias. Examples are {@code l.k} and {@code
     * r.k} after {@code l JOIN r USING (k)}.
     */
    QUALIFIED_ONLY
  }

  /** Creates a field that is included in the expansion of {@code *}. */
  public Field(
      String qualifier,
      Optional<String> database,
      String name,
      DataType type,
      int position,
      @Nullable ColumnUse tableColumn,
      Set<ColumnUse> sourceTableColumns) {
    this(
        qualifier,
        database,
        name,
        type,
        position,
        tableColumn,
        sourceTableColumns,
        Visibility.ORDINARY);
  }

  /** Returns a copy of the field whose position is increased by {@code offset}. */
  public Field withPositionShifted(int offset) {
    return with(position < 0 ? position : position + offset, visibility);
  }

  /** Returns a copy of the field that is reachable only by its qualified name. */
  public Field asQualifiedOnly() {
    return with(position, Visibility.QUALIFIED_ONLY);
  }

  private Field with(int at, Visibility visible) {
    return new Field(qualifier, database, name, type, at, tableColumn, sourceTableColumns, visible);
  }

  /** Returns whether {@code SELECT *} includes the column. */
  public boolean isIncludedInStar() {
    return visibility == Visibility.ORDINARY;
  }

  /** Records that the SQL text refers to the column, so that the scan will produce it. */
  public void markReferenced() {
    if (tableColumn != null) {
      tableColumn.tableUse().referencedColumns().add(tableColumn.column());
    }
  }

  /**
   * Returns the table reference that the field comes from; empty if the field is not directly a
   * column of a table or view.
   */
  Optional<TableUse> tableUse() {
    return Optional.ofNullable(tableColumn).map(ColumnUse::tableUse);
  }
}
