package io.nyala.storage.iceberg.statistics;

import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.statistics.ColumnSummary;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the statistics of a column and the key-value properties of a blob in a Puffin
 * file, Iceberg's format for statistics. The blob holds the column's theta sketch, which estimates
 * the number of distinct values. The table's metadata has a copy of the properties, so the planner
 * never opens a Puffin file.
 */
final class BlobProperties {
  /** The key for the number of distinct values, as defined in the Puffin specification. */
  private static final String DISTINCT_VALUES_KEY = "ndv";

  private static final String NULL_FRACTION_KEY = "nyala.null-fraction";
  private static final String AVERAGE_LENGTH_KEY = "nyala.average-length";

  /**
   * The key for a column's minimum. The minimum and maximum (the bounds) are stored as numbers:
   * days since 1970 for dates, and seconds since 1970 for timestamps.
   */
  private static final String LOWER_BOUND_KEY = "nyala.low";

  private static final String UPPER_BOUND_KEY = "nyala.high";

  private BlobProperties() {}

  static Map<String, String> toProperties(long distinctValues, @Nullable ColumnSummary summary) {
    Map<String, String> properties = new HashMap<>();
    properties.put(DISTINCT_VALUES_KEY, Long.toString(distinctValues));
    if (summary == null || summary.rowCount() == 0) {
      return properties;
    }
    properties.put(
        NULL_FRACTION_KEY, Double.toString((double) summary.nullCount() / summary.rowCount()));
    if (summary.maxLength() > 0) {
      properties.put(AVERAGE_LENGTH_KEY, Double.toString(summary.averageLength()));
    }
    if (summary.low() != null && summary.high() != null) {
      properties.put(LOWER_BOUND_KEY, formatBound(summary.low()));
      properties.put(UPPER_BOUND_KEY, formatBound(summary.high()));
    }
    return properties;
  }

  private static String formatBound(Object bound) {
    return bound instanceof TimestampValue time ? Long.toString(time.seconds()) : bound.toString();
  }

  /**
   * Returns the statistics of a column. A statistic is unknown if its property is missing or is not
   * a number.
   *
   * @param rows the number of rows that the table has now
   * @param areBoundsValid false if rows may have been added since the statistics were computed. The
   *     minimum and maximum are then left unknown
   */
  static ColumnStatistics toStatistics(
      Map<String, String> properties, Type type, long rows, boolean areBoundsValid) {
    Optional<Double> distinct =
        parseNumber(properties, DISTINCT_VALUES_KEY).filter(count -> count >= 0);
    Optional<Double> nullFraction =
        parseNumber(properties, NULL_FRACTION_KEY).filter(part -> part >= 0 && part <= 1);
    Optional<Double> length =
        parseNumber(properties, AVERAGE_LENGTH_KEY).filter(average -> average >= 0);
    return new ColumnStatistics(
        distinct
            .map(count -> OptionalLong.of(Math.min(rows, Math.round(count))))
            .orElse(OptionalLong.empty()),
        nullFraction
            .map(part -> OptionalLong.of(Math.round(part * rows)))
            .orElse(OptionalLong.empty()),
        length.map(OptionalDouble::of).orElse(OptionalDouble.empty()),
        parseNumber(properties, LOWER_BOUND_KEY)
            .filter(low -> areBoundsValid)
            .flatMap(low -> toBoundValue(type, low)),
        parseNumber(properties, UPPER_BOUND_KEY)
            .filter(high -> areBoundsValid)
            .flatMap(high -> toBoundValue(type, high)),
        Optional.empty());
  }

  private static Optional<Double> parseNumber(Map<String, String> properties, String name) {
    try {
      return Optional.ofNullable(properties.get(name))
          .map(Double::valueOf)
          .filter(Double::isFinite);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static Optional<Object> toBoundValue(Type type, double value) {
    return switch (type.typeId()) {
      case INTEGER, LONG, DATE -> Optional.of((long) value);
      case FLOAT, DOUBLE -> Optional.of(value);
      case DECIMAL -> Optional.of(BigDecimal.valueOf(value));
      case TIMESTAMP, TIMESTAMP_NANO -> Optional.of(new TimestampValue((long) value, 0));
      default -> Optional.empty();
    };
  }
}
