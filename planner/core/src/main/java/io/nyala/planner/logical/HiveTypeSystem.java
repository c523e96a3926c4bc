package io.nyala.planner.logical;

import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rel.type.RelDataTypeSystemImpl;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/**
 * Tells Calcite the maximum precision of Hive's types, and Hive's result types for SUM and decimal
 * arithmetic.
 */
public final class HiveTypeSystem extends RelDataTypeSystemImpl {
  public static final HiveTypeSystem INSTANCE = new HiveTypeSystem();

  /**
   * Calcite has no STRING type, so STRING is represented as a VARCHAR of this length. The value is
   * one more than the maximum length of Hive's VARCHAR.
   */
  public static final int STRING_PRECISION = 65_536;

  static final int TIMESTAMP_PRECISION = 9;
  private static final int MAX_DECIMAL_PRECISION = 38;

  /**
   * The minimum scale of the result of a decimal division. When the scale of any decimal result is
   * reduced to keep the precision within 38, it is never reduced below this value.
   */
  private static final int MIN_ADJUSTED_SCALE = 6;

  private HiveTypeSystem() {}

  @Override
  public int getMaxPrecision(SqlTypeName typeName) {
    return switch (typeName) {
      case DECIMAL -> MAX_DECIMAL_PRECISION;
      case VARCHAR, VARBINARY -> STRING_PRECISION;
      case CHAR -> 255;
      case TIMESTAMP, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> TIMESTAMP_PRECISION;
      default -> super.getMaxPrecision(typeName);
    };
  }

  @Override
  public int getMaxScale(SqlTypeName typeName) {
    return typeName == SqlTypeName.DECIMAL ? MAX_DECIMAL_PRECISION : super.getMaxScale(typeName);
  }

  @Override
  public int getDefaultPrecision(SqlTypeName typeName) {
    return switch (typeName) {
      case DECIMAL -> 10;
      case VARCHAR, VARBINARY -> STRING_PRECISION;
      case TIMESTAMP, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> TIMESTAMP_PRECISION;
      default -> super.getDefaultPrecision(typeName);
    };
  }

  @Override
  public boolean shouldConvertRaggedUnionTypesToVarying() {
    return true;
  }

  @Override
  public RelDataType deriveSumType(RelDataTypeFactory factory, RelDataType argument) {
    SqlTypeName name = argument.getSqlTypeName();
    RelDataType sum;
    if (name == SqlTypeName.DECIMAL) {
      sum =
          factory.createSqlType(
              SqlTypeName.DECIMAL,
              Math.min(MAX_DECIMAL_PRECISION, argument.getPrecision() + 10),
              argument.getScale());
    } else if (SqlTypeName.INT_TYPES.contains(name)) {
      sum = factory.createSqlType(SqlTypeName.BIGINT);
    } else {
      sum = factory.createSqlType(SqlTypeName.DOUBLE);
    }
    return factory.createTypeWithNullability(sum, true);
  }

  @Override
  public @Nullable RelDataType deriveDecimalPlusType(
      RelDataTypeFactory factory, RelDataType left, RelDataType right) {
    if (!hasDecimalResult(left, right)) {
      return null;
    }
    int scale = Math.max(left.getScale(), right.getScale());
    int integerDigits =
        Math.max(left.getPrecision() - left.getScale(), right.getPrecision() - right.getScale());
    return adjustPrecisionAndScale(factory, integerDigits + scale + 1, scale, left, right);
  }

  @Override
  public @Nullable RelDataType deriveDecimalMultiplyType(
      RelDataTypeFactory factory, RelDataType left, RelDataType right) {
    if (!hasDecimalResult(left, right)) {
      return null;
    }
    return adjustPrecisionAndScale(
        factory,
        left.getPrecision() + right.getPrecision() + 1,
        left.getScale() + right.getScale(),
        left,
        right);
  }

  @Override
  public @Nullable RelDataType deriveDecimalDivideType(
      RelDataTypeFactory factory, RelDataType left, RelDataType right) {
    if (!hasDecimalResult(left, right)) {
      return null;
    }
    int scale = Math.max(MIN_ADJUSTED_SCALE, left.getScale() + right.getPrecision() + 1);
    int integerDigits = left.getPrecision() - left.getScale() + right.getScale();
    return adjustPrecisionAndScale(factory, integerDigits + scale, scale, left, right);
  }

  @Override
  public @Nullable RelDataType deriveDecimalModType(
      RelDataTypeFactory factory, RelDataType left, RelDataType right) {
    if (!hasDecimalResult(left, right)) {
      return null;
    }
    int scale = Math.max(left.getScale(), right.getScale());
    int integerDigits =
        Math.min(left.getPrecision() - left.getScale(), right.getPrecision() - right.getScale());
    return adjustPrecisionAndScale(factory, integerDigits + scale, scale, left, right);
  }

  /**
   * Returns true if the result of arithmetic is a DECIMAL. Otherwise the {@code deriveDecimal…}
   * methods return null. Calcite then uses its rules for integers and floating-point numbers.
   */
  private static boolean hasDecimalResult(RelDataType left, RelDataType right) {
    return SqlTypeUtil.isExactNumeric(left)
        && SqlTypeUtil.isExactNumeric(right)
        && (SqlTypeUtil.isDecimal(left) || SqlTypeUtil.isDecimal(right));
  }

  /**
   * Returns a DECIMAL type with a precision of at most 38. If the requested precision is higher,
   * reduces the scale to keep as many integer digits as possible. As in Hive, the scale is never
   * reduced below six.
   */
  private static RelDataType adjustPrecisionAndScale(
      RelDataTypeFactory factory, int precision, int scale, RelDataType left, RelDataType right) {
    int newPrecision = precision;
    int newScale = scale;
    if (precision > MAX_DECIMAL_PRECISION) {
      int integerDigits = precision - scale;
      newScale =
          Math.max(MAX_DECIMAL_PRECISION - integerDigits, Math.min(scale, MIN_ADJUSTED_SCALE));
      newPrecision = MAX_DECIMAL_PRECISION;
    }
    return factory.createTypeWithNullability(
        factory.createSqlType(SqlTypeName.DECIMAL, newPrecision, newScale),
        left.isNullable() || right.isNullable());
  }
}
