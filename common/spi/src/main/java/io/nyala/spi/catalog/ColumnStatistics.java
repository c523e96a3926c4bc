package io.nyala.spi.catalog;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * Statistics of one column over a table or partition. Unknown values are empty.
 *
 * @param distinctValues number of distinct values
 * @param nulls number of rows in which the column is NULL
 * @param low smallest value, as an object of the Java class that {@link
 *     io.nyala.spi.expression.Expression.Literal} uses for the column's type
 * @param high largest value, in the same form
 */
public record ColumnStatistics(
    OptionalLong distinctValues,
    OptionalLong nulls,
    OptionalDouble averageLength,
    Optional<Object> low,
    Optional<Object> high,
    Optional<Histogram> histogram) {
  public static final ColumnStatistics UNKNOWN =
      new ColumnStatistics(
          OptionalLong.empty(),
          OptionalLong.empty(),
          OptionalDouble.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
}
