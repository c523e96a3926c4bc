package io.nyala.benchmarks.sidebyside;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares a query result with DuckDB's result, which counts as correct. Rows are compared as
 * multisets, because ORDER BY does not determine the order of ties.
 *
 * <p>Strings and integers must be equal, and doubles must agree to a relative error of 1e-9.
 *
 * <p>The engines have different rules for the scale of quotients and averages. Two decimals are
 * therefore compared at the smaller of their scales. Where DuckDB returns a double and the other
 * engine a decimal, the two values may differ by one unit in the decimal's last place, for example
 * by 0.01 at a scale of 2.
 */
public final class AnswerComparison {
  private static final double RELATIVE_TOLERANCE = 1e-9;

  private AnswerComparison() {}

  /** Returns a description of the first difference; empty if the results are equal. */
  public static Optional<String> difference(
      List<List<@Nullable Object>> actual, List<List<@Nullable Object>> expected) {
    if (actual.size() != expected.size()) {
      return Optional.of(actual.size() + " rows, DuckDB has " + expected.size());
    }
    List<List<@Nullable Object>> left = sorted(actual);
    List<List<@Nullable Object>> right = sorted(expected);
    for (int i = 0; i < left.size(); i++) {
      if (!areEqual(left.get(i), right.get(i))) {
        return Optional.of("row " + left.get(i) + ", DuckDB has " + right.get(i));
      }
    }
    return Optional.empty();
  }

  private static List<List<@Nullable Object>> sorted(List<List<@Nullable Object>> rows) {
    return rows.stream()
        .map(row -> Map.entry(sortKey(row), row))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /**
   * Returns a string by which rows are sorted before the comparison. It contains the row's
   * non-numeric values, followed by its numbers in rounded form. Rounding makes rows that differ
   * only within the tolerance sort to the same position.
   */
  private static String sortKey(List<@Nullable Object> row) {
    StringBuilder key = new StringBuilder();
    for (Object value : row) {
      if (!(value instanceof Number)) {
        key.append(value).append('\u0001');
      }
    }
    for (Object value : row) {
      if (value instanceof Number number) {
        key.append(String.format(Locale.ROOT, "%+030.3f", number.doubleValue())).append('\u0001');
      }
    }
    return key.toString();
  }

  private static boolean areEqual(List<@Nullable Object> actual, List<@Nullable Object> expected) {
    if (actual.size() != expected.size()) {
      return false;
    }
    for (int i = 0; i < actual.size(); i++) {
      if (!areEqual(actual.get(i), expected.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean areEqual(@Nullable Object actual, @Nullable Object expected) {
    if (actual == null || expected == null) {
      return actual == expected;
    }
    if (actual instanceof BigDecimal a && expected instanceof BigDecimal b) {
      int scale = Math.min(a.scale(), b.scale());
      return a.setScale(scale, RoundingMode.HALF_UP)
              .compareTo(b.setScale(scale, RoundingMode.HALF_UP))
          == 0;
    }
    if (actual instanceof Number a && expected instanceof Number b) {
      double unitInLastPlace = a instanceof BigDecimal decimal ? Math.pow(10, -decimal.scale()) : 0;
      double x = a.doubleValue();
      double y = b.doubleValue();
      double tolerance =
          Math.max(unitInLastPlace, RELATIVE_TOLERANCE * Math.max(Math.abs(x), Math.abs(y)));
      return Math.abs(x - y) <= tolerance;
    }
    return actual.toString().equals(expected.toString());
  }
}
