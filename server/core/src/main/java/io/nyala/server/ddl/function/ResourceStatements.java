package io.nyala.server.ddl.function;

import static io.nyala.spi.security.AccessAction.READ;
import static io.nyala.spi.security.AccessAction.TEMPUDFADMIN;

import io.nyala.planner.parser.SessionStatement.AddResources;
import io.nyala.planner.parser.SessionStatement.DeleteResources;
import io.nyala.planner.parser.SessionStatement.ListResources;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.task.TextRows;
import io.nyala.server.function.TemporaryFunctions;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry.Section;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.function.ResourceKind;
import io.nyala.spi.function.ResourceLocation;
import io.nyala.spi.security.SecurableObject.GlobalObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compiles ADD, LIST and DELETE of jars, files and archives. */
public record ResourceStatements(ResourceAccess access) {
  public void addTo(Section session) {
    session
        .on(AddResources.class, "ADD JAR, FILE, ARCHIVE", "add jar hdfs://nyala/f.jar")
        .allowUnderImpersonation()
        .runsInRehearsal()
        .requires(TEMPUDFADMIN, new GlobalObject())
        .handlerRequires(READ, UrlObject.class)
        .handleInScope(this::compileAdd);
    session
        .on(ListResources.class, "LIST JARS, FILES, ARCHIVES", "list jars")
        .allowUnderImpersonation()
        .handle(
            (context, list) ->
                CatalogStatementFactory.rows(
                    TextRows.stringSchema("resource"),
                    rows ->
                        context
                            .session()
                            .temporaryFunctions()
                            .resources(list.kind())
                            .forEach(resource -> rows.add(resource.text()))));
    session
        .on(DeleteResources.class, "DELETE JAR, FILE, ARCHIVE", "delete jar hdfs://nyala/f.jar")
        .allowUnderImpersonation()
        .runsInRehearsal()
        .handle(this::compileDelete);
  }

  private CompiledStatement compileAdd(StatementScope scope, AddResources add) {
    StatementContext context = scope.context();
    List<ResourceLocation> added = new ArrayList<>();
    for (String location : add.locations()) {
      ResourceLocation named = new ResourceLocation(add.kind(), location);
      Optional<ResourceLocation> resource = access.authorize(context, named);
      resource.ifPresent(added::add);
      if (resource.isEmpty()) {
        scope
            .listener()
            .log(
                "The jar "
                    + named.name()
                    + " is not needed, because Nyala has its classes built in");
      } else if (add.kind() == ResourceKind.JAR && isMissing(context, resource.get())) {
        scope
            .listener()
            .warn(
                ResourceAccess.missingFileText(resource.get().uri())
                    + ". Functions are created without this jar while it is missing.");
      }
    }
    return CatalogStatementFactory.action(
        () -> context.session().temporaryFunctions().addResources(added));
  }

  private boolean isMissing(StatementContext context, ResourceLocation jar) {
    try {
      return !access.exists(context, jar.uri());
    } catch (NyalaException e) {
      return false; // CREATE FUNCTION reports that the file system cannot be reached
    }
  }

  private CompiledStatement compileDelete(StatementContext context, DeleteResources delete) {
    TemporaryFunctions functions = context.session().temporaryFunctions();
    List<String> urls =
        delete.locations().stream()
            .map(
                location -> urlOrText(context, new ResourceLocation(delete.kind(), location).uri()))
            .toList();
    return CatalogStatementFactory.action(
        () ->
            functions.removeResources(
                resource ->
                    resource.kind() == delete.kind()
                        && (urls.isEmpty()
                            || urls.contains(resource.uri())
                            || delete.locations().contains(resource.name()))));
  }

  private String urlOrText(StatementContext context, String location) {
    try {
      return access.locate(context, location);
    } catch (NyalaException e) {
      return location; // ADD JAR accepts any location of a jar whose classes are built in
    }
  }
}
