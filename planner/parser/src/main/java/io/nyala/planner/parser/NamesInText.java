package io.nyala.planner.parser;

import io.nyala.planner.parser.Query.Relation.TableReference;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.spi.catalog.TableName;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The table and column names in a view's SQL text, including its subqueries. The names are
 * collected from the syntax tree, without looking them up in a catalog.
 *
 * @param tables the table names, each qualified with its database
 * @param columns every name that could be a column name, in lower case. The set can also contain
 *     aliases and other identifiers
 */
public record NamesInText(Set<TableName> tables, Set<String> columns) {
  /**
   * Collects the names in a query.
   *
   * @param database the database to assume for unqualified table names
   */
  public static NamesInText of(Query query, String database) {
    NamesInText names = new NamesInText(new HashSet<>(), new HashSet<>());
    names.collectNames(query, database, new HashSet<>());
    return names;
  }

  /**
   * Collects the names in a part of the query.
   *
   * @param commonTableNames the names of the common table expressions (WITH) found so far. These
   *     names are not real tables and are left out of the result. A real table with the same name
   *     is still collected, because a view's stored text qualifies every real table with its
   *     database.
   */
  private void collectNames(Object part, String database, Set<String> commonTableNames) {
    if (part instanceof Collection<?> parts) {
      parts.forEach(each -> collectNames(each, database, commonTableNames));
    } else if (part instanceof Optional<?> optional) {
      optional.ifPresent(each -> collectNames(each, database, commonTableNames));
    } else if (part instanceof Identifier identifier) {
      columns.add(identifier.name());
    } else if (part.getClass().isRecord() && part.getClass().getPackage() == SYNTAX_TREE_PACKAGE) {
      if (part instanceof Query query) {
        query.with().forEach(table -> commonTableNames.add(table.name().name()));
      } else if (part instanceof ColumnName column) {
        columns.addAll(column.parts());
      } else if (part instanceof TableReference reference) {
        QualifiedName name = reference.name();
        if (name.database().isPresent() || !commonTableNames.contains(name.table())) {
          tables.add(name.resolve(database));
        }
      }
      for (RecordComponent component : part.getClass().getRecordComponents()) {
        collectNames(componentValue(part, component), database, commonTableNames);
      }
    }
  }

  private static final Package SYNTAX_TREE_PACKAGE = NamesInText.class.getPackage();

  static Object componentValue(Object part, RecordComponent component) {
    try {
      return component.getAccessor().invoke(part);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "Cannot read this record component of a parsed query: " + component, e);
    }
  }

  /** Returns the databases that qualify the tables which a statement reads or changes. */
  public static Set<String> databasesIn(Statement statement) {
    Set<String> databases = new HashSet<>();
    List<Object> pending = new ArrayList<>(List.of(statement));
    while (!pending.isEmpty()) {
      Object part = pending.remove(pending.size() - 1);
      if (part instanceof QualifiedName name) {
        name.database().ifPresent(databases::add);
      } else if (part instanceof Collection<?> parts) {
        pending.addAll(parts);
      } else if (part instanceof Optional<?> optional) {
        optional.ifPresent(pending::add);
      } else if (part instanceof Record && !(part instanceof Query.SelectItem.AllColumns)) {
        for (RecordComponent component : part.getClass().getRecordComponents()) {
          pending.add(componentValue(part, component));
        }
      }
    }
    return databases;
  }
}
