package io.nyala.server.ddl;

import io.nyala.semantics.function.FunctionRegistry;
import io.nyala.server.ddl.alter.AlterStatements;
import io.nyala.server.ddl.function.FunctionStatements;
import io.nyala.server.ddl.function.JarAccessCheck;
import io.nyala.server.ddl.inspect.InspectionStatements;
import io.nyala.server.ddl.partition.PartitionStatements;
import io.nyala.server.ddl.table.TableStatements;
import io.nyala.server.ddl.task.ExpressionChecks;
import io.nyala.server.ddl.task.FileRewrites;
import io.nyala.server.ddl.view.MaterializedViewStatements;
import io.nyala.server.ddl.view.ViewStatements;
import io.nyala.server.function.UserFunctions;
import io.nyala.server.statement.RunningQueries;
import io.nyala.server.statement.SiteDefaults;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.metastore.edit.CatalogEditor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Creates the handlers of statements that contain no query. Each group of statements, such as the
 * database statements, has its own class. That class compiles the statements and registers their
 * handlers in the {@link StatementRegistry}.
 */
public final class CatalogStatements {
  private final AccessStatements accessStatements;
  private final SessionStatements sessionStatements;
  private final InspectionStatements inspectionStatements;
  private final FunctionStatements functionStatements;
  private final DatabaseStatements databaseStatements;
  private final TableStatements tableStatements;
  private final ViewStatements viewStatements;
  private final MaterializedViewStatements materializedViewStatements;
  private final PartitionStatements partitionStatements;
  private final AlterStatements alterStatements;
  private final List<BiConsumer<StatementRegistry, FileRewrites>> kinds = new ArrayList<>();

  /**
   * Creates the handlers of all statement groups.
   *
   * @param userFunctions the services that store and load user-defined functions
   * @param runningQueries supplies the running queries; the supplier must not be called before the
   *     coordinator has started to serve clients
   */
  public CatalogStatements(
      CoordinatorStorage storage,
      FunctionRegistry builtInFunctions,
      UserFunctions userFunctions,
      AccessStatements accessStatements,
      Supplier<RunningQueries> runningQueries) {
    this.accessStatements = accessStatements;
    CatalogEditor editor = storage.catalogEditor();
    JarAccessCheck jars = new JarAccessCheck(storage.hdfs());
    SiteDefaults defaults = new SiteDefaults(storage.hdfs().configuration()::get);
    this.sessionStatements =
        new SessionStatements(jars, new KillStatement(runningQueries), defaults);
    this.functionStatements = new FunctionStatements(builtInFunctions, userFunctions, jars);
    this.inspectionStatements = new InspectionStatements(storage, functionStatements);
    this.databaseStatements = new DatabaseStatements(storage);
    this.tableStatements = new TableStatements(storage, defaults);
    this.viewStatements = new ViewStatements(editor);
    this.materializedViewStatements = new MaterializedViewStatements(storage, tableStatements);
    this.alterStatements = new AlterStatements(storage);
    this.partitionStatements = new PartitionStatements(storage);
  }

  /**
   * Adds the statements of a kind of table. Call this method before {@link #addTo}.
   *
   * @param statements declares the kind's entries and handlers, once for each registry
   */
  public void addKind(BiConsumer<StatementRegistry, FileRewrites> statements) {
    kinds.add(statements);
  }

  public DatabaseStatements databaseStatements() {
    return databaseStatements;
  }

  public TableStatements tableStatements() {
    return tableStatements;
  }

  public ViewStatements viewStatements() {
    return viewStatements;
  }

  public MaterializedViewStatements materializedViewStatements() {
    return materializedViewStatements;
  }

  /**
   * Registers the handlers of all statements that contain no query.
   *
   * @param expressions checks the expressions of constraints and macros
   * @param rewrites compiles a compaction that runs as a query
   */
  public void addTo(StatementRegistry table, ExpressionChecks expressions, FileRewrites rewrites) {
    databaseStatements.addTo(table);
    tableStatements.addTo(table, expressions);
    alterStatements.addTo(table, expressions);
    kinds.forEach(kind -> kind.accept(table, rewrites));
    partitionStatements.addTo(table);
    functionStatements.addTo(table, expressions);
    inspectionStatements.addTo(table);
    accessStatements.addTo(table);
    sessionStatements.addTo(table);
  }
}
