package io.nyala.semantics.function;

import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Creates errors about arguments in Hive's wording, and chooses among overloads with fixed types.
 */
public final class Arguments {
  private Arguments() {}

  /** Creates the error for argument types that no overload accepts. */
  public static NyalaException wrongTypes(
      String name, List<? extends DataType> actual, String choices) {
    return new NyalaException(
        ErrorCode.ARGUMENT_TYPE,
        "Wrong arguments '"
            + name
            + "': No matching method for "
            + name
            + " with "
            + describeTypes(actual)
            + ". Possible choices: "
            + choices);
  }

  /** Creates the error for a wrong number of arguments. */
  public static NyalaException wrongCount(String name, String expected, int actual) {
    return new NyalaException(
        ErrorCode.ARGUMENT_COUNT,
        "Arguments length mismatch '"
            + name
            + "': "
            + name
            + " requires "
            + expected
            + " argument(s), got "
            + actual);
  }

  /**
   * Checks the number of arguments. Throws ARGUMENT_COUNT if it is below {@code minCount} or above
   * {@code maxCount}.
   */
  public static void count(
      String name, List<? extends DataType> actual, int minCount, int maxCount) {
    int n = actual.size();
    if (n < minCount || n > maxCount) {
      String expected =
          minCount == maxCount
              ? String.valueOf(minCount)
              : maxCount == Integer.MAX_VALUE
                  ? "at least " + minCount
                  : minCount + " to " + maxCount;
      throw wrongCount(name, expected, n);
    }
  }

  /**
   * Returns a rule that chooses the overload with the cheapest implicit conversions. If several are
   * equally cheap, the first one listed wins.
   */
  public static SignatureRule overloads(List<Signature> overloads) {
    return (name, actual) -> {
      Signature best = null;
      int bestCost = Integer.MAX_VALUE;
      boolean countFits = false;
      for (Signature overload : overloads) {
        List<DataType> formal = overload.parameterTypes();
        if (formal.size() == actual.size()) {
          countFits = true;
          int cost = cost(actual, formal);
          if (cost < bestCost) {
            best = overload;
            bestCost = cost;
          }
        }
      }
      if (best != null) {
        return best;
      }
      if (!countFits) {
        throw wrongCount(name, describeArgumentCounts(overloads), actual.size());
      }
      throw wrongTypes(name, actual, describeOverloads(name, overloads));
    };
  }

  private static int cost(List<DataType> actual, List<DataType> formal) {
    int total = 0;
    for (int i = 0; i < actual.size(); i++) {
      int cost = TypeCoercion.conversionCost(actual.get(i), formal.get(i));
      if (cost < 0) {
        return Integer.MAX_VALUE;
      }
      total += cost;
    }
    return total;
  }

  private static String describeArgumentCounts(List<Signature> overloads) {
    return overloads.stream()
        .map(overload -> overload.parameterTypes().size())
        .distinct()
        .sorted()
        .map(String::valueOf)
        .collect(Collectors.joining(" or "));
  }

  private static String describeOverloads(String name, List<Signature> overloads) {
    List<String> choices = new ArrayList<>();
    for (Signature overload : overloads) {
      choices.add(name + describeTypes(overload.parameterTypes()));
    }
    return String.join("  ", choices);
  }

  private static String describeTypes(List<? extends DataType> types) {
    return types.stream().map(DataType::hiveName).collect(Collectors.joining(", ", "(", ")"));
  }
}
