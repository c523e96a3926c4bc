package io.nyala.storage.text;

import io.nyala.semantics.cast.DoubleText;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.RangeVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.Decimal128Converter;
import io.nyala.storage.jsonserde.JsonColumnMapping;
import io.nyala.storage.partition.PartitionValues;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;

/**
 * Writes one JSON object per line, as Hive's JsonSerDe does. Numbers that JSON cannot represent
 * (NaN, Infinity) are written as strings, and readers convert these strings back to numbers.
 */
public final class JsonFileWriter extends LineFileWriter {
  private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  private final List<DataType> columnTypes;
  private final List<String> columnNames;
  private final UnaryOperator<String> memberOfField;
  private final boolean omitsNulls;
  private final boolean writesBinaryAsBase64;
  private final HiveDecimalWritable reusedHiveDecimal = new HiveDecimalWritable();
  private final Decimal128Converter decimalConverter = new Decimal128Converter();

  JsonFileWriter(LineOutput lines, StorageFormat storage, List<Column> columns) {
    this(lines, storage, columns, Optional.empty());
  }

  private JsonFileWriter(
      LineOutput lines,
      StorageFormat storage,
      List<Column> columns,
      Optional<JsonColumnMapping> members) {
    super(lines, storage);
    this.columnTypes = columns.stream().map(Column::type).toList();
    List<String> names = columns.stream().map(Column::name).toList();
    this.columnNames = members.map(found -> found.membersOfColumns(names)).orElse(names);
    this.memberOfField = members.isPresent() ? members.get()::memberOfField : name -> name;
    this.omitsNulls = members.filter(JsonColumnMapping::omitsNulls).isPresent();
    this.writesBinaryAsBase64 =
        !"rawstring".equalsIgnoreCase(storage.serdeProperties().get("json.binary.format"));
  }

  public static JsonFileWriter create(FileSystem fileSystem, WriteSpec write, Path path)
      throws IOException {
    return new JsonFileWriter(
        LineOutput.create(fileSystem, write, path, "{}"),
        write.storage().withTableParameters(write.tableParameters()),
        write.columns(),
        JsonColumnMapping.of(write.storage(), write.tableParameters()));
  }

  @Override
  void writeRow(ColumnView[] columns, int row) throws IOException {
    out.write('{');
    boolean isFirst = true;
    for (int c = 0; c < columns.length; c++) {
      if (omitsNulls && columns[c].values().isNull(columns[c].position(row))) {
        continue;
      }
      if (!isFirst) {
        out.write(',');
      }
      isFirst = false;
      writeJsonString(columnNames.get(c));
      out.write(':');
      writeValue(columnTypes.get(c), columns[c].values(), columns[c].position(row));
    }
    out.write('}');
  }

  private void writeValue(DataType type, FlatVector values, int position) throws IOException {
    if (values.isNull(position)) {
      writeAscii("null");
      return;
    }
    switch (type.kind()) {
      case BOOLEAN -> writeAscii(((LongVector) values).values()[position] != 0 ? "true" : "false");
      case TINYINT, SMALLINT, INT, BIGINT ->
          writeAscii(Long.toString(((LongVector) values).values()[position]));
      case FLOAT, DOUBLE -> writeFloatingPoint(type, ((DoubleVector) values).values()[position]);
      case DECIMAL -> writeDecimal((DecimalType) type, values, position);
      case DATE ->
          writeJsonString(
              LocalDate.ofEpochDay(((LongVector) values).values()[position]).toString());
      case TIMESTAMP -> {
        TimestampVector times = (TimestampVector) values;
        writeJsonString(
            PartitionValues.formatTimestamp(
                new TimestampValue(times.seconds()[position], times.nanos()[position])));
      }
      case STRING, VARCHAR, CHAR ->
          writeStringWithCharPadding(type, (BytesVector) values, position);
      case BINARY -> {
        BytesVector bytes = (BytesVector) values;
        int start = bytes.starts()[position];
        byte[] copy = Arrays.copyOfRange(bytes.data(), start, start + bytes.lengths()[position]);
        writeJsonString(writesBinaryAsBase64 ? Base64.getEncoder().encode(copy) : copy);
      }
      case ARRAY, MAP -> writeArrayOrMap(type, (RangeVector) values, position);
      case STRUCT -> writeStruct((StructType) type, values, position);
      default -> throw new IOException("JSON files cannot store the type " + type.hiveName());
    }
  }

  private void writeFloatingPoint(DataType type, double value) throws IOException {
    String text = DoubleText.format(value, type.equals(DataType.FLOAT));
    if (Double.isFinite(value)) {
      writeAscii(text);
    } else {
      writeJsonString(text);
    }
  }

  private void writeDecimal(DecimalType type, FlatVector values, int position) throws IOException {
    long high = Decimal128Vector.highOf(values, position);
    long low = Decimal128Vector.lowOf(values, position);
    decimalConverter.fromInt128(high, low, type.scale(), reusedHiveDecimal);
    writeAscii(reusedHiveDecimal.toString());
  }

  private void writeStringWithCharPadding(DataType type, BytesVector bytes, int position)
      throws IOException {
    int start = bytes.starts()[position];
    byte[] copy = Arrays.copyOfRange(bytes.data(), start, start + bytes.lengths()[position]);
    if (type instanceof DataType.CharType charType) {
      int characters = 0;
      // Count the characters: every UTF-8 byte except a continuation byte (10xxxxxx) starts a
      // character.
      for (byte b : copy) {
        characters += (b & 0xc0) != 0x80 ? 1 : 0;
      }
      int length = copy.length;
      copy = Arrays.copyOf(copy, length + Math.max(0, charType.length() - characters));
      Arrays.fill(copy, length, copy.length, (byte) ' ');
    }
    writeJsonString(copy);
  }

  private void writeArrayOrMap(DataType type, RangeVector values, int position) throws IOException {
    boolean map = type.children().size() > 1;
    int start = values.starts()[position];
    out.write(map ? '{' : '[');
    for (int i = 0; i < values.lengths()[position]; i++) {
      if (i > 0) {
        out.write(',');
      }
      if (map) {
        writeMapKey(type.children().get(0), values.children().get(0), start + i);
        out.write(':');
      }
      int last = type.children().size() - 1;
      writeChild(type.children().get(last), values.children().get(last), start + i);
    }
    out.write(map ? '}' : ']');
  }

  /** Writes a map key as a JSON string, whatever the key's SQL type is. */
  private void writeMapKey(DataType type, Vector keys, int position) throws IOException {
    boolean quoted =
        switch (type.kind()) {
          case BOOLEAN, TINYINT, SMALLINT, INT, BIGINT, DECIMAL -> false;
          case FLOAT, DOUBLE -> isNonFinite(keys, position);
          default -> true;
        };
    if (!quoted) {
      out.write('"');
    }
    writeChild(type, keys, position);
    if (!quoted) {
      out.write('"');
    }
  }

  /** Returns whether a FLOAT or DOUBLE value is NaN or infinite. Returns false for NULL. */
  private static boolean isNonFinite(Vector values, int position) {
    if (values instanceof DictionaryVector dictionary) {
      return isNonFinite(dictionary.dictionary(), dictionary.ids()[position]);
    }
    if (values instanceof ConstantVector constant) {
      return isNonFinite(constant.value(), 0);
    }
    return values instanceof DoubleVector doubles
        && !doubles.isNull(position)
        && !Double.isFinite(doubles.values()[position]);
  }

  private void writeStruct(StructType type, FlatVector values, int position) throws IOException {
    out.write('{');
    for (int i = 0; i < type.fields().size(); i++) {
      if (i > 0) {
        out.write(',');
      }
      writeJsonString(memberOfField.apply(type.fields().get(i).name()));
      out.write(':');
      writeChild(type.fields().get(i).type(), values.children().get(i), position);
    }
    out.write('}');
  }

  private void writeChild(DataType type, Vector child, int position) throws IOException {
    if (child instanceof DictionaryVector dictionary) {
      writeValue(type, dictionary.dictionary(), dictionary.ids()[position]);
    } else if (child instanceof ConstantVector constant) {
      writeValue(type, constant.value(), 0);
    } else {
      writeValue(type, (FlatVector) child, position);
    }
  }

  private void writeAscii(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void writeJsonString(String text) throws IOException {
    writeJsonString(text.getBytes(StandardCharsets.UTF_8));
  }

  private void writeJsonString(byte[] text) throws IOException {
    out.write('"');
    for (byte b : text) {
      if (b == '"' || b == '\\') {
        out.write('\\');
        out.write(b);
      } else if (b >= ' ' || b < 0) {
        out.write(b);
      } else {
        writeControlCharacter(b);
      }
    }
    out.write('"');
  }

  private void writeControlCharacter(byte b) throws IOException {
    switch (b) {
      case '\b' -> writeAscii("\\b");
      case '\f' -> writeAscii("\\f");
      case '\n' -> writeAscii("\\n");
      case '\r' -> writeAscii("\\r");
      case '\t' -> writeAscii("\\t");
      default -> {
        writeAscii("\\u00");
        out.write(HEX_DIGITS[b >> 4]);
        out.write(HEX_DIGITS[b & 15]);
      }
    }
  }
}
