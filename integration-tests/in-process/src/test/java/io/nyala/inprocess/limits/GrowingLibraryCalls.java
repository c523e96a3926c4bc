package io.nyala.inprocess.limits;

import static io.nyala.inprocess.limits.ScaledStatement.deep;
import static io.nyala.inprocess.limits.ScaledStatement.wide;

import io.nyala.planner.testing.TestFunctions;
import io.nyala.server.function.LibraryFunctions;
import io.nyala.spi.function.UserFunctionKind;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds deep and wide statements that call the functions of Hive's library, such as those for
 * geometries and sketches. They run in worker processes, which these tests lack. So the statements
 * are only planned, and each function takes and returns numbers.
 */
final class GrowingLibraryCalls {
  private GrowingLibraryCalls() {}

  static TestFunctions catalog() {
    TestFunctions functions = new TestFunctions();
    LibraryFunctions.names().forEach(name -> functions.addToLibrary(name, kindOf(name)));
    return functions;
  }

  private static UserFunctionKind kindOf(String name) {
    String className = LibraryFunctions.find(name).orElseThrow().className();
    if (className.contains("UDAF") || className.contains("_Aggr_")) {
      return UserFunctionKind.AGGREGATE;
    }
    return className.endsWith("UDTF") ? UserFunctionKind.TABLE : UserFunctionKind.SCALAR;
  }

  /** Returns a statement for each function, followed by {@link #inClauses}. */
  static List<ScaledStatement> all() {
    List<ScaledStatement> statements = new ArrayList<>();
    for (String name : LibraryFunctions.names()) {
      statements.add(
          switch (kindOf(name)) {
            case SCALAR -> deep(4, "select @ from t", name + "(@, a)", "a");
            case TABLE -> wide(2, "select 1 from t @", "lateral view " + name + "(a + #) v#", " ");
            default -> wide(4, "select @ from t", name + "(a + #)", ", ");
          });
    }
    statements.addAll(inClauses());
    return statements;
  }

  /** The planner moves these calls out of each clause, whatever the function is. */
  static List<ScaledStatement> inClauses() {
    return List.of(
        wide(20, "select @ from t", "st_point(a, #)", ", "),
        wide(20, "select a from t where @", "st_x(a + #) > 0", " and "),
        // Each call that waits for an earlier one adds plan steps, as a join does.
        wide(10, "select coalesce(@, 0) from t", "st_x(a + #)", ", "),
        wide(10, "select a from t where @", "st_x(a + #) > 0", " or "),
        wide(10, "select case @ end from t", "when st_x(a + #) > 0 then st_y(a + #)", " "),
        wide(20, "select case @ end from t", "when a = # then st_y(a + #)", " "),
        wide(20, "select case @ else st_y(a) end from t", "when a = # then #", " "),
        wide(20, "select count(*) from t group by @", "st_x(a + #)", ", "),
        wide(20, "select a from t order by @", "st_x(a + #)", ", "),
        wide(20, "select 1 from t x join t y on @", "st_x(x.a + #) = st_y(y.a)", " and "),
        wide(20, "select 1 from t x left join t y on @", "st_x(y.a + #) < x.a", " or "),
        wide(20, "select s, @ from t group by s", "ds_hll_estimate(ds_hll_sketch(a + #))", ", "),
        wide(4, "select @ from t", "ds_hll_sketch(distinct a + #)", ", "),
        wide(20, "select @ from t", "ds_hll_sketch(a + #) over (order by a)", ", "),
        deep(
            5,
            "select * from (@) z",
            "select st_x(a) a from (@) q where a > #",
            "select a from t"));
  }
}
