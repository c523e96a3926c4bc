package io.nyala.server.ddl.table;

import static io.nyala.spi.catalog.TableCapability.FILE_MANIFESTS;

import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.storage.metastore.client.TemporaryMetastore;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.model.NewTable;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;

/** Refuses a default directory that another table still uses. */
final class DefaultDirectoryCheck {
  private DefaultDirectoryCheck() {}

  /**
   * Checks that no table with manifests is stored in the default directory of a new table. Such a
   * table keeps its directory when it is renamed, so the default directory for its old name can
   * still be in use. The new table would read the renamed table's files, and DROP TABLE would
   * delete them.
   */
  static void requireNoListedFilesAt(StatementContext context, TableName table, String location) {
    if (tablesAt(context, location).anyMatch(other -> other.has(FILE_MANIFESTS))) {
      throw DdlErrors.failed(
          "The default directory of "
              + table
              + " is already used by an Iceberg or Delta Lake table, which may have been renamed."
              + " Choose another directory with LOCATION");
    }
  }

  /**
   * Checks that a managed table does not begin with the rows of another table, such as an external
   * one that was renamed. Its first overwrite would destroy them.
   */
  static void requireNoOtherRowsAt(StatementContext context, TableName table, String location) {
    if (hasOtherRows(context, table, location)) {
      throw HiveErrors.semanticError(
          ErrorCode.LOCATION_NOT_EMPTY,
          "The default directory of "
              + table
              + " holds files of another table, which may have been renamed. Choose another directory with LOCATION");
    }
  }

  /**
   * Warns that a new external table shares files, as it would in Hive, without having named them.
   */
  static void warnIfShared(StatementScope scope, CatalogEditor editor, NewTable table) {
    if (table.external()
        && table.location().isEmpty()
        && !TemporaryMetastore.isTemporary(table.name())
        && hasOtherRows(scope.context(), table.name(), editor.defaultLocation(table.name()))) {
      scope
          .listener()
          .warn(
              "The default directory of "
                  + table.name()
                  + " holds files of another table, which may have been renamed. Writing to one changes both, so overwrites are refused."
                  + " To separate them, use ALTER TABLE … SET LOCATION");
    }
  }

  private static boolean hasOtherRows(StatementContext context, TableName table, String location) {
    return context.hasVisibleFiles(location)
        && tablesAt(context, location).anyMatch(other -> !other.name().equals(table));
  }

  private static Stream<TableSnapshot> tablesAt(StatementContext context, String location) {
    String path = new Path(location).toUri().getPath();
    return context.overlappingTables().apply(location).stream()
        .flatMap(name -> context.snapshot().table(name).stream())
        .filter(
            other ->
                !other.location().isEmpty()
                    && new Path(other.location()).toUri().getPath().equals(path));
  }
}
