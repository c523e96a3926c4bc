package io.nyala.server.flight.arrow;

import static java.util.stream.Collectors.joining;

import io.nyala.semantics.text.DateText;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.server.metadata.LanguageFacts;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TimestampValue;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a parameter as a HiveQL expression. No value can end its literal, or start the
 * substitution of a variable. Integers and NULL get no cast, so they also fit where the grammar
 * wants a constant, such as after LIMIT.
 */
public final class ParameterSql {
  private final StringBuilder sql = new StringBuilder();

  /** The characters that the values before this one have left of the longest statement. */
  private final int maxLength;

  private ParameterSql(int maxLength) {
    this.maxLength = maxLength;
  }

  /**
   * Takes a row of {@link ArrowParameters}.
   *
   * @throws NyalaException if the row does not fit into a statement
   */
  public static List<String> ofRow(List<Literal> row) {
    List<String> texts = new ArrayList<>();
    int remaining = LanguageFacts.MAX_STATEMENT_LENGTH;
    for (Literal literal : row) {
      ParameterSql writer = new ParameterSql(remaining);
      if (literal.type().isNested() && literal.value() != null) {
        writer.appendPart(literal.type(), literal.value());
      } else {
        writer.append(literal.type(), literal.value());
      }
      writer.requireRoom(0);
      texts.add(writer.sql.toString());
      remaining -= writer.sql.length();
    }
    return texts;
  }

  /** Each element repeats the names and types of its fields, so a few bytes can mean gigabytes. */
  private void requireRoom(long characters) {
    if (sql.length() + characters > maxLength) {
      throw ArrowParameters.rowTooLarge();
    }
  }

  private void append(DataType type, @Nullable Object value) {
    requireRoom(0);
    if (value == null) {
      sql.append("NULL");
      return;
    }
    switch (type.kind()) {
      case BOOLEAN, TINYINT, SMALLINT, INT, BIGINT ->
          sql.append(value.equals(Long.MIN_VALUE) ? "(-9223372036854775807 - 1)" : value);
      case FLOAT -> appendCast(Float.toString(((Double) value).floatValue()), type);
      case DOUBLE -> appendCast(value.toString(), type);
      case DECIMAL -> appendCast(((BigDecimal) value).toPlainString(), type);
      case STRING -> appendString((String) value);
      case BINARY -> {
        byte[] bytes = ((ByteString) value).toByteArray();
        requireRoom(2L * bytes.length);
        sql.append("unhex('");
        HexFormat.of().formatHex(sql, bytes).append("')");
      }
      case DATE -> appendFormatted("DATE '%s'", out -> DateText.appendDate((Long) value, out));
      case INTERVAL_YEAR_MONTH ->
          appendFormatted(
              "INTERVAL '%s' YEAR TO MONTH",
              out -> DateText.appendYearMonthInterval((Long) value, out));
      case TIMESTAMP, TIMESTAMPLOCALTZ, INTERVAL_DAY_TIME ->
          appendTime(type, (TimestampValue) value);
      case ARRAY -> appendArray(type.children().get(0), (List<?>) value);
      case MAP -> appendMap(type.children(), (Map<?, ?>) value);
      case STRUCT -> appendStruct((StructType) type, (List<?>) value);
      default -> throw new IllegalArgumentException("No parameter has the type " + type);
    }
  }

  private void appendCast(String text, DataType type) {
    sql.append("CAST('").append(text).append("' AS ").append(type.hiveName()).append(')');
  }

  private void appendFormatted(String pattern, Consumer<BytesBuilder> formatter) {
    BytesBuilder text = new BytesBuilder();
    formatter.accept(text);
    sql.append(pattern.formatted(new String(text.array(), 0, text.size(), StandardCharsets.UTF_8)));
  }

  private void appendTime(DataType type, TimestampValue time) {
    if (type.equals(DataType.INTERVAL_DAY_TIME)) {
      appendFormatted(
          "INTERVAL '%s' DAY TO SECOND",
          out -> DateText.appendDayTimeInterval(time.seconds(), time.nanos(), out));
    } else {
      appendFormatted(
          type.equals(DataType.TIMESTAMP) ? "TIMESTAMP '%s'" : "TIMESTAMPLOCALTZ '%s UTC'",
          out -> DateText.appendTimestamp(time.seconds(), time.nanos(), out));
    }
  }

  private void appendString(String text) {
    sql.append('\'');
    for (int i = 0; i < text.length(); i++) {
      requireRoom(1);
      char c = text.charAt(i);
      if (c == '\'' || c == '\\') {
        sql.append('\\').append(c);
      } else if (c < ' ' || c == '$') {
        // The server substitutes ${variables} even inside literals.
        sql.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        sql.append(c);
      }
    }
    sql.append('\'');
  }

  /**
   * Gives a nested value or one of its parts the exact type. Without a cast, an empty map or an
   * array of NULLs would hold strings, and would turn its neighbours into strings.
   */
  private void appendPart(DataType type, @Nullable Object value) {
    boolean isEmpty = value == null || value.equals(Map.of());
    if (isEmpty
        ? type.equals(DataType.VOID) || isInterval(type)
        : !type.isInteger() || type.equals(DataType.INT)) {
      append(type, value);
    } else {
      sql.append("CAST(");
      append(type, value);
      sql.append(" AS ").append(typeText(type)).append(')');
    }
  }

  private static String typeText(DataType type) {
    if (type instanceof StructType struct) {
      return struct.fields().stream()
          .map(field -> quoteFieldName(field.name()) + ":" + typeText(field.type()))
          .collect(joining(",", "struct<", ">"));
    }
    if (type.isNested()) {
      return type.children().stream()
          .map(ParameterSql::typeText)
          .collect(joining(",", type.kind() + "<", ">"));
    }
    if (isInterval(type)) {
      throw ArrowParameterTypes.unsupported(
          "an empty or NULL array, map or struct of intervals", "Bind the intervals as strings.");
    }
    return type.equals(DataType.VOID) ? "string" : type.hiveName();
  }

  /** HiveQL's grammar has no names for these types. */
  private static boolean isInterval(DataType type) {
    return type.equals(DataType.INTERVAL_DAY_TIME) || type.equals(DataType.INTERVAL_YEAR_MONTH);
  }

  /** Allows only names that mean the same under all settings for quotes and variables. */
  private static String quoteFieldName(String name) {
    if (!name.matches("[\\p{L}\\p{N}_ ]+")) {
      throw ArrowParameterTypes.unsupported(
          "an empty or NULL value of a struct type with punctuation in a field name",
          "Rename the field.");
    }
    return "`" + name + "`";
  }

  private void appendArray(DataType elementType, List<?> elements) {
    if (elements.isEmpty()) {
      // CAST cannot give array() nested elements.
      sql.append("array_slice(array(");
      appendPart(elementType, null);
      sql.append("), 0, 0)");
      return;
    }
    sql.append("array(");
    for (int i = 0; i < elements.size(); i++) {
      sql.append(i == 0 ? "" : ", ");
      appendPart(elementType, elements.get(i));
    }
    sql.append(')');
  }

  private void appendMap(List<DataType> types, Map<?, ?> entries) {
    sql.append("map(");
    String separator = "";
    for (Map.Entry<?, ?> entry : entries.entrySet()) {
      sql.append(separator);
      appendPart(types.get(0), entry.getKey());
      sql.append(", ");
      appendPart(types.get(1), entry.getValue());
      separator = ", ";
    }
    sql.append(')');
  }

  private void appendStruct(StructType type, List<?> values) {
    sql.append("named_struct(");
    for (int i = 0; i < values.size(); i++) {
      sql.append(i == 0 ? "" : ", ");
      appendString(type.fields().get(i).name());
      sql.append(", ");
      appendPart(type.fields().get(i).type(), values.get(i));
    }
    sql.append(')');
  }
}
