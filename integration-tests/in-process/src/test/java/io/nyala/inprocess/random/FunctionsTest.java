package io.nyala.inprocess.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.guard.BuildWatch;
import io.nyala.inprocess.differential.DuckDbTables;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.inprocess.differential.RowComparison;
import io.nyala.inprocess.random.Functions.Family;
import io.nyala.inprocess.random.Functions.Function;
import io.nyala.spi.catalog.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each function gives DuckDB's values for the columns of a table, compiled and interpreted. */
@Tag("ci")
class FunctionsTest {
  private static final int ROWS = 300;
  private static final int CALLS = 20;

  @Test
  void answerAsDuckDb() throws Exception {
    List<String> differences = new ArrayList<>();
    int refused = 0;
    try (QueryLab lab = new QueryLab(1024);
        DuckDbTables duck = new DuckDbTables()) {
      List<Sql> calls = calls(RandomTables.load(lab, duck));
      RandomTables.load(lab, duck, "many", ROWS);
      for (int from = 0; from < calls.size(); from += CALLS) {
        List<Sql> some = calls.subList(from, Math.min(calls.size(), from + CALLS));
        List<List<List<@Nullable Object>>> answers = new ArrayList<>();
        for (boolean compiled : new boolean[] {false, true}) {
          lab.withOptions(
              new QueryOptions(0, 0, compiled, false, 1, 0, Set.of(), new BuildWatch(List.of())));
          answers.add(RowComparison.of(lab.run(query(some, Sql::hive))));
        }
        for (int i = 0; i < some.size(); i++) {
          Sql call = some.get(i);
          List<List<@Nullable Object>> expected;
          try {
            expected = duck.rows(query(List.of(call), Sql::duck));
          } catch (SQLException e) {
            refused++; // an overflow
            continue;
          }
          for (List<List<@Nullable Object>> answer : answers) {
            Optional<String> difference = RowComparison.difference(column(answer, i), expected);
            difference.ifPresent(text -> differences.add(call.hive() + ": " + text));
          }
        }
      }
      assertThat(refused).isLessThan(calls.size() / 10);
    }
    assertThat(differences).isEmpty();
  }

  private static String query(List<Sql> calls, java.util.function.Function<Sql, String> dialect) {
    StringBuilder text = new StringBuilder("select a0.id");
    calls.forEach(call -> text.append(", ").append(dialect.apply(call)));
    return text.append(" from many a0").toString();
  }

  private static List<List<@Nullable Object>> column(
      List<List<@Nullable Object>> rows, int position) {
    List<List<@Nullable Object>> pairs = new ArrayList<>();
    for (List<@Nullable Object> row : rows) {
      List<@Nullable Object> pair = new ArrayList<>();
      pair.add(row.get(0));
      pair.add(row.get(position + 1));
      pairs.add(pair);
    }
    return pairs;
  }

  /** So many of each function that every column is each of its arguments. */
  private static List<Sql> calls(List<Column> columns) {
    List<Sql> calls = new ArrayList<>();
    for (Function function : Functions.ALL) {
      List<List<Sql>> candidates = new ArrayList<>();
      for (Family family : function.parameters()) {
        candidates.add(
            columns.stream()
                .filter(column -> family.contains(column.type()))
                .map(column -> Sql.of("a0." + column.name()))
                .toList());
      }
      int most = candidates.stream().mapToInt(List::size).max().orElse(1);
      for (int i = 0; i < most; i++) {
        Sql[] arguments = new Sql[candidates.size()];
        for (int k = 0; k < arguments.length; k++) {
          arguments[k] = candidates.get(k).get((i + k) % candidates.get(k).size());
        }
        calls.add(Sql.format(function.hive(), function.duck(), arguments));
      }
    }
    return calls;
  }
}
