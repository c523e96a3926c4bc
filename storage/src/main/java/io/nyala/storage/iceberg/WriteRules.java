package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.partition.PartitionValues;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;

/** Translates the partition spec and the write defaults of a table for the planner. */
final class WriteRules {
  private static final Pattern TRANSFORM =
      Pattern.compile("(identity|year|month|day|hour|bucket|truncate)(?:\\[([0-9]+)])?");

  private WriteRules() {}

  /**
   * Returns the transforms of a partition spec. Omits void transforms (always NULL) and unknown
   * transforms.
   */
  static List<PartitionTransform> partitioning(PartitionSpec spec, Schema schema) {
    List<PartitionTransform> transforms = new ArrayList<>();
    for (PartitionField field : spec.fields()) {
      Matcher matcher = TRANSFORM.matcher(field.transform().toString());
      if (matcher.matches()) {
        transforms.add(
            new PartitionTransform(
                PartitionTransform.Kind.valueOf(matcher.group(1).toUpperCase(Locale.ROOT)),
                schema.findColumnName(field.sourceId()).toLowerCase(Locale.ROOT),
                matcher.group(2) == null ? 0 : Integer.parseInt(matcher.group(2))));
      }
    }
    return transforms;
  }

  /** Returns the write defaults of the columns as HiveQL expressions, by the name of the column. */
  static Map<String, String> defaults(Schema schema) {
    Map<String, String> defaults = new HashMap<>();
    for (Types.NestedField column : schema.columns()) {
      if (column.writeDefault() != null
          && IcebergTypes.of(column.type()).kind() != TypeKind.UNSUPPORTED) {
        defaults.put(
            IcebergTypes.name(column),
            toSql(IcebergTypes.literal(column.type(), column.writeDefault())));
      }
    }
    return defaults;
  }

  /**
   * Returns an expression for a value. Strings are written in hexadecimal, so they need no
   * escaping.
   */
  private static String toSql(Literal literal) {
    if (literal.value() instanceof ByteString bytes) {
      return "unhex('" + HexFormat.of().formatHex(bytes.toByteArray()) + "')";
    }
    if (literal.value() instanceof String string) {
      return "decode(unhex('"
          + HexFormat.of().formatHex(string.getBytes(StandardCharsets.UTF_8))
          + "'), 'UTF-8')";
    }
    return "cast('" + PartitionValues.format(literal) + "' as " + literal.type().hiveName() + ")";
  }
}
