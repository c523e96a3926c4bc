package io.nyala.storage.jdbc.sql;

import io.nyala.spi.expression.Expression.Literal;
import io.nyala.storage.jdbc.dialect.DatabaseColumn;
import io.nyala.storage.jdbc.dialect.DatabaseDialect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A SELECT in the SQL dialect of a remote database.
 *
 * @param fromAndWhere the FROM and WHERE clauses; present only if the SELECT just filters and
 *     projects the rows of one table. Only such a SELECT can be split
 */
public record TranslatedSelect(
    DatabaseDialect dialect, BoundSql sql, Optional<BoundSql> fromAndWhere, boolean hasWhere) {

  public boolean isSplittable() {
    return fromAndWhere.isPresent();
  }

  /** Returns the query for the least and the greatest value of a column in the selected rows. */
  public BoundSql minMaxQuery(DatabaseColumn column) {
    String name = nameOf(column);
    return BoundSql.concat(
        "SELECT MIN(" + name + "), MAX(" + name + ")", fromAndWhere.orElseThrow());
  }

  /**
   * Returns one SELECT for each range of a column. Each row belongs to exactly one range: the first
   * range has no lower bound and includes the NULLs, and the last range has no upper bound.
   *
   * @param cuts the values at which the second and later ranges begin, ascending
   */
  public List<BoundSql> splitAt(DatabaseColumn column, List<Literal> cuts) {
    if (cuts.isEmpty()) {
      return List.of(sql);
    }
    String name = nameOf(column);
    List<BoundSql> selects = new ArrayList<>();
    for (int i = 0; i <= cuts.size(); i++) {
      BoundSql range;
      if (i == 0) {
        range =
            BoundSql.concat(
                "(" + name + " < ", parameter(cuts.get(0)), " OR " + name + " IS NULL)");
      } else {
        range = BoundSql.concat(name + " >= ", parameter(cuts.get(i - 1)));
        if (i < cuts.size()) {
          range = BoundSql.concat(range, " AND " + name + " < ", parameter(cuts.get(i)));
        }
      }
      selects.add(BoundSql.concat(sql, hasWhere ? " AND " : " WHERE ", range));
    }
    return selects;
  }

  private BoundSql parameter(Literal value) {
    return new BoundSql(dialect.placeholder(value.type()), List.of(value));
  }

  private String nameOf(DatabaseColumn column) {
    return "t0." + dialect.quote(column.name());
  }
}
