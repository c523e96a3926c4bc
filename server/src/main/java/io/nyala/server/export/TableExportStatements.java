package io.nyala.server.export;

import static io.nyala.spi.security.AccessAction.CREATE;
import static io.nyala.spi.security.AccessAction.READ;
import static io.nyala.spi.security.AccessAction.SELECT;
import static io.nyala.spi.security.AccessAction.UPDATE;
import static io.nyala.spi.security.AccessAction.WRITE;

import io.nyala.planner.parser.TableExportStatement.ExportTable;
import io.nyala.planner.parser.TableExportStatement.ImportTable;
import io.nyala.server.ddl.table.TableStatements;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementSection;
import io.nyala.server.write.WriteRunner;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.storage.CoordinatorStorage;

/** Registers the handlers of EXPORT TABLE and IMPORT. */
public final class TableExportStatements {
  private final CoordinatorStorage storage;
  private final TableStatements tableStatements;
  private final WriteRunner runner;
  private final RowRewriter rewriter;

  public TableExportStatements(
      CoordinatorStorage storage,
      TableStatements tableStatements,
      WriteRunner runner,
      RowRewriter rewriter) {
    this.storage = storage;
    this.tableStatements = tableStatements;
    this.runner = runner;
    this.rewriter = rewriter;
  }

  public void addTo(StatementRegistry table) {
    StatementRegistry.Section section = table.section(StatementSection.ROWS);
    section
        .on(ExportTable.class, "EXPORT TABLE … [PARTITION (…)] TO", "export table t to '/data/out'")
        .allowUnderImpersonation()
        .handlerRequires(WRITE, UrlObject.class)
        .requiresOnExistingTable(SELECT, ExportTable::table)
        .requiresSelectOnAllColumns()
        .requiresNoRowFilterOrMask()
        .handleInScope(
            (scope, source, export) -> new TableExport(storage, rewriter, scope, source, export));
    section
        .on(
            ImportTable.class,
            "IMPORT [[EXTERNAL] TABLE … [PARTITION (…)]] FROM … [LOCATION …]",
            "import table n from '/data/export'")
        .allowUnderImpersonation()
        .handlerRequires(READ, UrlObject.class)
        .handlerRequires(CREATE, TableObject.class)
        .handlerRequires(UPDATE, TableObject.class)
        .handlerRequires(WRITE, UrlObject.class)
        .handleInScope(
            (scope, statement) ->
                new ImportCompiler(storage, tableStatements, runner, rewriter, scope, statement)
                    .compile());
  }
}
