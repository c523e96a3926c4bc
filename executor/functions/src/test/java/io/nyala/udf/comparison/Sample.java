package io.nyala.udf.comparison;

import io.nyala.spi.type.DataType;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One call of a function, with the values of its arguments for some rows.
 *
 * @param castType the target type if the function is {@link #CAST}
 */
record Sample(
    String function, @Nullable DataType castType, List<Argument> arguments, int rows, ZoneId zone) {
  static final String CAST = "cast";

  /**
   * The values have the form of literals. A text that is not valid UTF-8 is a ByteString.
   *
   * @param values one for each row; all are equal if the argument is a constant
   */
  record Argument(DataType type, boolean isConstant, List<@Nullable Object> values) {}

  /**
   * The answer of one engine.
   *
   * @param values for each row a value, or a {@link Failure}
   */
  record Answer(String type, List<@Nullable Object> values) {}

  /** The error that an engine raised for a row. */
  record Failure(String message) {}
}
