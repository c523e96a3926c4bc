package io.nyala.inprocess.limits;

import static io.nyala.inprocess.limits.ScaledStatement.deep;
import static io.nyala.inprocess.limits.ScaledStatement.wide;

import io.nyala.inprocess.differential.QueryLab;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Builds deep and wide statements that call a function. */
final class GrowingCalls {
  private static final List<String> ARGUMENTS =
      List.of("a", "s", "x", "b", "d", "ts", "y", "list", "pairs", "1", "0.5", "'day'");
  private static final int MAX_ARGUMENTS = 4;
  private static final int TRIES_PER_COUNT = 40;

  private final QueryLab lab;
  private final boolean nestsLaterArguments;
  private final Map<String, DataType> types = new LinkedHashMap<>();

  /** Unless {@code nestsLaterArguments} is set, calls are nested only in their first argument. */
  GrowingCalls(QueryLab lab, boolean nestsLaterArguments) {
    this.nestsLaterArguments = nestsLaterArguments;
    this.lab = lab;
    for (String argument : ARGUMENTS) {
      types.put(argument, lab.plan("select " + argument + " from t").columns().getFirst().type());
    }
  }

  /** Returns no statement if the function takes none of the tried arguments. */
  List<ScaledStatement> of(FunctionDefinition function, Random random) {
    return findArguments(function, random)
        .map(arguments -> statements(function, arguments, random))
        .orElse(List.of());
  }

  private List<ScaledStatement> statements(
      FunctionDefinition function, List<String> arguments, Random random) {
    List<ScaledStatement> statements = new ArrayList<>();
    String first = arguments.getFirst();
    String varied = call(function, replace(arguments, 0, "if(a = #, null, " + first + ")"));
    switch (function.kind()) {
      case SCALAR -> {
        statements.add(nest(function, arguments, 0));
        int other = random.nextInt(arguments.size());
        if (nestsLaterArguments
            && other > 0
            && Character.isLetter(arguments.get(other).charAt(0))) {
          statements.add(nest(function, arguments, other));
        }
        List<String> many = new ArrayList<>(arguments);
        many.addAll(Collections.nCopies(2 * MAX_ARGUMENTS, arguments.getLast()));
        if (isAccepted(function, many)) {
          String more = String.join(", ", Collections.nCopies(2, arguments.getLast()));
          many.add("@");
          statements.add(wide(10, query(function, call(function, many)), more, ", "));
        }
      }
      case TABLE -> statements.add(wide(2, "select 1 from t @", lateralView(varied), " "));
      default -> statements.add(wide(4, "select @ from t", varied, ", "));
    }
    return statements;
  }

  /** Nests calls in one argument. A result of another type decides between NULL and the column. */
  private ScaledStatement nest(FunctionDefinition function, List<String> arguments, int position) {
    String argument = arguments.get(position);
    String call = call(function, replace(arguments, position, "@"));
    boolean fits = function.resolve(typesOf(arguments)).returnType().equals(types.get(argument));
    String level = fits ? call : "if(" + call + " is null, null, " + argument + ")";
    return deep(4, "select @ from t", level, argument);
  }

  private Optional<List<String>> findArguments(FunctionDefinition function, Random random) {
    for (int count : new int[] {2, 3, 1, MAX_ARGUMENTS}) {
      for (int i = 0; i < TRIES_PER_COUNT; i++) {
        List<String> arguments = new ArrayList<>();
        arguments.add(ARGUMENTS.get(random.nextInt(ARGUMENTS.indexOf("1"))));
        while (arguments.size() < count) {
          arguments.add(
              i % 4 == 0 ? arguments.getFirst() : ARGUMENTS.get(random.nextInt(ARGUMENTS.size())));
        }
        if (isAccepted(function, arguments)) {
          return Optional.of(arguments);
        }
      }
    }
    return Optional.empty();
  }

  private boolean isAccepted(FunctionDefinition function, List<String> arguments) {
    try {
      // The first check is much faster, and refuses most arguments.
      return function.resolve(typesOf(arguments)) != null && canPlan(function, arguments);
    } catch (NyalaException e) {
      return false;
    }
  }

  private boolean canPlan(FunctionDefinition function, List<String> arguments) {
    try {
      return !lab.plan(query(function, call(function, arguments))).columns().isEmpty();
    } catch (NyalaException e) {
      return false;
    }
  }

  private List<DataType> typesOf(List<String> arguments) {
    return arguments.stream().map(types::get).toList();
  }

  private static String query(FunctionDefinition function, String call) {
    return switch (function.kind()) {
      case TABLE -> "select 1 from t " + lateralView(call).replace("#", "");
      default -> "select " + call + " from t";
    };
  }

  private static String lateralView(String call) {
    return "lateral view outer " + call + " v#";
  }

  private static String call(FunctionDefinition function, List<String> arguments) {
    String call = "`" + function.name() + "`(" + String.join(", ", arguments) + ")";
    return switch (function.kind()) {
      case WINDOW -> call + " over (order by a)";
      default -> call;
    };
  }

  private static List<String> replace(List<String> arguments, int position, String text) {
    List<String> replaced = new ArrayList<>(arguments);
    replaced.set(position, text);
    return replaced;
  }
}
