package io.nyala.semantics.builtin;

import io.nyala.semantics.function.FunctionProperties;
import io.nyala.semantics.function.FunctionRegistry;
import io.nyala.semantics.function.FunctionTable;
import io.nyala.spi.expression.Expression;
import java.util.stream.Stream;

/** Holds the registry of the built-in SQL functions, which are available in every session. */
public final class BuiltInFunctions {
  private static final FunctionRegistry REGISTRY = createRegistry();

  private BuiltInFunctions() {}

  /** Returns the registry of all built-in functions. */
  public static FunctionRegistry registry() {
    return REGISTRY;
  }

  private static FunctionRegistry createRegistry() {
    FunctionTable table = new FunctionTable();
    ArithmeticFunctions.addTo(table);
    ComparisonFunctions.addTo(table);
    StringFunctions.addTo(table);
    MathFunctions.addTo(table);
    DateFunctions.addTo(table);
    MaskFunctions.addTo(table);
    HashFunctions.addTo(table);
    IcebergFunctions.addTo(table);
    DocumentFunctions.addTo(table);
    FormatFunctions.addTo(table);
    MiscFunctions.addTo(table);
    NestedFunctions.addTo(table);
    UnionFunctions.addTo(table);
    ArrayFunctions.addTo(table);
    PlannerImplementedFunctions.addTo(table);
    AggregateFunctions.addTo(table);
    RefusedFunctions.addTo(table);
    table.startExtensions();
    ImpalaFunctions.addTo(table);
    ImpalaDateFunctions.addTo(table);
    ImpalaForms.addTo(table);
    return table.build();
  }

  /** Returns the properties of each function that an expression calls. */
  public static Stream<FunctionProperties> calledIn(Expression expression) {
    return expression
        .find(Expression.Call.class)
        .map(call -> registry().get(call.name()).properties());
  }
}
