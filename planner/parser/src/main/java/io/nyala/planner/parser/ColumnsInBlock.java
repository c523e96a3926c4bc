package io.nyala.planner.parser;

import io.nyala.planner.parser.Query.SelectItem;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The columns that one SELECT may take from a relation of its FROM clause, judging by the text. */
public final class ColumnsInBlock {
  private final String alias;
  private final Set<String> names = new HashSet<>();
  private boolean hasStar;

  /**
   * Collects the names. In subqueries, only names with the relation's alias count.
   *
   * @param sortKeys the keys of ORDER BY, where an alias of the SELECT list hides a column
   */
  public ColumnsInBlock(Query.Select select, List<SqlExpression> sortKeys, String alias) {
    this.alias = alias;
    collect(select, false);
    Set<List<String>> itemAliases = new HashSet<>();
    for (SelectItem item : select.items()) {
      if (item instanceof SelectItem.Expression expression) {
        expression.alias().ifPresent(name -> itemAliases.add(List.of(name.name())));
      }
    }
    for (SqlExpression key : sortKeys) {
      if (!(key instanceof ColumnName name && itemAliases.contains(name.parts()))) {
        collect(key, false);
      }
    }
  }

  public boolean contains(String column) {
    return hasStar || names.contains(column);
  }

  private void collect(Object part, boolean isInSubquery) {
    if (part instanceof Collection<?> parts) {
      parts.forEach(each -> collect(each, isInSubquery));
    } else if (part instanceof Map<?, ?> map) {
      collect(map.values(), isInSubquery);
    } else if (part instanceof Optional<?> optional) {
      optional.ifPresent(each -> collect(each, isInSubquery));
    } else if (part instanceof ColumnName name) {
      if (name.parts().size() > 1 && name.parts().get(0).equals(alias)) {
        names.add(name.parts().get(1));
      } else if (!isInSubquery && name.parts().size() == 1) {
        names.add(name.lastPart());
      }
    } else if (part instanceof SelectItem.AllColumns all) {
      hasStar |= !isInSubquery && all.qualifier().map(t -> t.table().equals(alias)).orElse(true);
    } else if (part instanceof SqlExpression.Star star) {
      hasStar |= !isInSubquery && star.table().map(alias::equals).orElse(true);
    } else if (part instanceof SqlExpression.Call call && call.star()) {
      hasStar |= !isInSubquery && (call.distinct() || !call.name().equals("count"));
    } else if (part instanceof Query.JoinCondition.Using using && !isInSubquery) {
      using.columns().forEach(column -> names.add(column.name()));
    } else if (part.getClass().isRecord()
        && part.getClass().getPackage() == Query.class.getPackage()
        && !(part instanceof Query.Relation.Reshaped)
        && !(part instanceof Query.Relation.DerivedTable)) {
      for (RecordComponent component : part.getClass().getRecordComponents()) {
        collect(NamesInText.componentValue(part, component), isInSubquery || part instanceof Query);
      }
    }
  }
}
