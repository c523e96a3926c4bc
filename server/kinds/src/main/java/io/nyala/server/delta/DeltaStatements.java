package io.nyala.server.delta;

import static io.nyala.server.ddl.inspect.CreateTableText.quoteLiteral;
import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.planner.parser.AlterStatement.SetOwner;
import io.nyala.planner.parser.AlterStatement.SetProperties;
import io.nyala.planner.parser.AlterStatement.UnsetProperties;
import io.nyala.planner.parser.DefinitionStatement.DropTable;
import io.nyala.planner.parser.InspectionStatement.ShowCreateTable;
import io.nyala.planner.parser.InspectionStatement.ShowPartitions;
import io.nyala.server.ddl.CatalogStatements;
import io.nyala.server.ddl.inspect.CreateTableText;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.KindHandlers;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.table.TableFormats;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * Registers the handlers of Delta Lake tables. They change only the metastore's entry, never the
 * log.
 */
public final class DeltaStatements {
  static final String FORMAT = "delta";

  private DeltaStatements() {}

  /** Adds Delta Lake tables to the statements about the catalog. */
  public static void register(TableFormats formats, CatalogStatements statements) {
    statements
        .tableStatements()
        .addCreation(new DeltaRegistration(formats, statements.tableStatements()));
    statements.addKind(
        (registry, rewrites) -> {
          KindHandlers kind = registry.kind(FORMAT);
          kind.useCommonHandlers(Set.of(DropTable.class, SetOwner.class));
          kind.useCommonHandler(
              SetProperties.class,
              (table, set) -> requireOutsideLog(table, set.properties().keySet()));
          kind.useCommonHandler(
              UnsetProperties.class, (table, unset) -> requireOutsideLog(table, unset.keys()));
          kind.on(ShowCreateTable.class, DeltaStatements::compileShowCreateTable);
          kind.on(
              ShowPartitions.class,
              (context, table, statement) -> {
                throw new NyalaException(
                    ErrorCode.NOT_SUPPORTED,
                    "SHOW PARTITIONS is not supported for the Delta Lake table "
                        + table.name()
                        + ". Use SELECT DISTINCT with the partition columns, which DESCRIBE lists");
              });
        });
  }

  /** Spark reads all other properties from the log. */
  private static void requireOutsideLog(TableSnapshot table, Collection<String> keys) {
    for (String key : keys) {
      if (!ForeignObjects.isAlwaysSettable(key) && !key.equals(ColumnHistory.PROPERTY)) {
        throw table.unsupported("Changing the property '" + key + "'");
      }
    }
  }

  /** Shows the statement that registers the table again. */
  private static CompiledStatement compileShowCreateTable(
      StatementContext context, TableSnapshot table, ShowCreateTable statement) {
    String name =
        statement.table().database().map(database -> quoteName(database) + ".").orElse("")
            + quoteName(statement.table().table());
    Map<String, String> tags = new TableTags(table.parameters()).tagParameters();
    return CreateTableText.statement(
        context,
        output -> {
          output.accept("CREATE EXTERNAL TABLE " + name + "(");
          CreateTableText.columnLines(table.columns()).forEach(output);
          if (table.parameters().containsKey("comment")) {
            output.accept("COMMENT " + quoteLiteral(table.parameters().get("comment")));
          }
          output.accept("STORED BY DELTA");
          output.accept("LOCATION");
          output.accept("  " + quoteLiteral(table.location()));
          if (!tags.isEmpty()) {
            output.accept("TBLPROPERTIES (");
            CreateTableText.propertyLines(tags, ")").forEach(output);
          }
        });
  }
}
