package io.nyala.storage.iceberg;

import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.partition.PartitionValues;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;

/**
 * Translates the write defaults of an Iceberg table into HiveQL for the planner. A write default is
 * the value that a column gets when an INSERT omits it.
 */
final class WriteDefaults {
  private WriteDefaults() {}

  /**
   * Returns the write defaults of the columns as HiveQL expressions, keyed by lower-case column
   * name.
   */
  static Map<String, String> writeDefaultsAsSql(Schema schema) {
    Map<String, String> defaults = new HashMap<>();
    for (Types.NestedField column : schema.columns()) {
      if (column.writeDefault() != null
          && IcebergTypes.toSqlType(column.type()).kind() != TypeKind.UNSUPPORTED) {
        defaults.put(
            IcebergTypes.lowerCaseName(column),
            toSql(IcebergTypes.toSqlLiteral(column.type(), column.writeDefault())));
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
