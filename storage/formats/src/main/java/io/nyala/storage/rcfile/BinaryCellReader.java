package io.nyala.storage.rcfile;

import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.Decimal128Converter;
import io.nyala.storage.format.TextTruncation;
import io.nyala.storage.sequence.DamagedRecordException;
import io.nyala.storage.sequence.WritableCursor;
import java.util.List;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;

/**
 * Decodes the cells (column values) of an RC file that was written with LazyBinaryColumnarSerDe.
 * The values use the encoding of Hive's {@code LazyBinarySerDe}. A value of length 0 is NULL.
 * Strings and nested values have a length prefix only if they are part of another value. Not
 * thread-safe.
 */
final class BinaryCellReader {
  /** The single byte that encodes an empty STRING. A cell of length 0 would mean NULL. */
  static final byte EMPTY_STRING = (byte) 0xbf;

  /**
   * The seconds of a timestamp are stored in two parts: the lowest 31 bits, and the higher bits.
   * This is the largest accepted absolute value of the higher part. The limit corresponds to about
   * 500,000 years.
   */
  private static final long MAX_HIGH_PART_OF_SECONDS = 1 << 13;

  private static final int MAX_DECIMAL_BYTES = 17;
  private static final int MAX_SCALE = 38;

  private final WritableCursor in = new WritableCursor();
  private final HiveDecimalWritable reusedHiveDecimal = new HiveDecimalWritable();
  private final Decimal128Converter decimalConverter = new Decimal128Converter();
  private final long[] decimalHighBits = new long[1];
  private final long[] decimalLowBits = new long[1];
  private final Int128 unscaledDecimal = new Int128();
  private final TimestampHolder timestamp = new TimestampHolder();

  /**
   * Decodes the cells of one column into a vector. {@code starts} and {@code lengths} give the byte
   * range of each cell in {@code data}.
   *
   * @throws DamagedRecordException if the bytes are not a valid value of the type
   */
  Vector read(DataType type, byte[] data, int[] starts, int[] lengths) {
    FlatVectorBuilder target = new FlatVectorBuilder(type, starts.length);
    boolean isText = type.isCharacter();
    for (int row = 0; row < starts.length; row++) {
      if (lengths[row] <= 0) {
        target.setNull(row);
      } else if (isText && lengths[row] == 1 && data[starts[row]] == EMPTY_STRING) {
        target.setBytes(row, data, 0, 0);
      } else {
        in.reset(data, starts[row], starts[row] + lengths[row]);
        decodeValue(type, target, row);
        require(in.remaining() == 0, "a value has more bytes than its type allows");
      }
    }
    return target.build();
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new DamagedRecordException(problem);
    }
  }

  /** Decodes a value. A string or nested value takes all remaining bytes of the cursor. */
  private void decodeValue(DataType type, FlatVectorBuilder target, int row) {
    switch (type.kind()) {
      case BOOLEAN -> target.setLong(row, in.readBigEndian(1) == 0 ? 0 : 1);
      case TINYINT -> target.setLong(row, in.readBigEndian(1));
      case SMALLINT -> target.setLong(row, in.readBigEndian(Short.BYTES));
      case INT, DATE -> {
        long value = in.readVLong();
        require(value == (int) value, "a number is too large for its type");
        target.setLong(row, value);
      }
      case BIGINT -> target.setLong(row, in.readVLong());
      case FLOAT ->
          target.setDouble(row, Float.intBitsToFloat((int) in.readBigEndian(Float.BYTES)));
      case DOUBLE -> target.setDouble(row, Double.longBitsToDouble(in.readBigEndian(Double.BYTES)));
      case DECIMAL -> decodeDecimal((DecimalType) type, target, row);
      case TIMESTAMP, TIMESTAMPLOCALTZ -> decodeTimestamp(target, row);
      case STRING, VARCHAR, CHAR, BINARY -> {
        int length = in.remaining();
        int start = in.skip(length);
        target.setBytes(
            row, in.data(), start, TextTruncation.truncatedLength(type, in.data(), start, length));
      }
      case ARRAY, MAP -> decodeArrayOrMap(type.children(), target, row);
      case STRUCT -> decodeStruct(type.children(), target, row);
      case UNION -> decodeUnion(type.children(), target, row);
      default -> throw new DamagedRecordException("RC files cannot store values of this type");
    }
  }

  /**
   * Decodes a part of a nested value: an array element, a map key or value, a struct field or a
   * union member.
   */
  private void decodePart(DataType type, boolean isNonNull, FlatVectorBuilder target, int row) {
    if (!isNonNull) {
      target.setNull(row);
    } else if (type.isNested() || type.isCharacter() || type.kind() == TypeKind.BINARY) {
      int outerEnd = in.position() + in.remaining();
      int start = in.skip(type.isNested() ? in.readBigEndian(Integer.BYTES) : in.readVLong());
      int end = in.position();
      in.reset(in.data(), start, end);
      decodeValue(type, target, row);
      in.reset(in.data(), end, outerEnd);
    } else {
      decodeValue(type, target, row);
    }
  }

  private void decodeDecimal(DecimalType type, FlatVectorBuilder target, int row) {
    int scale = in.readCount();
    int length = in.readCount();
    require(
        scale <= MAX_SCALE && length > 0 && length <= MAX_DECIMAL_BYTES,
        "a decimal has an invalid scale or length");
    reusedHiveDecimal.setFromBigIntegerBytesAndScale(in.data(), in.skip(length), length, scale);
    if (reusedHiveDecimal.isSet()
        && reusedHiveDecimal.mutateEnforcePrecisionScale(type.precision(), type.scale())) {
      decimalConverter.toInt128(
          reusedHiveDecimal, type.scale(), decimalHighBits, decimalLowBits, 0);
      unscaledDecimal.set(decimalHighBits[0], decimalLowBits[0]);
      target.set(row, unscaledDecimal);
    } else {
      target.setNull(row);
    }
  }

  /**
   * Decodes a timestamp, which has up to three parts:
   *
   * <ol>
   *   <li>Four bytes with the lowest 31 bits of the seconds. The highest bit of the four bytes is
   *       set if part 2 follows.
   *   <li>A varint with the nanoseconds, whose decimal digits are reversed. If part 3 follows, this
   *       varint is stored as its bitwise complement, and is thus negative.
   *   <li>A varint with the higher bits of the seconds.
   * </ol>
   */
  private void decodeTimestamp(FlatVectorBuilder target, int row) {
    long first = in.readBigEndian(Integer.BYTES);
    timestamp.seconds = first & Integer.MAX_VALUE;
    long reversed = first < 0 ? in.readVLong() : 0;
    if (reversed < 0) {
      reversed = ~reversed;
      long upper = in.readVLong();
      require(
          upper >= -MAX_HIGH_PART_OF_SECONDS && upper <= MAX_HIGH_PART_OF_SECONDS,
          "the seconds of a timestamp are out of range");
      timestamp.seconds |= upper << 31;
    }
    require(reversed < 1_000_000_000, "the nanoseconds of a timestamp are out of range");
    timestamp.nanos = reverseDigits((int) reversed);
    target.set(row, timestamp);
  }

  /** Pads a number to nine decimal digits with leading zeros, and reverses the digits. */
  static int reverseDigits(int number) {
    int rest = number;
    int reversed = 0;
    for (int i = 0; i < 9; i++) {
      reversed = 10 * reversed + rest % 10;
      rest /= 10;
    }
    return reversed;
  }

  /**
   * Decodes an ARRAY or MAP. The encoding consists of the element count, a bitmap that marks the
   * non-NULL elements (or keys and values), and the non-NULL values themselves.
   */
  private void decodeArrayOrMap(List<DataType> types, FlatVectorBuilder target, int row) {
    long parts = (long) in.readCount() * types.size();
    int bits = in.skip((parts + 7) / 8);
    target.begin(row);
    for (long i = 0; i < parts; i++) {
      int child = (int) (i % types.size());
      boolean isNonNull = (in.data()[bits + (int) (i / 8)] >> (int) (i % 8) & 1) != 0;
      decodePart(types.get(child), isNonNull, target.child(child), target.child(child).add());
    }
    target.end(row);
  }

  /**
   * Decodes a STRUCT. Each group of eight fields begins with a byte that marks the fields that are
   * not NULL. The stored struct may have more or fewer fields than the table's type.
   */
  private void decodeStruct(List<DataType> types, FlatVectorBuilder target, int row) {
    long bits = 0;
    for (int i = 0; i < types.size(); i++) {
      if (i % 8 == 0) {
        bits = in.remaining() > 0 ? in.readBigEndian(1) : 0;
      }
      decodePart(types.get(i), (bits >> i % 8 & 1) != 0, target.child(i), row);
    }
    in.skip(in.remaining());
  }

  /**
   * Decodes a UNIONTYPE. The encoding consists of the tag, followed by the member's value unless
   * that value is NULL. The tag is stored in child 0 of the target.
   */
  private void decodeUnion(List<DataType> types, FlatVectorBuilder target, int row) {
    long tag = in.readBigEndian(1);
    require(tag >= 0 && tag < types.size() - 1, "the tag of a union is invalid");
    target.child(0).setLong(row, tag);
    for (int i = 1; i < types.size(); i++) {
      decodePart(types.get(i), i == tag + 1 && in.remaining() > 0, target.child(i), row);
    }
  }
}
