package io.nyala.transfer.plain;

import io.nyala.semantics.text.CivilCalendar;
import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.CellConverter;
import io.nyala.transfer.value.Notation;
import io.nyala.transfer.value.WrittenNumber;

/**
 * Converts the plain cells of one column straight into vectors, with the results of {@link
 * CellConverter}. Declines each cell that has another form or does not fit the type, so that all
 * errors come from that class.
 */
public final class PlainConverter {
  private final TypeKind kind;
  private final Notation notation;

  /** The precision of a DECIMAL, or the length of a CHAR or VARCHAR. */
  private final int size;

  private final int scale;
  private final PlainNumber number = new PlainNumber();
  private final PlainDate date = new PlainDate();
  private final Int128 decimal = new Int128();
  private final TimestampHolder timestamp = new TimestampHolder();

  public PlainConverter(DataType type, Notation notation) {
    this.kind = type.kind();
    this.notation = notation;
    this.scale = type instanceof DataType.DecimalType fixed ? fixed.scale() : 0;
    if (type instanceof DataType.DecimalType fixed) {
      this.size = fixed.precision();
    } else if (type instanceof DataType.VarcharType text) {
      this.size = text.length();
    } else {
      this.size = type instanceof DataType.CharType text ? text.length() : Integer.MAX_VALUE;
    }
  }

  /** Sets a position to the cell's value. Returns false, and sets nothing, if it declines. */
  public boolean convert(PlainCell cell, FlatVectorBuilder target, int position) {
    if (cell.kind == null || cell.kind == Cell.Kind.NULL) {
      target.setNull(position);
      return true;
    }
    return switch (kind) {
      case STRING, VARCHAR, CHAR -> convertText(cell, target, position);
      case BOOLEAN -> convertBoolean(cell, target, position);
      case TINYINT, SMALLINT, INT, BIGINT, DECIMAL, FLOAT, DOUBLE ->
          number.parse(cell, notation.decimalMark()) && setNumber(target, position);
      case DATE, TIMESTAMP, TIMESTAMPLOCALTZ ->
          notation.datePatterns().isEmpty() && date.parse(cell) && setDate(target, position);
      default -> false;
    };
  }

  private boolean convertText(PlainCell cell, FlatVectorBuilder target, int position) {
    int length = cell.length();
    if (length > size || (kind == TypeKind.CHAR && length > 0 && cell.data[cell.end - 1] == ' ')) {
      return false;
    }
    target.setBytes(position, cell.data, cell.start, length);
    return true;
  }

  private static boolean convertBoolean(PlainCell cell, FlatVectorBuilder target, int position) {
    boolean isTrue = cell.isWord("true") || cell.isWord("t") || cell.isWord("1");
    if (!isTrue && !cell.isWord("false") && !cell.isWord("f") && !cell.isWord("0")) {
      return false;
    }
    target.setLong(position, isTrue ? 1 : 0);
    return true;
  }

  private boolean setNumber(FlatVectorBuilder target, int position) {
    if (kind == TypeKind.DECIMAL) {
      return setDecimal(target, position);
    }
    if (kind == TypeKind.DOUBLE || kind == TypeKind.FLOAT) {
      return setFloatingPoint(target, position);
    }
    long value = number.unscaledValue();
    boolean fits =
        kind == TypeKind.BIGINT
            || value
                == (kind == TypeKind.INT
                    ? (int) value
                    : kind == TypeKind.SMALLINT ? (short) value : (byte) value);
    if (number.scale != 0 || !fits) {
      return false;
    }
    target.setLong(position, value);
    return true;
  }

  private boolean setDecimal(FlatVectorBuilder target, int position) {
    int addedZeros = scale - number.scale;
    if (addedZeros < 0
        || addedZeros > DataType.MAX_LONG_DECIMAL_PRECISION
        || number.precision() + addedZeros > size) {
      return false;
    }
    decimal.setProduct(number.unscaledValue(), DecimalDigits.powerOfTen(addedZeros));
    target.set(position, decimal);
    return true;
  }

  private boolean setFloatingPoint(FlatVectorBuilder target, int position) {
    double value = number.toDouble();
    if (kind == TypeKind.FLOAT) {
      // Rounding twice is harmless for the quotient of two numbers that a float holds exactly.
      value = number.digits < 1 << 24 && number.scale <= 10 ? (double) (float) value : Double.NaN;
    } else if (value == Math.rint(value) && number.precision() > WrittenNumber.DIGITS_OF_DOUBLE) {
      return false;
    }
    if (Double.isNaN(value)) {
      return false;
    }
    target.setDouble(position, value);
    return true;
  }

  private boolean setDate(FlatVectorBuilder target, int position) {
    long day = date.epochDay(notation.dateOrder(), notation.centuryWindowStart());
    // An offset may move a time out of the first or the last day.
    int margin = date.hasZone ? 1 : 0;
    if (day < CivilCalendar.MIN_EPOCH_DAY + margin || day > CivilCalendar.MAX_EPOCH_DAY - margin) {
      return false;
    }
    if (kind != TypeKind.DATE) {
      timestamp.set(day * CivilCalendar.SECONDS_PER_DAY + date.seconds, date.nanos);
      target.set(position, timestamp);
    } else if (date.seconds == 0 && date.nanos == 0) {
      target.setLong(position, day);
    } else {
      return false;
    }
    return true;
  }
}
