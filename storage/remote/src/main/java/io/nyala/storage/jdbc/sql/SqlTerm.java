package io.nyala.storage.jdbc.sql;

import io.nyala.spi.type.DataType;
import io.nyala.storage.jdbc.dialect.ComparisonAgreement;

/**
 * A column or expression in the SQL of a remote database.
 *
 * @param type the type that the value has in the plan
 * @param agreement how closely the remote database's comparisons of this value agree with Hive's
 * @param maxIntegerDigits for numbers, an upper bound on the number of digits before the decimal
 *     point. A cast to a wider type does not increase this bound. {@link #UNBOUNDED_DIGITS} for
 *     floating-point columns and other types
 * @param scale for exact numbers, an upper bound on the number of digits after the decimal point
 * @param isColumn whether the SQL is only the name of a column
 */
record SqlTerm(
    BoundSql sql,
    DataType type,
    ComparisonAgreement agreement,
    int maxIntegerDigits,
    int scale,
    boolean isColumn) {

  /** The value of {@code maxIntegerDigits} if no bound is known. */
  static final int UNBOUNDED_DIGITS = 1000;

  /**
   * Creates a term that the remote database compares exactly as Hive does. Its digit bounds are
   * those of its type.
   */
  static SqlTerm exact(BoundSql sql, DataType type) {
    int scale = type instanceof DataType.DecimalType decimal ? decimal.scale() : 0;
    return new SqlTerm(sql, type, ComparisonAgreement.EXACT, integerDigitsOf(type), scale, false);
  }

  static int integerDigitsOf(DataType type) {
    return switch (type.kind()) {
      case TINYINT -> 3;
      case SMALLINT -> 5;
      case INT -> 10;
      case BIGINT -> 19;
      default ->
          type instanceof DataType.DecimalType decimal
              ? decimal.precision() - decimal.scale()
              : UNBOUNDED_DIGITS;
    };
  }

  boolean comparesLikeHive() {
    return agreement == ComparisonAgreement.EXACT;
  }

  SqlTerm asColumn(String name) {
    return new SqlTerm(BoundSql.concat(name), type, agreement, maxIntegerDigits, scale, true);
  }

  /**
   * Returns a term for an expression over this term. The agreement and the digit bounds are kept.
   */
  SqlTerm withComputedSql(BoundSql newSql, DataType newType) {
    return new SqlTerm(newSql, newType, agreement, maxIntegerDigits, scale, false);
  }

  SqlTerm withType(DataType newType) {
    return new SqlTerm(sql, newType, agreement, maxIntegerDigits, scale, isColumn);
  }

  SqlTerm withAgreement(ComparisonAgreement newAgreement) {
    return new SqlTerm(sql, type, newAgreement, maxIntegerDigits, scale, isColumn);
  }
}
