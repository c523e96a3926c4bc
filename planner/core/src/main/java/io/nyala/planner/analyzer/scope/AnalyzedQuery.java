package io.nyala.planner.analyzer.scope;

import java.util.List;
import org.apache.calcite.rel.RelNode;

/**
 * An analysed query: its relational tree, and its columns under the names by which an enclosing
 * query can refer to them. A field's qualifier is the table alias in its result label, such as
 * {@code t} in the label {@code t.a} that {@code SELECT *} produces. The qualifier is empty for
 * expressions.
 */
public record AnalyzedQuery(RelNode rel, List<Field> fields) {
  public AnalyzedQuery {
    fields = List.copyOf(fields);
  }
}
