package io.nyala.server.ddl.inspect;

import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.InspectionStatement.DescribeTable;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.planner.parser.impala.ImpalaRefusals;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Optional;

/** Resolves the names with dots in DESCRIBE. */
final class DescribedColumns {
  private DescribedColumns() {}

  /**
   * Reads {@code DESCRIBE a.b} as column {@code b} of table {@code a}, as Impala and old versions
   * of Hive do, if the user sees such a table and no database {@code a}.
   */
  static DescribeTable withColumnAfterDot(StatementContext context, DescribeTable statement) {
    QualifiedName written = statement.table();
    // Hive's grammar reads the DESCRIBE HISTORY t of other engines as a column of the table
    // history.
    if (written.toString().equals("history")
        && statement.column().isPresent()
        && !isVisibleTable(context, context.resolve(written))) {
      throw ImpalaRefusals.historyError();
    }
    if (written.database().isEmpty() || statement.column().isPresent()) {
      return statement;
    }
    String first = written.database().get();
    QualifiedName table = new QualifiedName(written.location(), Optional.empty(), first);
    boolean namesColumn =
        isVisibleTable(context, context.resolve(table))
            && !isVisibleTable(context, context.resolve(written))
            && !(context.accessControl().isVisible(context.access(), new DatabaseObject(first))
                && context.snapshot().databaseExists(first));
    return namesColumn
        ? new DescribeTable(
            table,
            statement.detail(),
            statement.partition(),
            Optional.of(new Identifier(written.location(), written.table())))
        : statement;
  }

  private static boolean isVisibleTable(StatementContext context, TableName name) {
    return context.accessControl().isVisible(context.access(), StatementContext.tableObject(name))
        && context.snapshot().table(name).isPresent();
  }

  /** Finds a column, or a part of it by a path such as {@code address.city}. */
  static Optional<Column> find(List<Column> columns, String path) {
    String[] names = path.split("\\.", -1);
    Optional<Column> found = TableClauses.findColumn(columns, names[0]);
    for (String name : List.of(names).subList(1, names.length)) {
      found =
          found
              .flatMap(column -> partOf(column.type(), name))
              .map(type -> new Column(name, type, ""));
    }
    return found;
  }

  private static Optional<DataType> partOf(DataType type, String name) {
    if (type instanceof DataType.StructType struct) {
      return struct.fields().stream()
          .filter(field -> field.name().equalsIgnoreCase(name))
          .map(DataType.StructType.Field::type)
          .findFirst();
    }
    List<String> parts =
        type instanceof DataType.ArrayType
            ? List.of("$elem$")
            : type instanceof DataType.MapType ? List.of("$key$", "$value$") : List.of();
    return Optional.of(parts.indexOf(name)).filter(index -> index >= 0).map(type.children()::get);
  }
}
