package io.nyala.storage.jdbc.sql;

import static io.nyala.storage.jdbc.sql.Untranslatable.requireTranslatable;

import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.jdbc.dialect.DatabaseDialect;
import java.util.List;

/**
 * Translates the aggregates COUNT, SUM, AVG, MIN and MAX, and grouping keys, to the SQL of a remote
 * database.
 */
record AggregateTranslator(DatabaseDialect dialect, List<SqlTerm> columns) {
  /**
   * In Hive, the SUM of a decimal has this many more digits of precision than the decimal, but at
   * most 38 in total.
   */
  private static final int SUM_EXTRA_DIGITS = 10;

  private static final String TWO_TO_THE_63 = "9223372036854775808";
  private static final String TWO_TO_THE_64 = "18446744073709551616";

  /**
   * Translates a grouping key. Floating-point keys are not pushed down, because the database could
   * return either 0.0 or −0.0 as the key of the group that holds both.
   */
  SqlTerm translateGroupingKey(int column) throws Untranslatable {
    SqlTerm term = columns.get(column);
    requireTranslatable(term.comparesLikeHive() && !isFloatingPoint(term.type()));
    return term.withComputedSql(TermTranslator.withBinaryCollation(term), term.type());
  }

  private static boolean isFloatingPoint(DataType type) {
    return type.kind() == TypeKind.FLOAT || type.kind() == TypeKind.DOUBLE;
  }

  /** Translates a call of an aggregate function. */
  SqlTerm translateCall(AggregateCall call) throws Untranslatable {
    requireTranslatable(call.filterColumn().isEmpty() && call.arguments().size() <= 1);
    if (call.arguments().isEmpty()) {
      requireTranslatable(call.function().equals("count"));
      return SqlTerm.exact(BoundSql.concat(dialect.countFunctionName() + "(*)"), call.type());
    }
    SqlTerm argument =
        call.distinct()
            ? translateGroupingKey(call.arguments().get(0))
            : columns.get(call.arguments().get(0));
    String distinct = call.distinct() ? "DISTINCT " : "";
    BoundSql count =
        BoundSql.concat(
            dialect.countFunctionName() + "(" + distinct,
            TermTranslator.nullTestOperand(argument),
            ")");
    if (call.function().equals("count")) {
      return SqlTerm.exact(count, call.type());
    }
    requireTranslatable(argument.comparesLikeHive());
    return switch (call.function()) {
      case "min" -> translateMinOrMax("MIN(", argument);
      case "max" -> translateMinOrMax("MAX(", argument);
      case "sum" -> translateSum(distinct, argument, call.type());
      case "avg" ->
          translateAverage(
              BoundSql.concat("SUM(" + distinct, argument.sql(), ")"),
              count,
              argument,
              call.type());
      default -> throw new Untranslatable();
    };
  }

  private static SqlTerm translateMinOrMax(String function, SqlTerm argument)
      throws Untranslatable {
    requireTranslatable(argument.type().kind() != TypeKind.BOOLEAN);
    return argument.withComputedSql(
        BoundSql.concat(function, TermTranslator.withBinaryCollation(argument), ")"),
        argument.type());
  }

  /**
   * Translates SUM. Sums of floating-point values are not pushed down, because databases fail where
   * Hive returns Infinity.
   */
  private SqlTerm translateSum(String distinct, SqlTerm argument, DataType type)
      throws Untranslatable {
    if (type instanceof DecimalType) {
      requireTranslatable(
          argument.maxIntegerDigits() + SUM_EXTRA_DIGITS <= SqlTerm.integerDigitsOf(type));
    } else {
      requireTranslatable(argument.type().isInteger() && type.kind() == TypeKind.BIGINT);
    }
    BoundSql values =
        dialect.canIntegerSumOverflow()
            ? BoundSql.concat("CAST(", argument.sql(), " AS DECIMAL(38, " + argument.scale() + "))")
            : argument.sql();
    BoundSql sum = BoundSql.concat("SUM(" + distinct, values, ")");
    boolean canOverflow =
        type.isInteger() && argument.maxIntegerDigits() > SqlTerm.integerDigitsOf(DataType.INT);
    return SqlTerm.exact(canOverflow ? wrappedToBigint(sum) : sum, type);
  }

  /** Keeps the low 64 bits of an exact sum, as Hive's sum of BIGINTs does. */
  private BoundSql wrappedToBigint(BoundSql sum) {
    BoundSql signed = moduloTwoToThe64(BoundSql.concat(sum, " + " + TWO_TO_THE_63));
    BoundSql positive = moduloTwoToThe64(BoundSql.concat(signed, " + " + TWO_TO_THE_64));
    return BoundSql.concat("(", positive, " - " + TWO_TO_THE_63 + ")");
  }

  private BoundSql moduloTwoToThe64(BoundSql dividend) {
    List<String> syntax = dialect.remainderSyntax();
    return BoundSql.concat(syntax.get(0), dividend, syntax.get(1), TWO_TO_THE_64, syntax.get(2));
  }

  /**
   * Translates AVG as SUM divided by COUNT. If the count is 0, the sum is NULL, so no division by
   * zero occurs.
   */
  private SqlTerm translateAverage(BoundSql sum, BoundSql count, SqlTerm argument, DataType type)
      throws Untranslatable {
    requireTranslatable(dialect.supportsComputedExpressions());
    if (type instanceof DecimalType decimal) {
      requireTranslatable(
          argument.maxIntegerDigits() <= SqlTerm.integerDigitsOf(type)
              && argument.type() instanceof DecimalType values
              && argument.maxIntegerDigits() + values.scale() + SUM_EXTRA_DIGITS
                  <= DataType.MAX_DECIMAL_PRECISION);
      // The division keeps 70 fraction digits, so that ROUND gives the same result as for the exact
      // quotient.
      return SqlTerm.exact(
          BoundSql.concat(
              "ROUND(CAST(", sum, " AS NUMERIC(120, 70)) / ", count, ", " + decimal.scale() + ")"),
          type);
    }
    requireTranslatable(
        argument.maxIntegerDigits() <= TermTranslator.MAX_DIGITS_IN_DOUBLE
            && argument.scale() == 0);
    return SqlTerm.exact(
        BoundSql.concat("(CAST(", sum, " AS DOUBLE PRECISION) / ", count, ")"), type);
  }
}
