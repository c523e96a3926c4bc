package io.nyala.server.ddl.table;

import io.nyala.server.homes.Occupant;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Gives a new table a directory of its own if another table uses its default directory. A renamed
 * external table, for example, keeps its directory. Hive lets both tables share the files there.
 */
public final class SubstituteDirectory {
  private SubstituteDirectory() {}

  /**
   * Returns the table with a directory beside its default one, or unchanged if it needs none.
   *
   * @param isFilled whether the statement replaces the files in the directory with a query's rows
   */
  static NewTable chooseIfNeeded(
      StatementContext context, CatalogEditor editor, NewTable table, boolean isFilled) {
    Map<String, String> parameters = table.parameters();
    // Such a table is meant to find the files that its predecessor has left.
    boolean adoptsFiles =
        table.external()
            && !isFilled
            && !Boolean.parseBoolean(parameters.get("external.table.purge"));
    if (table.location().isPresent()
        || TemporaryMetastore.isTemporary(table.name())
        || TransactionalType.of(parameters) != TransactionalType.NONE
        || (table.external()
            && !isFilled
            && Boolean.parseBoolean(parameters.get(SharingMark.ON_PURPOSE)))) {
      return table;
    }
    String usual = editor.defaultLocation(table.name());
    boolean hasFiles = context.pathFinder().find(usual, path -> true).isPresent();
    Predicate<Occupant> needsFiles =
        other ->
            adoptsFiles
                ? other.isHome() && other.isAt(usual)
                : !other.isEnclosing() && (other.isHome() || hasFiles);
    boolean mustKeepFiles =
        context.overlappingTables().isTaken(usual, table.name(), hasFiles, needsFiles)
            || (table.external()
                && isFilled
                && context.hasVisibleFiles(usual)
                && !context.mayUseLocation(usual));
    return mustKeepFiles
        ? table.withLocation(usual + "-" + UUID.randomUUID().toString().replace("-", ""))
        : table;
  }

  /** Warns if a table whose statement has no LOCATION was given a substitute directory. */
  public static void warnIfChosen(StatementScope scope, CatalogEditor editor, NewTable table) {
    table
        .location()
        .filter(location -> location.startsWith(editor.defaultLocation(table.name()) + "-"))
        .ifPresent(location ->
            scope
                .listener()
                .warn(
                    "The default directory of %s is used by another table, or has files of a dropped one. These files stay, and the new table is stored in %s"
                        .formatted(table.name(), location)));
  }
}
