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
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.load.SourceFiles;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.service.CommitServices;
import io.nyala.storage.snapshot.Catalog;

/** Registers the handlers of EXPORT TABLE and IMPORT. */
public record TableExportStatements(
    Catalog catalog,
    CatalogEditor catalogEditor,
    CommitServices commits,
    HdfsAccess hdfs,
    SourceFiles sourceFiles,
    TableStatements tableStatements,
    WriteRunner runner,
    RowRewriter rewriter) {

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
            (scope, source, export) ->
                new TableExport(catalog, runner, hdfs, rewriter, scope, source, export));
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
                new ImportCompiler(
                        catalog,
                        catalogEditor,
                        commits.locks(),
                        commits.rollbacks(),
                        hdfs,
                        sourceFiles,
                        tableStatements,
                        runner,
                        rewriter,
                        scope,
                        statement)
                    .compile());
  }
}
