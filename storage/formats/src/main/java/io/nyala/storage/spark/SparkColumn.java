package io.nyala.storage.spark;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeNameParser;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A column of the schema that Spark stores as JSON in a table's properties.
 *
 * @param name the name in the letter case in which it was declared
 * @param existenceDefault the constant, in Spark's SQL, for rows that were written without the
 *     column
 * @param insertDefault the expression for an INSERT that omits the column
 */
public record SparkColumn(
    String name,
    SparkType type,
    String comment,
    Optional<String> existenceDefault,
    Optional<String> insertDefault) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_DEPTH = 64;
  private static final Map<String, String> HIVE_TYPE_NAMES =
      Map.of(
          "byte", "tinyint",
          "short", "smallint",
          "integer", "int",
          "long", "bigint",
          "timestamp_ntz", "timestamp");

  /** Returns all columns, with the partition columns; empty if the schema is missing or damaged. */
  public static List<SparkColumn> of(Map<String, String> tableParameters) {
    List<SparkColumn> columns = new ArrayList<>();
    Set<String> names = new HashSet<>();
    try {
      for (JsonNode field : JSON.readTree(SparkProperties.schema(tableParameters)).path("fields")) {
        JsonNode metadata = field.path("metadata");
        SparkColumn column =
            new SparkColumn(
                field.path("name").asText(),
                fieldType(field, 0),
                metadata.path("comment").asText(),
                Optional.ofNullable(metadata.path("EXISTS_DEFAULT").textValue()),
                Optional.ofNullable(metadata.path("CURRENT_DEFAULT").textValue()));
        if (column.name.isEmpty() || !names.add(column.lowerCaseName())) {
          return List.of();
        }
        columns.add(column);
      }
    } catch (JsonProcessingException e) {
      return List.of();
    }
    return columns;
  }

  public String lowerCaseName() {
    return name.toLowerCase(Locale.ROOT);
  }

  public Column toColumn() {
    return new Column(lowerCaseName(), type.type(), comment);
  }

  private static SparkType fieldType(JsonNode field, int depth) {
    // Spark stores CHAR and VARCHAR as strings, and notes the declared type.
    String declared = field.path("metadata").path("__CHAR_VARCHAR_TYPE_STRING").asText();
    return declared.startsWith("char") || declared.startsWith("varchar")
        ? primitive(declared)
        : parse(field.path("type"), depth);
  }

  private static SparkType primitive(String name) {
    DataType type = TypeNameParser.parse(HIVE_TYPE_NAMES.getOrDefault(name, name));
    boolean isShared =
        switch (type.kind()) {
          case BOOLEAN, TINYINT, SMALLINT, INT, BIGINT, FLOAT, DOUBLE, DECIMAL -> true;
          case STRING, VARCHAR, CHAR, BINARY, DATE, TIMESTAMP -> true;
          default -> false;
        };
    return isShared ? new SparkType(type, name.equals("timestamp"), List.of()) : unsupported(name);
  }

  private static SparkType unsupported(String name) {
    // The prefix keeps Hive's types of the same name, such as intervals, from being recognized.
    return new SparkType(new DataType.UnsupportedType("spark " + name), false, List.of());
  }

  private static SparkType parse(JsonNode node, int depth) {
    if (node.isTextual()) {
      return primitive(node.textValue());
    }
    String kind = node.path("type").asText();
    if (depth > MAX_DEPTH) {
      return unsupported(kind);
    }
    try {
      return switch (kind) {
        case "udt" -> parse(node.path("sqlType"), depth + 1);
        case "array" -> {
          SparkType element = parse(node.path("elementType"), depth + 1);
          yield new SparkType(new DataType.ArrayType(element.type()), false, List.of(element));
        }
        case "map" -> {
          SparkType key = parse(node.path("keyType"), depth + 1);
          SparkType value = parse(node.path("valueType"), depth + 1);
          yield new SparkType(
              new DataType.MapType(key.type(), value.type()), false, List.of(key, value));
        }
        case "struct" -> {
          List<SparkType> children = new ArrayList<>();
          List<DataType.StructType.Field> fields = new ArrayList<>();
          for (JsonNode field : node.path("fields")) {
            SparkType child = fieldType(field, depth + 1);
            children.add(child);
            fields.add(new DataType.StructType.Field(field.path("name").asText(), child.type()));
          }
          yield new SparkType(new DataType.StructType(fields), false, children);
        }
        default -> unsupported(kind);
      };
    } catch (IllegalArgumentException e) {
      return unsupported(kind); // for example a map whose keys are structs
    }
  }
}
