package io.nyala.storage.avro;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.UnionType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.RangeVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.calendar.CalendarCutoffs;
import io.nyala.storage.calendar.LegacyTimeConverter;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.IcebergField;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.hadoop.hive.common.type.CalendarUtils;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of one column, or of one part of a nested column, in Avro's binary encoding.
 */
final class ValueEncoder {
  /** The calendar of dates before 1582, and the unit of timestamps. */
  enum TimeEncoding {
    /** The Julian calendar and milliseconds. */
    HIVE,
    /** The Gregorian calendar and milliseconds. */
    ISO,
    /** The Gregorian calendar and the unit that the Avro schema specifies. */
    ICEBERG
  }

  /** The qualified name of the column, for error messages. */
  private final String columnPath;

  private final Schema schema;
  private final Schema.Type avroType;
  private final TypeKind sqlTypeKind;
  private final ByteOutputBuffer out;
  private final TimeEncoding timeEncoding;
  private final boolean isNanosecondTimestamp;

  /**
   * The encoders for the parts of a nested value: array elements, map entries, record fields, or
   * the non-NULL branches of a union.
   */
  private final ValueEncoder[] childEncoders;

  /** For a union, the index of each non-NULL branch, in the order of {@link #childEncoders}. */
  private final int[] nonNullBranches;

  /** For a union, the index of the NULL branch; -1 if there is none. */
  private final int nullBranch;

  private final byte[][] enumSymbols;

  /** Null if local times are stored as if they were in UTC. */
  private @Nullable LegacyTimeConverter zone;

  /**
   * Creates an encoder.
   *
   * @param schema the Avro schema of the values; must correspond to {@code type}
   */
  ValueEncoder(
      String columnPath,
      Schema schema,
      DataType type,
      ByteOutputBuffer out,
      TimeEncoding timeEncoding) {
    this.timeEncoding = timeEncoding;
    this.isNanosecondTimestamp = "timestamp-nanos".equals(schema.getProp("logicalType"));
    this.columnPath = columnPath;
    this.schema = schema;
    this.avroType = schema.getType();
    this.sqlTypeKind = type.kind();
    this.out = out;
    List<Schema> union = avroType == Schema.Type.UNION ? schema.getTypes() : List.of();
    this.nonNullBranches =
        IntStream.range(0, union.size())
            .filter(branch -> union.get(branch).getType() != Schema.Type.NULL)
            .toArray();
    this.nullBranch = union.indexOf(Schema.create(Schema.Type.NULL));
    this.enumSymbols =
        (avroType == Schema.Type.ENUM ? schema.getEnumSymbols() : List.<String>of())
            .stream().map(symbol -> symbol.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
    this.childEncoders = createChildEncoders(type).toArray(new ValueEncoder[0]);
  }

  /** Stores timestamps as instants, as Hive 1 and 2 do in the converter's zone. */
  void storeInstants(LegacyTimeConverter converter) {
    zone = converter;
    for (ValueEncoder child : childEncoders) {
      child.storeInstants(converter);
    }
  }

  private List<ValueEncoder> createChildEncoders(DataType type) {
    List<ValueEncoder> all = new ArrayList<>();
    List<DataType> children = type.children();
    switch (avroType) {
      case UNION -> {
        for (int branch : nonNullBranches) {
          DataType member = type instanceof UnionType u ? u.members().get(all.size()) : type;
          all.add(
              new ValueEncoder(
                  columnPath, schema.getTypes().get(branch), member, out, timeEncoding));
        }
      }
      case ARRAY -> {
        for (DataType child : children) {
          // Iceberg stores a map whose keys are not strings as an array of key-value records
          Schema element = schema.getElementType();
          Schema part =
              sqlTypeKind == TypeKind.MAP ? element.getFields().get(all.size()).schema() : element;
          all.add(new ValueEncoder(columnPath, part, child, out, timeEncoding));
        }
      }
      case MAP ->
          all.add(
              new ValueEncoder(
                  columnPath, schema.getValueType(), children.get(1), out, timeEncoding));
      case RECORD -> {
        for (Schema.Field field : schema.getFields()) {
          String inner = columnPath + "." + field.name();
          all.add(
              new ValueEncoder(
                  inner, field.schema(), children.get(field.pos()), out, timeEncoding));
        }
      }
      default -> {
        // The other types are not nested and need no child encoders.
      }
    }
    return all;
  }

  /**
   * Appends a value.
   *
   * @throws NyalaException CONSTRAINT_VIOLATED if the schema does not allow the value;
   *     VALUE_NOT_REPRESENTABLE if a time would be cut
   */
  void write(FlatVector values, int position) {
    if (values.isNull(position)) {
      writeNull();
      return;
    }
    switch (avroType) {
      case NULL -> {}
      case UNION -> writeUnion(values, position);
      case BOOLEAN -> out.write((int) ((LongVector) values).values()[position]);
      case INT, LONG -> writeZigzag(toAvroInteger(values, position));
      case FLOAT -> {
        int bits = Float.floatToRawIntBits((float) ((DoubleVector) values).values()[position]);
        out.writeBigEndian(Integer.reverseBytes(bits), Float.BYTES);
      }
      case DOUBLE -> {
        long bits = Double.doubleToRawLongBits(((DoubleVector) values).values()[position]);
        out.writeBigEndian(Long.reverseBytes(bits), Double.BYTES);
      }
      case STRING, BYTES -> {
        if (sqlTypeKind == TypeKind.DECIMAL) {
          writeDecimal(values, position);
        } else {
          writeBytes((BytesVector) values, position);
        }
      }
      case FIXED -> {
        if (sqlTypeKind == TypeKind.DECIMAL) {
          writeDecimal(values, position);
        } else {
          writeFixed((BytesVector) values, position);
        }
      }
      case ENUM -> writeEnumSymbol((BytesVector) values, position);
      case ARRAY, MAP -> writeArrayOrMap((RangeVector) values, position);
      case RECORD -> {
        for (int i = 0; i < childEncoders.length; i++) {
          childEncoders[i].writeFromChildVector(values.children().get(i), position);
        }
      }
    }
  }

  void writeNull() {
    if (nullBranch >= 0) {
      writeZigzag(nullBranch);
    } else if (avroType != Schema.Type.NULL) {
      throw schemaViolationError("is NULL, but the Avro schema does not allow NULL for this field");
    }
  }

  private void writeFromChildVector(Vector part, int position) {
    write(ColumnView.valuesOf(part), ColumnView.valuePositionOf(part, position));
  }

  private void writeUnion(FlatVector values, int position) {
    if (sqlTypeKind != TypeKind.UNION) {
      writeZigzag(nonNullBranches[0]);
      childEncoders[0].write(values, position);
      return;
    }
    Vector tags = values.children().get(0);
    int tag =
        (int)
            ((LongVector) ColumnView.valuesOf(tags))
                .values()[ColumnView.valuePositionOf(tags, position)];
    Vector member = values.children().get(tag + 1);
    if (ColumnView.valuesOf(member).isNull(ColumnView.valuePositionOf(member, position))) {
      writeNull();
    } else {
      writeZigzag(nonNullBranches[tag]);
      childEncoders[tag].writeFromChildVector(member, position);
    }
  }

  private long toAvroInteger(FlatVector values, int position) {
    if (values instanceof TimestampVector times) {
      if (timeEncoding == TimeEncoding.ICEBERG) {
        return IcebergField.toEpochMicrosOrNanos(
            times.seconds()[position], times.nanos()[position], isNanosecondTimestamp);
      }
      if (times.nanos()[position] % 1_000_000 != 0) {
        throw new NyalaException(
            ErrorCode.VALUE_NOT_REPRESENTABLE,
            "A value of %s is finer than the milliseconds that Avro stores. Cut it with date_trunc('milliseconds', …), or use ORC or Parquet"
                .formatted(columnPath));
      }
      if (zone != null) {
        CalendarCutoffs.requireInHybridCalendar(Math.floorDiv(times.seconds()[position], 86_400L));
        return zone.toLegacyInstant(times.seconds()[position]) * 1_000
            + times.nanos()[position] / 1_000_000;
      }
      long millis = times.seconds()[position] * 1_000 + times.nanos()[position] / 1_000_000;
      if (timeEncoding != TimeEncoding.HIVE || millis >= CalendarUtils.SWITCHOVER_MILLIS) {
        return millis;
      }
      CalendarCutoffs.requireInHybridCalendar(Math.floorDiv(times.seconds()[position], 86_400L));
      return CalendarUtils.convertTimeToHybrid(millis);
    }
    long value = ((LongVector) values).values()[position];
    return sqlTypeKind == TypeKind.DATE && timeEncoding == TimeEncoding.HIVE
        ? CalendarCutoffs.toHybridDay(value)
        : value;
  }

  /**
   * Writes a long as Avro encodes it: zigzag-encoded, then as a varint with seven bits per byte.
   */
  private void writeZigzag(long value) {
    long rest = value << 1 ^ value >> 63;
    while ((rest & ~0x7fL) != 0) {
      out.write((int) rest | 0x80);
      rest >>>= 7;
    }
    out.write((int) rest);
  }

  private void writeDecimal(FlatVector values, int position) {
    long high = Decimal128Vector.highOf(values, position);
    long low = Decimal128Vector.lowOf(values, position);
    if (avroType == Schema.Type.FIXED) {
      out.writeBigEndian(high, low, schema.getFixedSize());
      return;
    }
    int length = ByteOutputBuffer.twosComplementLength(high, low);
    writeZigzag(length);
    out.writeBigEndian(high, low, length);
  }

  private void writeBytes(BytesVector values, int position) {
    writeZigzag(values.lengths()[position]);
    out.write(values.data(), values.starts()[position], values.lengths()[position]);
  }

  private void writeFixed(BytesVector values, int position) {
    if (values.lengths()[position] != schema.getFixedSize()) {
      throw schemaViolationError(
          "is not exactly "
              + schema.getFixedSize()
              + " bytes long, as its Avro type 'fixed' requires");
    }
    out.write(values.data(), values.starts()[position], schema.getFixedSize());
  }

  private void writeEnumSymbol(BytesVector values, int position) {
    int start = values.starts()[position];
    int end = start + values.lengths()[position];
    for (int i = 0; i < enumSymbols.length; i++) {
      if (Arrays.equals(values.data(), start, end, enumSymbols[i], 0, enumSymbols[i].length)) {
        writeZigzag(i);
        return;
      }
    }
    throw schemaViolationError("is not a symbol of the Avro enum " + schema.getFullName());
  }

  private void writeArrayOrMap(RangeVector values, int position) {
    int start = values.starts()[position];
    int count = values.lengths()[position];
    List<Vector> children = values.children();
    if (count > 0) {
      writeZigzag(count);
    }
    for (int i = start; i < start + count; i++) {
      if (avroType == Schema.Type.MAP) {
        writeMapKey(children.get(0), i);
      } else if (sqlTypeKind == TypeKind.MAP) {
        childEncoders[0].writeFromChildVector(children.get(0), i);
      }
      childEncoders[childEncoders.length - 1].writeFromChildVector(
          children.get(children.size() - 1), i);
    }
    writeZigzag(0);
  }

  private void writeMapKey(Vector keys, int entry) {
    FlatVector values = ColumnView.valuesOf(keys);
    int position = ColumnView.valuePositionOf(keys, entry);
    if (values.isNull(position)) {
      throw schemaViolationError("is a map with a NULL key, but Avro files cannot store NULL keys");
    }
    writeBytes((BytesVector) values, position);
  }

  private NyalaException schemaViolationError(String problem) {
    return new NyalaException(
        ErrorCode.CONSTRAINT_VIOLATED,
        "A value of " + columnPath + " " + problem + ". Change the value or the table's schema");
  }
}
