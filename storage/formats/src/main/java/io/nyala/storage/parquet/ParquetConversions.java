package io.nyala.storage.parquet;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.Interpreter;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.TextTruncation;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.function.UnaryOperator;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.jspecify.annotations.Nullable;

/**
 * Finds the conversion from the type of a column in a Parquet file to the column's type in the
 * table. As in Hive, a value that the table's type cannot hold becomes NULL, and unrelated types
 * cannot be converted. Conversions are not thread-safe and may modify the arrays of their input
 * vectors.
 */
final class ParquetConversions {
  private ParquetConversions() {}

  /** Returns the conversion of decoded values, or null if the types cannot be converted. */
  static @Nullable UnaryOperator<FlatVector> find(
      PrimitiveType column, DataType tableType, WriterTimeRules timeRules) {
    if (column.getLogicalTypeAnnotation() instanceof DecimalLogicalTypeAnnotation decimal
        && decimal.getScale() > DataType.MAX_DECIMAL_PRECISION) {
      return null;
    }
    DataType fileType = ParquetTypeMapping.sqlTypeOf(column, tableType);
    boolean isWidenedDate =
        timeRules.widensDates()
            && fileType.kind() == TypeKind.DATE
            && tableType.kind() == TypeKind.TIMESTAMP;
    UnaryOperator<FlatVector> toTableType =
        isWidenedDate ? castConversion(fileType, tableType) : findConversion(fileType, tableType);
    if (toTableType == null) {
      return null;
    }
    UnaryOperator<FlatVector> toFileType =
        LogicalTypeConversions.findConversion(column, fileType, timeRules);
    if (toFileType == null) {
      return toTableType;
    }
    return vector -> toTableType.apply(toFileType.apply(vector));
  }

  private static @Nullable UnaryOperator<FlatVector> findConversion(
      DataType fileType, DataType tableType) {
    if (fileType.equals(tableType)) {
      return UnaryOperator.identity();
    }
    if (tableType.isCharacter() || tableType.kind() == TypeKind.BINARY) {
      return findStringOrBinaryConversion(fileType, tableType);
    }
    if (!fileType.isNumeric() || !tableType.isNumeric()) {
      return null;
    }
    if (tableType.isInteger() && fileType.isInteger()) {
      long max = tableType.kind().maxInteger();
      return max >= fileType.kind().maxInteger()
          ? UnaryOperator.identity()
          : vector -> narrowIntegers(vector, max);
    }
    if (tableType.isInteger() && fileType.physical() == PhysicalKind.DOUBLE) {
      long max = tableType.kind().maxInteger();
      return vector -> floatingPointToIntegers((DoubleVector) vector, max);
    }
    if (tableType.isInteger() && fileType instanceof DecimalType from) {
      long max = tableType.kind().maxInteger();
      return vector -> DecimalToIntegerConversion.convert(vector, from.scale(), max);
    }
    if (tableType.kind() == TypeKind.FLOAT && fileType.kind() == TypeKind.DOUBLE) {
      return vector -> toFloats((DoubleVector) vector);
    }
    if (tableType instanceof DecimalType to
        && fileType instanceof DecimalType from
        && to.scale() == from.scale()
        && to.precision() >= from.precision()
        && to.physical() == from.physical()) {
      return UnaryOperator.identity();
    }
    // Treat FLOAT as DOUBLE, so that a conversion to DECIMAL uses the exact value instead of the
    // shortest decimal string of the FLOAT.
    return castConversion(
        fileType.kind() == TypeKind.FLOAT ? DataType.DOUBLE : fileType, tableType);
  }

  private static @Nullable UnaryOperator<FlatVector> findStringOrBinaryConversion(
      DataType fileType, DataType tableType) {
    UnaryOperator<FlatVector> text = UnaryOperator.identity();
    if (fileType.kind() == TypeKind.BOOLEAN) {
      text = vector -> booleansToStrings((LongVector) vector);
    } else if (fileType.physical() != PhysicalKind.BYTES) {
      text = castConversion(fileType, DataType.STRING);
      if (fileType instanceof DecimalType decimal && decimal.scale() > 0) {
        UnaryOperator<FlatVector> digits = text;
        text = vector -> stripTrailingZeros((BytesVector) digits.apply(vector));
      }
    }
    if (tableType.kind() == TypeKind.BINARY) {
      return fileType.physical() == PhysicalKind.BYTES ? text : null;
    }
    UnaryOperator<FlatVector> untruncated = text;
    if (tableType instanceof DataType.VarcharType varchar) {
      return vector -> truncate((BytesVector) untruncated.apply(vector), varchar.length(), false);
    }
    if (tableType instanceof DataType.CharType fixed) {
      return vector -> truncate((BytesVector) untruncated.apply(vector), fixed.length(), true);
    }
    return untruncated;
  }

  /** Returns a conversion that works like CAST. */
  private static UnaryOperator<FlatVector> castConversion(DataType from, DataType to) {
    Interpreter interpreter =
        new Interpreter(
            new Expression.Cast(new Expression.ColumnReference(0, from), to),
            new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "", 0));
    return vector -> (FlatVector) interpreter.evaluate(new VectorBatch(vector.size(), vector));
  }

  static boolean[] copyNulls(boolean @Nullable [] nulls, int size) {
    return nulls == null ? new boolean[size] : nulls.clone();
  }

  private static FlatVector narrowIntegers(FlatVector vector, long max) {
    long[] values = ((LongVector) vector).values();
    boolean[] nulls = copyNulls(vector.nulls(), vector.size());
    for (int i = 0; i < vector.size(); i++) {
      nulls[i] |= values[i] > max || values[i] < -max - 1;
    }
    return new LongVector(vector.size(), nulls, values);
  }

  /**
   * Converts floating-point numbers to integers. A number becomes NULL if it has a fraction or is
   * outside the range of the integer type.
   */
  private static FlatVector floatingPointToIntegers(DoubleVector vector, long max) {
    long[] values = new long[vector.size()];
    boolean[] nulls = copyNulls(vector.nulls(), vector.size());
    for (int i = 0; i < values.length; i++) {
      double value = vector.values()[i];
      values[i] = (long) value;
      nulls[i] |= values[i] != value || values[i] > max || values[i] < -max - 1;
    }
    return new LongVector(vector.size(), nulls, values);
  }

  /** Converts DOUBLE to FLOAT. Numbers beyond the range of FLOAT become NULL, and so does NaN. */
  private static FlatVector toFloats(DoubleVector vector) {
    double[] values = vector.values();
    boolean[] nulls = copyNulls(vector.nulls(), vector.size());
    for (int i = 0; i < vector.size(); i++) {
      nulls[i] |= !(Math.abs(values[i]) <= Float.MAX_VALUE);
      values[i] = (float) values[i];
    }
    return new DoubleVector(vector.size(), nulls, values);
  }

  /** Removes the trailing zeros of the fraction from decimals that were converted to text. */
  private static FlatVector stripTrailingZeros(BytesVector vector) {
    byte[] data = vector.data();
    int[] lengths = vector.lengths();
    for (int i = 0; i < vector.size(); i++) {
      int end = vector.starts()[i] + lengths[i];
      while (lengths[i] > 0 && data[end - 1] == '0') {
        end--;
        lengths[i]--;
      }
      lengths[i] -= lengths[i] > 0 && data[end - 1] == '.' ? 1 : 0;
    }
    return vector;
  }

  private static FlatVector booleansToStrings(LongVector flags) {
    byte[] data = {'t', 'r', 'u', 'e', 'f', 'a', 'l', 's', 'e'};
    int[] starts = new int[flags.size()];
    int[] lengths = new int[flags.size()];
    for (int i = 0; i < starts.length; i++) {
      boolean isTrue = flags.values()[i] != 0;
      starts[i] = isTrue ? 0 : 4;
      lengths[i] = isTrue ? 4 : 5;
      if (flags.isNull(i)) {
        starts[i] = 0;
        lengths[i] = 0;
      }
    }
    return new BytesVector(flags.size(), flags.nulls(), data, starts, lengths);
  }

  /**
   * Truncates strings to a number of characters. If {@code trim} is true, trailing spaces are
   * removed too.
   */
  private static FlatVector truncate(BytesVector vector, int characters, boolean trim) {
    int[] lengths = vector.lengths();
    for (int i = 0; i < vector.size(); i++) {
      lengths[i] =
          TextTruncation.truncatedLength(
              vector.data(), vector.starts()[i], lengths[i], characters, trim);
    }
    return vector;
  }
}
