package io.nyala.inprocess.noninterference;

import io.nyala.inprocess.random.Choices;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Calls of every function that there is, also of those that no other engine could check: what comes
 * of them is compared between databases only.
 */
final class RandomCalls {
  /** What they give depends on the order of rows, or is an estimate that does. */
  private static final Set<String> ORDERED =
      Set.of(
          "collect_list",
          "percentile_approx",
          "approx_value_at",
          "histogram_numeric",
          "ngrams",
          "context_ngrams");

  private static final List<FunctionDefinition> FUNCTIONS =
      BuiltInFunctions.registry().functions().stream()
          .filter(
              function ->
                  function.kind() == FunctionKind.SCALAR
                      || function.kind() == FunctionKind.AGGREGATE)
          .filter(function -> function.properties().deterministic())
          .filter(function -> function.name().matches("[a-z_0-9]+"))
          .filter(function -> !ORDERED.contains(function.name()))
          .sorted(Comparator.comparing(FunctionDefinition::name))
          .toList();

  private static final int ATTEMPTS = 200;
  private static final int MOST_ARGUMENTS = 4;

  private record Argument(String text, DataType type) {}

  private static final List<Argument> CONSTANTS =
      List.of(
          new Argument("'a'", DataType.STRING),
          new Argument("'$.s'", DataType.STRING),
          new Argument("'yyyy-MM'", DataType.STRING),
          new Argument("2", DataType.INT),
          new Argument("0.5", new DataType.DecimalType(1, 1)),
          new Argument("true", DataType.BOOLEAN));

  /** Columns of {@code r}, whose values have parts. */
  private static final List<Argument> NESTED =
      List.of(
          new Argument("k", DataType.INT),
          new Argument("sa", new DataType.ArrayType(DataType.STRING)),
          new Argument("st.dt", DataType.DATE),
          new Argument("st.l", DataType.BIGINT),
          new Argument("mp", new DataType.MapType(DataType.STRING, DataType.STRING)),
          new Argument("mp['s']", DataType.STRING),
          new Argument("bi", DataType.BINARY));

  private RandomCalls() {}

  /** A query with one, of a table with parts or without. */
  static String query(List<Column> columns, Choices choices) {
    boolean nested = choices.oneIn(3);
    List<Argument> arguments = new ArrayList<>(nested ? NESTED : CONSTANTS);
    if (!nested) {
      columns.forEach(column -> arguments.add(new Argument(column.name(), column.type())));
    }
    String table = nested ? "r" : choices.of("t", "m", "u", "tv");
    FunctionDefinition function = choices.of(FUNCTIONS);
    for (int i = 0; i < ATTEMPTS; i++) {
      List<Argument> given = new ArrayList<>();
      for (int left = choices.below(MOST_ARGUMENTS + 1); left > 0; left--) {
        given.add(choices.of(arguments));
      }
      if (accepts(function, given)) {
        String call =
            function.name()
                + "("
                + String.join(", ", given.stream().map(Argument::text).toList())
                + ")";
        return function.kind() == FunctionKind.AGGREGATE
            ? "select g, " + call + " from " + table + " group by g"
            : "select " + call + " from " + table;
      }
    }
    return "select " + choices.of(arguments).text() + " from " + table;
  }

  private static boolean accepts(FunctionDefinition function, List<Argument> given) {
    try {
      function.resolve(given.stream().map(Argument::type).toList());
      return true;
    } catch (NyalaException e) {
      return false;
    }
  }
}
