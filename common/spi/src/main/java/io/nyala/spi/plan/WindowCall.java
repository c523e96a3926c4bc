package io.nyala.spi.plan;

import io.nyala.spi.type.DataType;
import java.util.List;

/**
 * A call of a window function.
 *
 * @param function {@code row_number}, {@code rank}, {@code dense_rank}, {@code percent_rank},
 *     {@code cume_dist}, {@code ntile}, {@code lag}, {@code lead}, {@code first_value}, {@code
 *     last_value} or a built-in aggregate function; lower case
 * @param arguments positions of the input columns that hold the arguments
 * @param argumentTypes types of the arguments
 * @param offsetOrBucketCount the row offset for lag and lead, the number of buckets for ntile, and
 *     0 for other functions
 * @param ignoreNulls whether first_value and last_value skip NULLs
 * @param distinct whether an aggregate function counts each combination of arguments only once per
 *     frame
 * @param frame the window frame. Ranking functions, lag and lead ignore it
 * @param type result type
 * @param origin the view or policy whose SQL contains the call; empty for the user's statement. See
 *     {@link io.nyala.spi.expression.Expression.Call#origin}
 */
public record WindowCall(
    String function,
    List<Integer> arguments,
    List<DataType> argumentTypes,
    long offsetOrBucketCount,
    boolean ignoreNulls,
    boolean distinct,
    WindowFrame frame,
    DataType type,
    String origin) {
  public WindowCall {
    arguments = List.copyOf(arguments);
    argumentTypes = List.copyOf(argumentTypes);
  }
}
