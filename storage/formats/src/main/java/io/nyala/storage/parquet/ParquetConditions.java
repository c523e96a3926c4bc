package io.nyala.storage.parquet;

import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.pushdown.PushedConditionTranslator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.filter2.predicate.FilterApi;
import org.apache.parquet.filter2.predicate.FilterPredicate;
import org.apache.parquet.filter2.predicate.Operators.Column;
import org.apache.parquet.filter2.predicate.Operators.SupportsEqNotEq;
import org.apache.parquet.filter2.predicate.Operators.SupportsLtGt;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.jspecify.annotations.Nullable;

/**
 * Translates pushed-down conditions into a predicate of the Parquet library. The library checks the
 * predicate against statistics, dictionaries, Bloom filters and column indexes.
 *
 * <p>The library compares values as they are stored in the file. A condition is therefore
 * translated only if the conversion to the table's type keeps the order of the values. The
 * following conditions are deliberately not translated:
 *
 * <ul>
 *   <li>comparisons on CHAR columns, because their values are truncated and trimmed when they are
 *       read
 *   <li>comparisons that NaN could satisfy, because statistics do not include NaN
 *   <li>comparisons with a floating-point zero, because dictionaries treat 0.0 and -0.0 as
 *       different values
 * </ul>
 */
final class ParquetConditions extends PushedConditionTranslator<FilterPredicate> {
  private final Map<Integer, FileColumn> storedColumnsByOutputIndex = new HashMap<>();

  /** The time zone and the calendar in which the file's writer stored dates and timestamps. */
  private final WriterTimeRules timeRules;

  private final boolean equalityOnly;

  private ParquetConditions(
      List<ScanColumn> output,
      List<FileColumn> stored,
      WriterTimeRules timeRules,
      boolean equalityOnly) {
    super(output);
    this.timeRules = timeRules;
    this.equalityOnly = equalityOnly;
    int next = 0;
    for (int i = 0; i < output.size(); i++) {
      if (output.get(i).isStored()) {
        storedColumnsByOutputIndex.put(i, stored.get(next++));
      }
    }
  }

  /** Translates the scan's pushed-down conditions; returns null if none can be translated. */
  static @Nullable FilterPredicate of(
      ScanSpec scan, List<FileColumn> stored, WriterTimeRules times) {
    return new ParquetConditions(scan.outputColumns(), stored, times, false).translate(scan);
  }

  /**
   * Translates only the equality and IN conditions. The result is meant to be checked against
   * dictionaries and Bloom filters, which cost extra reads and help only with these two kinds of
   * condition. For other conditions, the minimum and maximum in the footer skip just as many row
   * groups, and need no further reads.
   */
  static @Nullable FilterPredicate ofEqualityConditions(
      ScanSpec scan, List<FileColumn> stored, WriterTimeRules times) {
    return new ParquetConditions(scan.outputColumns(), stored, times, true).translate(scan);
  }

  @Override
  protected FilterPredicate and(FilterPredicate left, FilterPredicate right) {
    return FilterApi.and(left, right);
  }

  @Override
  protected FilterPredicate or(FilterPredicate left, FilterPredicate right) {
    return FilterApi.or(left, right);
  }

  /**
   * Returns the column's type in the file. Returns null if the column is missing from the file, is
   * nested, or has a dot in its name. Such a name is unusable because the Parquet library would
   * parse the dot as a path separator.
   */
  private @Nullable PrimitiveType fileType(int column) {
    FileColumn stored = storedColumnsByOutputIndex.get(column);
    ColumnDescriptor descriptor = stored == null ? null : stored.descriptorIfNotNested();
    return descriptor == null || descriptor.getPath()[0].indexOf('.') >= 0
        ? null
        : descriptor.getPrimitiveType();
  }

  private DataType tableType(int column) {
    return storedColumnsByOutputIndex.get(column).column().type();
  }

  @Override
  protected @Nullable FilterPredicate nullCondition(int column, boolean negated) {
    PrimitiveType type = fileType(column);
    if (type == null
        || equalityOnly
        || !negated && !convertsWithoutNewNulls(type, tableType(column))) {
      return null;
    }
    return switch (type.getPrimitiveTypeName()) {
      case BOOLEAN -> nullTest(FilterApi.booleanColumn(type.getName()), negated);
      case INT32 -> nullTest(FilterApi.intColumn(type.getName()), negated);
      case INT64 -> nullTest(FilterApi.longColumn(type.getName()), negated);
      case FLOAT -> nullTest(FilterApi.floatColumn(type.getName()), negated);
      case DOUBLE -> nullTest(FilterApi.doubleColumn(type.getName()), negated);
      case BINARY, FIXED_LEN_BYTE_ARRAY, INT96 ->
          nullTest(FilterApi.binaryColumn(type.getName()), negated);
    };
  }

  private static <T extends Comparable<T>, C extends Column<T> & SupportsEqNotEq>
      FilterPredicate nullTest(C column, boolean negated) {
    return negated ? FilterApi.notEq(column, null) : FilterApi.eq(column, null);
  }

  /**
   * Returns whether every non-NULL value is certain to stay non-NULL when it is converted to the
   * table's type.
   */
  private static boolean convertsWithoutNewNulls(PrimitiveType type, DataType targetType) {
    DataType stored = ParquetTypeMapping.sqlTypeOf(type, targetType);
    return !ParquetTypeMapping.isUnsigned(type)
        && (stored.equals(targetType) || stored.isCharacter() && targetType.isCharacter());
  }

  @Override
  protected @Nullable FilterPredicate comparisonCondition(
      Comparison comparison, int column, Object literal) {
    PrimitiveType type = fileType(column);
    if (type == null || equalityOnly && comparison != Comparison.EQUAL) {
      return null;
    }
    DataType targetType = tableType(column);
    boolean floating = targetType.kind() == TypeKind.DOUBLE || targetType.kind() == TypeKind.FLOAT;
    boolean greater = comparison == Comparison.GREATER || comparison == Comparison.GREATER_OR_EQUAL;
    if (floating && greater) {
      // NaN counts as greater than all numbers and could match, but statistics omit NaN.
      return null;
    }
    PhysicalLiteral value = PhysicalLiteral.of(type, targetType, literal, timeRules);
    if (value == null || !value.isExact() && comparison == Comparison.EQUAL) {
      return null;
    }
    Comparison safeComparison =
        value.isExact() ? comparison : comparisonForRoundedDownLiteral(comparison);
    return predicateForColumn(type, value.value(), new ComparisonCondition(safeComparison));
  }

  /**
   * Returns the operator to use after a literal has been rounded down to a value that the column
   * can store.
   */
  private static Comparison comparisonForRoundedDownLiteral(Comparison comparison) {
    return switch (comparison) {
      case EQUAL -> Comparison.EQUAL;
      case LESS, LESS_OR_EQUAL -> Comparison.LESS_OR_EQUAL;
      case GREATER, GREATER_OR_EQUAL -> Comparison.GREATER;
    };
  }

  @Override
  protected @Nullable FilterPredicate inCondition(
      int column, List<Object> literals, boolean negated) {
    PrimitiveType type = fileType(column);
    DataType targetType = type == null ? DataType.VOID : tableType(column);
    if (type == null || negated && (equalityOnly || targetType.physical() == PhysicalKind.DOUBLE)) {
      return null;
    }
    List<Comparable<?>> values = new ArrayList<>();
    for (Object literal : literals) {
      PhysicalLiteral value = PhysicalLiteral.of(type, targetType, literal, timeRules);
      if (value == null || !value.isExact()) {
        return null;
      }
      values.add(value.value());
    }
    return predicateForColumn(type, values.get(0), new InCondition(values, negated));
  }

  /**
   * A comparison or IN condition that can be turned into the Parquet library's predicate for a
   * column of any physical type.
   */
  private interface ColumnCondition {
    <T extends Comparable<T>, C extends Column<T> & SupportsLtGt> FilterPredicate toPredicate(
        C column, T value, Function<Object, T> cast);
  }

  private record ComparisonCondition(Comparison comparison) implements ColumnCondition {
    @Override
    public <T extends Comparable<T>, C extends Column<T> & SupportsLtGt>
        FilterPredicate toPredicate(C column, T value, Function<Object, T> cast) {
      return switch (comparison) {
        case EQUAL -> FilterApi.eq(column, value);
        case LESS -> FilterApi.lt(column, value);
        case LESS_OR_EQUAL -> FilterApi.ltEq(column, value);
        case GREATER -> FilterApi.gt(column, value);
        case GREATER_OR_EQUAL -> FilterApi.gtEq(column, value);
      };
    }
  }

  private record InCondition(List<Comparable<?>> values, boolean negated)
      implements ColumnCondition {
    @Override
    public <T extends Comparable<T>, C extends Column<T> & SupportsLtGt>
        FilterPredicate toPredicate(C column, T value, Function<Object, T> cast) {
      HashSet<T> all = new HashSet<>();
      values.forEach(one -> all.add(cast.apply(one)));
      return negated ? FilterApi.notIn(column, all) : FilterApi.in(column, all);
    }
  }

  private static @Nullable FilterPredicate predicateForColumn(
      PrimitiveType type, Comparable<?> value, ColumnCondition condition) {
    String name = type.getName();
    PrimitiveTypeName physical = type.getPrimitiveTypeName();
    return switch (physical) {
      case INT32 ->
          condition.toPredicate(FilterApi.intColumn(name), (Integer) value, Integer.class::cast);
      case INT64 ->
          condition.toPredicate(FilterApi.longColumn(name), (Long) value, Long.class::cast);
      case FLOAT ->
          condition.toPredicate(FilterApi.floatColumn(name), (Float) value, Float.class::cast);
      case DOUBLE ->
          condition.toPredicate(FilterApi.doubleColumn(name), (Double) value, Double.class::cast);
      case BINARY, FIXED_LEN_BYTE_ARRAY ->
          condition.toPredicate(FilterApi.binaryColumn(name), (Binary) value, Binary.class::cast);
      case BOOLEAN, INT96 -> null;
    };
  }

  /** Returns whether two types are decimals of the same scale. */
  static boolean haveSameScale(DataType stored, DataType targetType) {
    return stored instanceof DecimalType from
        && targetType instanceof DecimalType to
        && from.scale() == to.scale();
  }
}
