package io.nyala.server.ingest;

import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.planner.context.PlannerContext;
import io.nyala.server.access.FilesAsTable;
import io.nyala.server.ingest.rows.PostedRowValidator;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/**
 * The table into which a batch of rows, posted over HTTP, is written. Holds the table's definition
 * at the time when the batch was authorized.
 */
record BatchTarget(TableSnapshot table, InsertRules rules) {
  private static final String SOURCE_TABLE_NAME_SUFFIX = "__posted_batch__";
  private static final StorageFormat JSON_LINES =
      new StorageFormat(
          StorageFormat.Kind.JSON,
          "org.apache.hadoop.mapred.TextInputFormat",
          "",
          "org.apache.hadoop.hive.serde2.JsonSerDe",
          Map.of());

  /**
   * Checks that the user may insert into the table, and then looks the table up. The privileges are
   * checked first, so that an unauthorized user cannot learn whether the table exists.
   *
   * @throws NyalaException ACCESS_DENIED, TABLE_NOT_FOUND, WRITE_TO_VIEW
   */
  static BatchTarget authorize(StatementContext context, TableName name) {
    TableSnapshot table = context.authorizedTable(AccessAction.UPDATE, name);
    context.requireNoRowFilterOrMask(AccessAction.UPDATE, table);
    if (table.isView() || table.isMaterializedView()) {
      throw new NyalaException(
          ErrorCode.WRITE_TO_VIEW, name + " is a view. Post the rows to a table");
    }
    return new BatchTarget(table, context.snapshot().insertRules(table));
  }

  /**
   * The INSERT that copies the validated rows from their file into the table.
   *
   * @param inputs makes the file with the validated rows available to the statement as a table
   */
  record BatchInsert(TableSnapshot table, String sql, UnaryOperator<PlannerContext> inputs) {}

  /**
   * Returns the statement that writes a batch. Columns for which no row has a value are left out,
   * so that they get their defaults.
   *
   * @param file the path of the file with the validated rows
   */
  BatchInsert buildInsert(PostedRowValidator rows, String file) {
    List<Column> all = table.allColumns();
    List<Column> sourceColumns = new ArrayList<>();
    StringJoiner names = new StringJoiner(", ");
    StringJoiner values = new StringJoiner(", ");
    for (int i = 0; i < all.size(); i++) {
      Column column = all.get(i);
      if (rows.isColumnGiven(i) || i >= table.columns().size()) {
        // Hive's JSON format cannot read TIMESTAMP WITH LOCAL TIME ZONE, so read a string and cast
        // it.
        boolean isCast = column.type().equals(DataType.TIMESTAMPLOCALTZ);
        String fieldName = PostedRowValidator.jsonFieldName(i);
        sourceColumns.add(new Column(fieldName, isCast ? DataType.STRING : column.type(), ""));
        names.add(quoteName(column.name()));
        values.add(
            isCast ? "CAST(" + fieldName + " AS " + column.type().hiveName() + ")" : fieldName);
      }
    }
    TableName name =
        new TableName(table.name().database(), table.name().table() + SOURCE_TABLE_NAME_SUFFIX);
    FilesAsTable source =
        new FilesAsTable(
            TableSnapshot.ofFiles(name, file, JSON_LINES, sourceColumns, Map.of()), List.of(file));
    return new BatchInsert(
        table,
        "INSERT INTO %s (%s) SELECT %s FROM %s"
            .formatted(quoteName(table.name()), names, values, quoteName(name)),
        context -> source.addTo(requireSameColumns(context)));
  }

  /**
   * Fails if the table's columns have changed since the rows were validated. The INSERT would
   * otherwise cast the values to the new types without validation.
   */
  private PlannerContext requireSameColumns(PlannerContext context) {
    if (!context
        .catalog()
        .table(table.name())
        .map(TableSnapshot::allColumns)
        .equals(Optional.of(table.allColumns()))) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "The table "
              + table.name()
              + " was changed while the batch was being received. Send the batch again");
    }
    return context;
  }
}
