package io.nyala.server.ddl.inspect;

import io.nyala.planner.analyzer.table.ViewDefinitions;
import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.parser.DeepStackExecutor;
import io.nyala.planner.parser.NamesInText;
import io.nyala.planner.parser.reader.StatementParser;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.SecurableObject.TableObject;
import java.util.Optional;

/**
 * Decides who may read the SQL text of a view. The text contains the names of tables and columns.
 * These names can be hidden from a user, even from one who may select from the view.
 */
public final class ViewTextVisibility {
  private ViewTextVisibility() {}

  /** Returns whether the user may see every table and column that the text of a view refers to. */
  public static boolean isVisible(StatementContext context, TableSnapshot view) {
    return namesIn(view).filter(names -> isVisible(context, names)).isPresent();
  }

  /** Returns what the text of a view refers to; empty if the text cannot be parsed. */
  static Optional<NamesInText> namesIn(TableSnapshot view) {
    try {
      return DeepStackExecutor.call(
          "view-text",
          () -> ViewDefinitions.names(new StatementParser(GrammarLimits.DEFAULT), view));
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.PARSE_ERROR && e.code() != ErrorCode.NOT_SUPPORTED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static boolean isVisible(StatementContext context, NamesInText names) {
    for (TableName name : names.tables()) {
      TableObject object = new TableObject(name.database(), name.table());
      if (!context.accessControl().isVisible(context.access(), object)) {
        return false;
      }
      boolean areColumnsVisible =
          context.snapshot().table(name).stream()
              .flatMap(table -> table.allColumns().stream().map(column -> column.name()))
              .filter(names.columns()::contains)
              .allMatch(column -> context.mayDescribe(name, column));
      if (!areColumnsVisible) {
        return false;
      }
    }
    return true;
  }

  /**
   * Checks that the user may read the text of a view.
   *
   * @throws NyalaException ACCESS_DENIED, with a message that names only the view
   */
  public static void requireVisible(StatementContext context, TableSnapshot view) {
    if (!isVisible(context, view)) {
      throw HiveErrors.accessDenied(
          context.user(),
          "may not read the definition of ["
              + view.name().database()
              + "/"
              + view.name().table()
              + "]: it refers to tables or columns that this user may not see");
    }
  }
}
