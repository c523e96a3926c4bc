package io.nyala.storage.avro;

import java.util.Collection;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.jspecify.annotations.Nullable;

/**
 * Finds dates before {@code firstDay} and timestamps before {@code firstSecond} in the values that
 * Avro's {@code GenericDatumReader} returns. The two limits are given in days and in seconds since
 * 1970-01-01, respectively.
 */
record EarlyDateTimeFinder(long firstDay, long firstSecond) {
  boolean containsEarlyDateOrTimestamp(Schema schema, @Nullable Object value) {
    Schema type = AvroFields.unwrapNullableUnion(schema);
    if (value instanceof GenericRecord row) {
      return row.getSchema().getFields().stream()
          .anyMatch(field -> containsEarlyDateOrTimestamp(field.schema(), row.get(field.pos())));
    }
    if (value instanceof Collection<?> list && type.getType() == Schema.Type.ARRAY) {
      return list.stream()
          .anyMatch(element -> containsEarlyDateOrTimestamp(type.getElementType(), element));
    }
    if (value instanceof Map<?, ?> map && type.getType() == Schema.Type.MAP) {
      return map.values().stream()
          .anyMatch(entry -> containsEarlyDateOrTimestamp(type.getValueType(), entry));
    }
    if (!(value instanceof Number number) || type.getLogicalType() == null) {
      return false;
    }
    return switch (type.getLogicalType().getName()) {
      case "date" -> number.longValue() < firstDay;
      case "timestamp-millis" -> Math.floorDiv(number.longValue(), 1_000) < firstSecond;
      case "timestamp-micros" -> Math.floorDiv(number.longValue(), 1_000_000) < firstSecond;
      default -> false;
    };
  }
}
