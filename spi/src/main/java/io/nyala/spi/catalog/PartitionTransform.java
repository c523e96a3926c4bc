package io.nyala.spi.catalog;

import java.util.Locale;

/**
 * One entry of PARTITIONED BY SPEC: the function of a column by which an Iceberg table assigns rows
 * to partitions.
 *
 * @param column in lower case; the path to a field of a struct has dots
 * @param size the number of buckets for BUCKET, the width for TRUNCATE, and 0 for other kinds
 */
public record PartitionTransform(Kind kind, String column, int size) {
  /** The partition transforms of Iceberg's table specification. */
  public enum Kind {
    IDENTITY,
    YEAR,
    MONTH,
    DAY,
    HOUR,
    BUCKET,
    TRUNCATE;

    public boolean hasSize() {
      return this == BUCKET || this == TRUNCATE;
    }
  }

  /** Returns the transform that partitions by the unchanged values of a column. */
  public static PartitionTransform identity(String column) {
    return new PartitionTransform(Kind.IDENTITY, column, 0);
  }

  /**
   * Returns the entry as it is written in PARTITIONED BY SPEC, such as {@code bucket(8, id)}.
   *
   * @param columnText the column's name as it shall appear, for example in quotes
   */
  public String toSql(String columnText) {
    if (kind == Kind.IDENTITY) {
      return columnText;
    }
    String arguments = kind.hasSize() ? size + ", " + columnText : columnText;
    return kind.name().toLowerCase(Locale.ROOT) + "(" + arguments + ")";
  }
}
