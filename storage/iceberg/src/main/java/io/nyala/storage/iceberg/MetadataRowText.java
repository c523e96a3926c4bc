package io.nyala.storage.iceberg;

import io.nyala.spi.type.TypeKind;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.iceberg.util.DateTimeUtil;
import org.jspecify.annotations.Nullable;

/**
 * Formats the rows of Iceberg's metadata tables, such as {@code db.t.snapshots}, in the text format
 * of Hive's LazySimpleSerDe. The control character with code 1 separates columns. Code 2 separates
 * the elements of a nested column, and each deeper nesting level uses the next code.
 */
final class MetadataRowText {
  private static final DateTimeFormatter TIMESTAMP_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSSSSS");
  private static final Pattern CHARACTER_TO_ESCAPE = Pattern.compile("[\\\\\1-\7]");

  private MetadataRowText() {}

  /**
   * Returns a copy of a schema in which every type without an SQL equivalent, such as VARIANT, is
   * replaced by STRING. Such types occur in partition values and min/max bounds.
   */
  static Schema withUnsupportedTypesAsStrings(Schema schema) {
    return new Schema(fieldsWithSupportedTypes(schema.columns()));
  }

  private static List<NestedField> fieldsWithSupportedTypes(List<NestedField> fields) {
    return fields.stream()
        .map(
            field ->
                NestedField.optional(
                    field.fieldId(), field.name(), supportedTypeOrString(field.type())))
        .toList();
  }

  private static Type supportedTypeOrString(Type type) {
    if (type.isStructType()) {
      return Types.StructType.of(fieldsWithSupportedTypes(type.asStructType().fields()));
    }
    return IcebergTypes.toSqlType(type).kind() == TypeKind.UNSUPPORTED
        ? Types.StringType.get()
        : type;
  }

  /**
   * Formats one row as a line of text. Columns whose positions are not in {@code readColumns} are
   * left empty.
   */
  static String formatRow(Schema schema, StructLike row, BitSet readColumns) {
    StringJoiner line = joinerForLevel(0);
    for (int i = 0; i < schema.columns().size(); i++) {
      line.add(
          readColumns.get(i)
              ? formatValue(schema.columns().get(i).type(), row.get(i, Object.class), 1)
              : "");
    }
    return line.toString();
  }

  /**
   * Returns a joiner with the separator of a nesting level. Level 0 is the level of the columns.
   */
  private static StringJoiner joinerForLevel(int level) {
    return new StringJoiner(Character.toString(level + 1));
  }

  private static String formatValue(Type type, @Nullable Object value, int level) {
    if (value == null) {
      return "\\N";
    }
    if (!type.isNestedType()) {
      return formatPrimitive(type, value);
    }
    List<NestedField> fields = type.asNestedType().fields();
    StringJoiner parts = joinerForLevel(level);
    if (value instanceof Map<?, ?> map) {
      map.forEach(
          (key, entry) ->
              parts.merge(
                  joinerForLevel(level + 1)
                      .add(formatValue(fields.get(0).type(), key, level + 2))
                      .add(formatValue(fields.get(1).type(), entry, level + 2))));
    } else if (value instanceof Collection<?> list) {
      list.forEach(element -> parts.add(formatValue(fields.get(0).type(), element, level + 1)));
    } else {
      for (int i = 0; i < fields.size(); i++) {
        parts.add(
            formatValue(
                fields.get(i).type(), ((StructLike) value).get(i, Object.class), level + 1));
      }
    }
    return parts.toString();
  }

  private static String formatPrimitive(Type type, Object value) {
    return switch (type.typeId()) {
      case DATE -> LocalDate.ofEpochDay((Integer) value).toString();
      case TIME -> LocalTime.ofNanoOfDay((Long) value * 1_000).toString();
      case TIMESTAMP -> formatTimestamp(type, DateTimeUtil.timestampFromMicros((Long) value));
      case TIMESTAMP_NANO -> formatTimestamp(type, DateTimeUtil.timestampFromNanos((Long) value));
      case DECIMAL -> ((BigDecimal) value).toPlainString();
      case BINARY, FIXED ->
          Base64.getEncoder()
              .encodeToString(
                  value instanceof byte[] bytes
                      ? bytes
                      : ByteBuffers.toByteArray((ByteBuffer) value));
      default ->
          CHARACTER_TO_ESCAPE
              .matcher(value.toString())
              .replaceAll("\\\\$0")
              .replace("\n", "\\n")
              .replace("\r", "\\r");
    };
  }

  private static String formatTimestamp(Type type, LocalDateTime time) {
    boolean isInstant = IcebergTypes.toSqlType(type).kind() == TypeKind.TIMESTAMPLOCALTZ;
    return TIMESTAMP_FORMAT.format(time) + (isInstant ? " UTC" : "");
  }
}
