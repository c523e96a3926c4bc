package io.nyala.storage.metastore.edit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.storage.metastore.model.MetastoreObjects;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * Keeps Spark's copies of the location and the columns of a data source table equal to the
 * metastore's.
 */
final class SparkTableEntries {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The longest parameter value that every version of the metastore stores. */
  private static final int MAX_PART_LENGTH = 4_000;

  private SparkTableEntries() {}

  static boolean isDataSourceTable(Table table) {
    return table.isSetParameters() && SparkProperties.provider(table.getParameters()).isPresent();
  }

  /**
   * Sets the location of any table, and the directory from which Spark reads a data source table.
   */
  static void setLocation(Table table, String location) {
    table.getSd().setLocation(location);
    if (isDataSourceTable(table)) {
      SerDeInfo serde = table.getSd().getSerdeInfo();
      if (serde.isSetParameters()) {
        serde.getParameters().keySet().removeIf(SparkProperties::isPathKey);
      }
      serde.putToParameters("path", location);
    }
  }

  /**
   * Sets the columns of any table, and Spark's schema of a data source table.
   *
   * @throws NyalaException NOT_SUPPORTED if a data source table changes in more than added columns
   *     and comments. Spark permits no other change, because its readers could not use the old
   *     files
   */
  static void setColumns(Table table, List<Column> columns) {
    if (isDataSourceTable(table)) {
      TableSnapshot before = MetastoreObjects.table(table, 0);
      for (int i = 0; i < before.columns().size(); i++) {
        Column old = before.columns().get(i);
        if (i >= columns.size()
            || !old.name().equals(columns.get(i).name())
            || !old.type().equals(columns.get(i).type())) {
          throw refusal(
              before,
              "whose column "
                  + old.name()
                  + " must keep its name, type and position. Copy the rows to a new table");
        }
      }
      // Without a stored schema, Spark takes the columns from the files.
      if (!SparkProperties.schema(before.parameters()).isEmpty()) {
        storeSchema(table.getParameters(), changedSchema(before, columns));
      }
    }
    List<FieldSchema> fields = MetastoreObjects.toFieldSchemas(columns);
    // The metastore drops the constraints of each column that is not stored exactly as before
    // (ObjectStore.copyMSD), and other engines store a missing comment as an empty text.
    for (FieldSchema field : fields) {
      if (!field.isSetComment()
          && table
              .getSd()
              .getCols()
              .contains(new FieldSchema(field.getName(), field.getType(), ""))) {
        field.setComment("");
      }
    }
    table.getSd().setCols(fields);
  }

  /** Edits the stored schema, so that fields keep their letter case and their metadata. */
  private static String changedSchema(TableSnapshot table, List<Column> columns) {
    JsonNode schema;
    try {
      schema = JSON.readTree(SparkProperties.schema(table.parameters()));
    } catch (JsonProcessingException e) {
      schema = JSON.missingNode();
    }
    if (!(schema.path("fields") instanceof ArrayNode fields)) {
      throw refusal(
          table,
          "whose property "
              + SparkProperties.SCHEMA
              + " is damaged. Create the table again in Spark");
    }
    Map<String, JsonNode> fieldsByName = new HashMap<>();
    fields.forEach(
        field -> fieldsByName.put(field.path("name").asText().toLowerCase(Locale.ROOT), field));
    for (Column column : columns) {
      JsonNode field = fieldsByName.get(column.name());
      if (field == null) {
        field = toField(table, column.name(), column.type());
        fields.insert(fields.size() - table.partitionColumns().size(), field);
      }
      if (!column.comment().isEmpty() && field.path("metadata") instanceof ObjectNode metadata) {
        metadata.put("comment", column.comment());
      }
    }
    return schema.toString();
  }

  private static ObjectNode toField(TableSnapshot table, String name, DataType type) {
    ObjectNode field = JSON.createObjectNode().put("name", name);
    field.set("type", toType(table, type));
    field.put("nullable", true).putObject("metadata");
    return field;
  }

  private static JsonNode toType(TableSnapshot table, DataType type) {
    ObjectNode nested = JSON.createObjectNode();
    return switch (type.kind()) {
      case TINYINT -> TextNode.valueOf("byte");
      case SMALLINT -> TextNode.valueOf("short");
      case INT -> TextNode.valueOf("integer");
      case BIGINT -> TextNode.valueOf("long");
      case BOOLEAN, FLOAT, DOUBLE, DECIMAL, STRING, VARCHAR, CHAR, BINARY, DATE, TIMESTAMP ->
          TextNode.valueOf(type.hiveName());
      case ARRAY ->
          nested
              .put("type", "array")
              .put("containsNull", true)
              .set("elementType", toType(table, type.children().get(0)));
      case MAP -> {
        nested.put("type", "map").put("valueContainsNull", true);
        nested.set("keyType", toType(table, type.children().get(0)));
        yield nested.set("valueType", toType(table, type.children().get(1)));
      }
      case STRUCT -> {
        ArrayNode fields = nested.put("type", "struct").putArray("fields");
        ((DataType.StructType) type)
            .fields()
            .forEach(field -> fields.add(toField(table, field.name(), field.type())));
        yield nested;
      }
      default ->
          throw refusal(table, "which lacks the type " + type.hiveName() + ". Choose another type");
    };
  }

  /** Stores a schema in numbered parts, which all versions of Spark read. */
  private static void storeSchema(Map<String, String> parameters, String schema) {
    String partPrefix = SparkProperties.SCHEMA + ".part.";
    parameters
        .keySet()
        .removeIf(key -> key.equals(SparkProperties.SCHEMA) || key.startsWith(partPrefix));
    int parts = 0;
    for (int start = 0; start < schema.length(); ) {
      int end = Math.min(schema.length(), start + MAX_PART_LENGTH);
      if (Character.isHighSurrogate(schema.charAt(end - 1))) {
        end--;
      }
      parameters.put(partPrefix + parts++, schema.substring(start, end));
      start = end;
    }
    parameters.put(SparkProperties.SCHEMA + ".numParts", Integer.toString(parts));
  }

  private static NyalaException refusal(TableSnapshot table, String reason) {
    return ForeignObjects.refusal(
        table, "change the columns of", "it is a data source table of Spark, " + reason);
  }
}
