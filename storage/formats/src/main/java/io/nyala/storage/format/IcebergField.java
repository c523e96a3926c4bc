package io.nyala.storage.format;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.List;

/**
 * Describes a column of an Iceberg table, or a field within a nested column, to the file writers.
 *
 * @param name the name in the table's schema, with its original case
 * @param isRequired whether NULL is forbidden
 * @param hasNanoseconds whether a timestamp is stored in nanoseconds instead of microseconds
 * @param fixedLength the length in bytes if the field has Iceberg's type {@code fixed}; 0 for other
 *     types
 * @param children one entry for each of the {@link DataType#children} of {@code type}, in the same
 *     order
 */
public record IcebergField(
    int id,
    String name,
    DataType type,
    boolean isRequired,
    boolean hasNanoseconds,
    int fixedLength,
    List<IcebergField> children) {
  private static final int NANOS_PER_MICRO = 1_000;

  public IcebergField {
    children = List.copyOf(children);
  }

  /**
   * Converts a timestamp to the number that Iceberg stores: the microseconds or nanoseconds since
   * 1970.
   *
   * @throws NyalaException CONSTRAINT_VIOLATED if the nanoseconds do not fit into 64 bits
   */
  public static long toEpochMicrosOrNanos(long seconds, int nanos, boolean inNanoseconds) {
    if (!inNanoseconds) {
      return seconds * 1_000_000 + nanos / NANOS_PER_MICRO;
    }
    try {
      return Math.addExact(Math.multiplyExact(seconds, 1_000_000_000L), nanos);
    } catch (ArithmeticException e) {
      throw new NyalaException(
          ErrorCode.CONSTRAINT_VIOLATED,
          "The timestamp is out of range for an Iceberg column with nanosecond precision. Use a value between the years 1678 and 2261",
          e);
    }
  }
}
