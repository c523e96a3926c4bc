package io.nyala.storage.delta;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.pushdown.PushedConditionTranslator;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Translates the pushed-down conditions of a scan into a test of the statistics that the log has
 * for a file. The test is false only if no row of the file can match. Missing or unreadable
 * statistics decide nothing. These bounds are deliberately not used:
 *
 * <ul>
 *   <li>FLOAT and DOUBLE, because writers treat NaN differently
 *   <li>DECIMAL with more than 15 digits, because some writers round it to a DOUBLE
 *   <li>CHAR, because the bounds are padded
 *   <li>instants before 1973, because Spark cuts the seconds off old zone offsets
 * </ul>
 */
final class FileBounds extends PushedConditionTranslator<Predicate<JsonNode>> {
  private static final int MAX_EXACT_DIGITS = 15;
  private static final Instant FIRST_EXACT_INSTANT = Instant.parse("1973-01-01T00:00:00Z");

  private final List<ScanColumn> columns;
  private final DeltaSchema schema;

  private FileBounds(ScanSpec scan, DeltaSchema schema) {
    super(scan.outputColumns());
    this.columns = scan.outputColumns();
    this.schema = schema;
  }

  /** Returns the test whether a file can have rows for a scan; empty if statistics cannot tell. */
  static Optional<Predicate<LoggedFile>> of(ScanSpec scan, DeltaSchema schema) {
    return Optional.ofNullable(new FileBounds(scan, schema).translate(scan))
        .map(
            test ->
                file -> {
                  try {
                    return file.statistics() == null
                        || test.test(DeltaSchema.JSON.readTree(file.statistics()));
                  } catch (JsonProcessingException | DateTimeException | NumberFormatException e) {
                    return true;
                  }
                });
  }

  /** Returns the number of rows in a file, including the deleted rows; -1 if it is unknown. */
  static long rowCountOf(@Nullable String statistics) {
    if (statistics == null) {
      return -1;
    }
    try (JsonParser parser = DeltaSchema.JSON.createParser(statistics)) {
      parser.nextToken();
      for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
        if (key.equals("numRecords")) {
          return parser.nextLongValue(-1);
        }
        parser.nextToken();
        parser.skipChildren();
      }
      return -1;
    } catch (IOException e) {
      return -1;
    }
  }

  @Override
  protected Predicate<JsonNode> and(Predicate<JsonNode> left, Predicate<JsonNode> right) {
    return left.and(right);
  }

  @Override
  protected Predicate<JsonNode> or(Predicate<JsonNode> left, Predicate<JsonNode> right) {
    return left.or(right);
  }

  /** Returns the key of a column in the statistics; null if the column has none. */
  private @Nullable String keyOf(int column) {
    ScanColumn scanned = columns.get(column);
    return scanned.type().isNested() || schema.partitionColumns().contains(scanned.ordinal())
        ? null
        : schema.fields().get(scanned.ordinal()).physicalName();
  }

  @Override
  protected @Nullable Predicate<JsonNode> nullCondition(int column, boolean negated) {
    String key = keyOf(column);
    if (key == null) {
      return null;
    }
    return statistics -> {
      JsonNode nulls = statistics.path("nullCount").path(key);
      return !nulls.isIntegralNumber()
          || nulls.asLong() != (negated ? statistics.path("numRecords").asLong(-1) : 0);
    };
  }

  @Override
  protected @Nullable Predicate<JsonNode> comparisonCondition(
      Comparison comparison, int column, Object literal) {
    String key = keyOf(column);
    BoundOrder order = orderAgainst(columns.get(column).type(), literal);
    if (key == null || order == null) {
      return null;
    }
    ToIntFunction<JsonNode> minimum =
        statistics -> order.compare(statistics.path("minValues").path(key), false);
    ToIntFunction<JsonNode> maximum =
        statistics -> order.compare(statistics.path("maxValues").path(key), true);
    return requireNonNull(nullCondition(column, true))
        .and(
            statistics ->
                switch (comparison) {
                  case EQUAL ->
                      minimum.applyAsInt(statistics) <= 0 && maximum.applyAsInt(statistics) >= 0;
                  case LESS -> minimum.applyAsInt(statistics) < 0;
                  case LESS_OR_EQUAL -> minimum.applyAsInt(statistics) <= 0;
                  case GREATER -> maximum.applyAsInt(statistics) > 0;
                  case GREATER_OR_EQUAL -> maximum.applyAsInt(statistics) >= 0;
                });
  }

  @Override
  protected @Nullable Predicate<JsonNode> inCondition(
      int column, List<Object> literals, boolean negated) {
    if (negated) {
      return nullCondition(column, true);
    }
    List<Predicate<JsonNode>> tests = new ArrayList<>();
    for (Object literal : literals) {
      Predicate<JsonNode> test = comparisonCondition(Comparison.EQUAL, column, literal);
      if (test == null) {
        return null;
      }
      tests.add(test);
    }
    return statistics -> tests.stream().anyMatch(test -> test.test(statistics));
  }

  /**
   * Compares a bound with one literal. An unknown minimum is less, and an unknown maximum is
   * greater.
   */
  private interface BoundOrder {
    int compare(JsonNode bound, boolean isMaximum);
  }

  private static int unknown(boolean isMaximum) {
    return isMaximum ? 1 : -1;
  }

  private static @Nullable BoundOrder orderAgainst(DataType type, Object literal) {
    boolean isExactNumber =
        type.isInteger()
            || (type instanceof DataType.DecimalType decimal
                && decimal.precision() <= MAX_EXACT_DIGITS);
    if (isExactNumber && (literal instanceof Long || literal instanceof BigDecimal)) {
      BigDecimal number = new BigDecimal(literal.toString());
      return (bound, isMaximum) ->
          bound.isNumber() ? bound.decimalValue().compareTo(number) : unknown(isMaximum);
    }
    if (type.kind() == TypeKind.DATE && literal instanceof Long day) {
      return (bound, isMaximum) ->
          bound.isTextual()
              ? Long.compare(LocalDate.parse(bound.asText()).toEpochDay(), day)
              : unknown(isMaximum);
    }
    // Java and UTF-8 order two texts alike if one of them has no character from the surrogates on.
    if (type.kind() == TypeKind.STRING
        && literal instanceof String text
        && text.chars().allMatch(unit -> unit < Character.MIN_SURROGATE)) {
      return (bound, isMaximum) ->
          bound.isTextual() ? compareText(bound.asText(), isMaximum, text) : unknown(isMaximum);
    }
    if (literal instanceof TimestampValue time) {
      return (bound, isMaximum) -> compareTime(bound.asText(), isMaximum, type, time);
    }
    return null;
  }

  /**
   * A writer may cut a maximum off and append a high character, so the maximum counts as a prefix.
   */
  private static int compareText(String bound, boolean isMaximum, String literal) {
    if (!isMaximum) {
      return bound.compareTo(literal);
    }
    int end = bound.length();
    while (end > 0 && bound.charAt(end - 1) > '~') {
      end--;
    }
    return literal.regionMatches(0, bound, 0, end) ? 1 : bound.compareTo(literal);
  }

  /** Writers cut timestamps down to milliseconds. */
  private static int compareTime(
      String bound, boolean isMaximum, DataType type, TimestampValue literal) {
    if (!bound.contains("T")) {
      return unknown(isMaximum);
    }
    boolean hasZone = type.kind() == TypeKind.TIMESTAMPLOCALTZ;
    Instant time =
        hasZone
            ? OffsetDateTime.parse(bound).toInstant()
            : LocalDateTime.parse(
                    bound.endsWith("Z") ? bound.substring(0, bound.length() - 1) : bound)
                .toInstant(ZoneOffset.UTC);
    return hasZone && time.isBefore(FIRST_EXACT_INSTANT)
        ? unknown(isMaximum)
        : time.plusMillis(isMaximum ? 1 : -1)
            .compareTo(Instant.ofEpochSecond(literal.seconds(), literal.nanos()));
  }
}
