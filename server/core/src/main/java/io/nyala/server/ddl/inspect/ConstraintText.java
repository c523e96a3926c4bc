package io.nyala.server.ddl.inspect;

import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.Constraint.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the constraints of a table for DESCRIBE FORMATTED and SHOW CREATE TABLE. */
final class ConstraintText {
  private static final Map<Kind, String> TITLES =
      new EnumMap<>(
          Map.of(
              Kind.PRIMARY_KEY, "# Primary Key",
              Kind.FOREIGN_KEY, "# Foreign Keys",
              Kind.UNIQUE, "# Unique Constraints",
              Kind.NOT_NULL, "# Not Null Constraints",
              Kind.DEFAULT, "# Default Constraints",
              Kind.CHECK, "# Check Constraints"));

  private final TableSnapshot table;
  private final List<Constraint> constraints;

  /**
   * Creates a formatter for the constraints of one table.
   *
   * @param constraints constraints in the order in which Hive lists them
   */
  ConstraintText(TableSnapshot table, List<Constraint> constraints) {
    this.table = table;
    this.constraints = constraints;
  }

  /** Adds the section "# Constraints" to the output if the table has constraints. */
  void addConstraintSection(TableDetails details) {
    if (constraints.isEmpty()) {
      return;
    }
    details.addHeading("# Constraints");
    for (Kind kind : Kind.values()) {
      List<Constraint> constraintsOfKind =
          constraints.stream().filter(constraint -> constraint.kind() == kind).toList();
      if (constraintsOfKind.isEmpty()) {
        continue;
      }
      details.addHeading(TITLES.get(kind));
      details.addProperty("Table", table.name().toString());
      for (Constraint constraint : constraintsOfKind) {
        details.addProperty("Constraint Name", constraint.name());
        describeColumns(details, constraint);
        if (kind != Kind.PRIMARY_KEY) {
          details.addBlankRow();
        }
      }
    }
  }

  private static void describeColumns(TableDetails details, Constraint constraint) {
    String expression = constraint.expression().orElse("");
    switch (constraint.kind()) {
      case PRIMARY_KEY, NOT_NULL ->
          constraint.columns().forEach(column -> details.addProperty("Column Name", column));
      case UNIQUE -> {
        for (int i = 0; i < constraint.columns().size(); i++) {
          details.addPaddedRow(
              "Column Name:" + constraint.columns().get(i), "Key Sequence:" + (i + 1));
        }
      }
      case FOREIGN_KEY -> {
        for (int i = 0; i < constraint.columns().size(); i++) {
          details.addPaddedRow(
              "Parent Column Name:"
                  + constraint.referencedTable().orElseThrow()
                  + "."
                  + constraint.referencedColumns().get(i),
              "Column Name:" + constraint.columns().get(i),
              "Key Sequence:" + (i + 1));
        }
      }
      case DEFAULT ->
          details.addPaddedRow(
              "Column Name:" + firstColumn(constraint), "Default Value:" + expression);
      case CHECK ->
          details.addPaddedRow(
              "Column Name:" + firstColumn(constraint), "Check Value:" + expression);
    }
  }

  private static String firstColumn(Constraint constraint) {
    return constraint.columns().isEmpty() ? "null" : constraint.columns().get(0);
  }

  /**
   * Returns the ALTER TABLE statements that recreate the constraints. As in Hive, a constraint is
   * omitted if it is both DISABLE (not enforced) and NORELY (not used by the optimizer).
   *
   * @param tableName the table name exactly as printed in the preceding CREATE TABLE statement
   */
  List<String> alterTableStatements(String tableName) {
    List<String> statements = new ArrayList<>();
    for (Kind kind :
        List.of(
            Kind.PRIMARY_KEY,
            Kind.FOREIGN_KEY,
            Kind.UNIQUE,
            Kind.DEFAULT,
            Kind.CHECK,
            Kind.NOT_NULL)) {
      constraints.stream()
          .filter(constraint -> constraint.kind() == kind)
          .filter(constraint -> constraint.rely() || constraint.enabled())
          .map(constraint -> formatStatement(tableName, constraint))
          .forEach(statements::add);
    }
    return statements;
  }

  private String formatStatement(String tableName, Constraint constraint) {
    String clause =
        switch (constraint.kind()) {
          case PRIMARY_KEY ->
              addConstraintClause(
                  constraint, "PRIMARY KEY (" + quoteNames(constraint.columns()) + ")");
          case UNIQUE ->
              addConstraintClause(constraint, "UNIQUE (" + quoteNames(constraint.columns()) + ")");
          case CHECK ->
              addConstraintClause(
                  constraint, "CHECK (" + constraint.expression().orElseThrow() + ")");
          case FOREIGN_KEY ->
              addConstraintClause(
                  constraint,
                  "FOREIGN KEY ("
                      + quoteNames(constraint.columns())
                      + ") REFERENCES "
                      + quoteName(constraint.referencedTable().orElseThrow())
                      + "("
                      + quoteNames(constraint.referencedColumns())
                      + ")");
          case DEFAULT ->
              changeColumnClause(constraint, "DEFAULT " + constraint.expression().orElseThrow());
          case NOT_NULL -> changeColumnClause(constraint, "NOT NULL");
        };
    return "ALTER TABLE "
        + tableName
        + clause
        + (constraint.enabled() ? " ENABLE" : " DISABLE")
        + (constraint.rely() ? " NOVALIDATE RELY;" : " NOVALIDATE NORELY;");
  }

  private static String addConstraintClause(Constraint constraint, String clause) {
    return " ADD CONSTRAINT " + quoteName(constraint.name()) + " " + clause;
  }

  private String changeColumnClause(Constraint constraint, String clause) {
    String column = constraint.columns().get(0);
    String type =
        table.columns().stream()
            .filter(candidate -> candidate.name().equals(column))
            .map(Column::type)
            .findFirst()
            .map(CreateTableText::formatType)
            .orElse("");
    return " CHANGE COLUMN "
        + quoteName(column)
        + " "
        + quoteName(column)
        + " "
        + type
        + " CONSTRAINT "
        + quoteName(constraint.name())
        + " "
        + clause;
  }

  private static String quoteNames(List<String> columns) {
    return columns.stream().map(Identifiers::quoteName).collect(Collectors.joining(","));
  }
}
