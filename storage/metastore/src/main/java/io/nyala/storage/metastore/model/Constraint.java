package io.nyala.storage.metastore.model;

import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.Optional;

/**
 * A constraint of a table. Constraints are always NOVALIDATE: existing rows are not checked against
 * them.
 *
 * @param name empty to let the metastore choose a name
 * @param columns the constrained columns; empty for a CHECK constraint of the whole table
 * @param referencedTable the table that a foreign key refers to
 * @param referencedColumns the referenced columns, in the order of {@code columns}; empty unless
 *     this is a foreign key
 * @param expression HiveQL text of a DEFAULT or CHECK constraint
 * @param enabled whether INSERT enforces the constraint; always false for primary, foreign and
 *     unique keys
 * @param rely whether optimizers may rely on the constraint
 */
public record Constraint(
    Kind kind,
    String name,
    List<String> columns,
    Optional<TableName> referencedTable,
    List<String> referencedColumns,
    Optional<String> expression,
    boolean enabled,
    boolean rely) {
  public Constraint {
    columns = List.copyOf(columns);
    referencedColumns = List.copyOf(referencedColumns);
  }

  public Constraint withName(String newName) {
    return new Constraint(
        kind, newName, columns, referencedTable, referencedColumns, expression, enabled, rely);
  }

  /** The kind of a constraint, in the order in which Hive lists constraints. */
  public enum Kind {
    PRIMARY_KEY,
    FOREIGN_KEY,
    UNIQUE,
    NOT_NULL,
    DEFAULT,
    CHECK
  }
}
