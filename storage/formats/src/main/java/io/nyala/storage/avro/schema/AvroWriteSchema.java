package io.nyala.storage.avro.schema;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnionType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.JsonProperties;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Determines the Avro schema for new files of a table. The schema is the table's {@code
 * avro.schema.literal} if it is set, and is otherwise derived from the columns. A derived schema
 * uses the same record names and union branches as Hive's {@code TypeInfoToSchema}. The names must
 * agree, because Hive's reader matches a file's record types to the table's record types by name.
 */
public final class AvroWriteSchema {
  private static final String AVRO_NAME_REGEX = "[A-Za-z_]\\w*";

  /** Number of STRUCT records created so far; supplies the N of the next name {@code record_N}. */
  private int recordCount;

  private AvroWriteSchema() {}

  /**
   * Returns the schema for new files. A schema from {@code avro.schema.literal} can also contain
   * fields for partition columns.
   *
   * @param properties properties of the serde and the table
   * @throws NyalaException NOT_SUPPORTED if a column or a table property is not supported for
   *     writing
   */
  public static Schema of(TableName table, List<Column> columns, Map<String, String> properties) {
    if (AvroTableSchema.hasSchemaUrlButNoLiteral(properties, Map.of())) {
      throw notWritableError(
          table,
          "its Avro schema is given only by the property "
              + AvroTableSchema.SCHEMA_URL_KEY
              + ", which only INSERT, LOAD DATA and CREATE TABLE AS read. Set "
              + AvroTableSchema.SCHEMA_LITERAL_KEY
              + " to the text of the schema");
    }
    Optional<String> literal = AvroTableSchema.findSchemaLiteral(properties, Map.of());
    return literal.isPresent()
        ? parseAndCheckSchemaLiteral(table, columns, literal.get())
        : new AvroWriteSchema().deriveFromColumns(table, columns, properties);
  }

  /**
   * Parses the table's schema literal. Checks that the schema contains all given columns, in the
   * same order and with the same types.
   */
  private static Schema parseAndCheckSchemaLiteral(
      TableName table, List<Column> columns, String literal) {
    List<Column> fields;
    try {
      fields = AvroTableSchema.columns(literal);
    } catch (IllegalArgumentException e) {
      throw notWritableError(
          table, "its " + AvroTableSchema.SCHEMA_LITERAL_KEY + " " + e.getMessage());
    }
    List<String> names = columns.stream().map(Column::name).toList();
    List<Column> stored = fields.stream().filter(field -> names.contains(field.name())).toList();
    if (!describeColumns(stored).equals(describeColumns(columns))) {
      throw mismatchError(table, fields, columns);
    }
    return AvroTableSchema.parse(literal);
  }

  /**
   * Checks that the query of a CREATE TABLE AS returns exactly the columns of the new table's Avro
   * schema, apart from partition columns.
   *
   * @throws NyalaException NOT_SUPPORTED if the columns differ, or if a column or a table property
   *     is not supported for writing
   */
  public static void requireColumnsMatchSchema(
      TableName table,
      List<Column> columns,
      List<Column> partitionColumns,
      Map<String, String> properties) {
    Schema schema = of(table, columns, properties);
    List<Column> fields = AvroTableSchema.columns(schema.toString());
    long stored =
        fields.stream()
            .filter(
                field ->
                    partitionColumns.stream().noneMatch(key -> key.name().equals(field.name())))
            .count();
    if (stored != columns.size()) {
      throw mismatchError(table, fields, columns);
    }
  }

  private static NyalaException mismatchError(
      TableName table, List<Column> fields, List<Column> columns) {
    return notWritableError(
        table,
        "its "
            + AvroTableSchema.SCHEMA_LITERAL_KEY
            + " has the columns ("
            + describeColumns(fields)
            + "), but the rows to be written have the columns ("
            + describeColumns(columns)
            + "). Use column aliases and CAST in the query to match the names and types of the"
            + " schema");
  }

  private static String describeColumns(List<Column> columns) {
    return columns.stream()
        .map(column -> column.name() + " " + column.type().hiveName())
        .collect(Collectors.joining(", "));
  }

  private Schema deriveFromColumns(
      TableName table, List<Column> columns, Map<String, String> properties) {
    List<Schema.Field> fields = new ArrayList<>();
    for (Column column : columns) {
      try {
        String comment = column.comment().isEmpty() ? null : column.comment();
        fields.add(createField(column.name(), column.type(), comment));
      } catch (AvroRuntimeException e) {
        throw notWritableError(
            table, "Avro files cannot store column " + column.name() + ": " + e.getMessage());
      }
    }
    boolean hasValidAvroName =
        table.database().matches(AVRO_NAME_REGEX) && table.table().matches(AVRO_NAME_REGEX);
    String name = hasValidAvroName ? table.database() + "." + table.table() : "baseRecord";
    try {
      return Schema.createRecord(
          properties.getOrDefault("avro.schema.name", name),
          properties.getOrDefault("avro.schema.doc", properties.get("comment")),
          properties.get("avro.schema.namespace"),
          false,
          fields);
    } catch (AvroRuntimeException e) {
      throw notWritableError(table, "its property avro.schema.name is invalid: " + e.getMessage());
    }
  }

  private Schema.Field createField(String name, DataType type, @Nullable String comment) {
    if (!name.matches(AVRO_NAME_REGEX)) {
      throw new AvroRuntimeException(
          "the name '"
              + name
              + "' must have only ASCII letters, digits and _, and must not start with a digit");
    }
    return new Schema.Field(name, nullableSchema(type), comment, JsonProperties.NULL_VALUE);
  }

  /** Returns the union of NULL and the type, or of NULL and the members of a UNIONTYPE. */
  private Schema nullableSchema(DataType type) {
    List<Schema> branches = new ArrayList<>(List.of(Schema.create(Schema.Type.NULL)));
    if (type.kind() == TypeKind.VOID) {
      return branches.get(0);
    }
    for (DataType member : type instanceof UnionType union ? union.members() : List.of(type)) {
      branches.add(toAvroSchema(member));
    }
    return Schema.createUnion(branches);
  }

  private Schema toAvroSchema(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN -> Schema.create(Schema.Type.BOOLEAN);
      case TINYINT, SMALLINT, INT -> Schema.create(Schema.Type.INT);
      case BIGINT -> Schema.create(Schema.Type.LONG);
      case FLOAT -> Schema.create(Schema.Type.FLOAT);
      case DOUBLE -> Schema.create(Schema.Type.DOUBLE);
      case STRING -> Schema.create(Schema.Type.STRING);
      case VARCHAR -> textSchema("varchar", ((VarcharType) type).length());
      case CHAR -> textSchema("char", ((CharType) type).length());
      case BINARY -> Schema.create(Schema.Type.BYTES);
      case DECIMAL ->
          LogicalTypes.decimal(((DecimalType) type).precision(), ((DecimalType) type).scale())
              .addToSchema(Schema.create(Schema.Type.BYTES));
      case DATE -> LogicalTypes.date().addToSchema(Schema.create(Schema.Type.INT));
      case TIMESTAMP -> LogicalTypes.timestampMillis().addToSchema(Schema.create(Schema.Type.LONG));
      case ARRAY -> Schema.createArray(nullableSchema(type.children().get(0)));
      case MAP -> mapSchema(type);
      case STRUCT -> recordSchema((StructType) type);
      default ->
          throw new AvroRuntimeException(
              "the type "
                  + type.hiveName()
                  + " has no Avro equivalent"
                  + (type.kind() == TypeKind.UNION || type.kind() == TypeKind.VOID
                      ? " as a member of a UNIONTYPE"
                      : ""));
    };
  }

  private static Schema textSchema(String logicalType, int length) {
    Schema schema = Schema.create(Schema.Type.STRING);
    schema.addProp("logicalType", logicalType);
    schema.addProp("maxLength", length);
    return schema;
  }

  private Schema mapSchema(DataType type) {
    if (type.children().get(0).kind() != TypeKind.STRING) {
      throw new AvroRuntimeException("the keys of a map must have the type STRING");
    }
    return Schema.createMap(nullableSchema(type.children().get(1)));
  }

  /**
   * Returns the Avro record for a STRUCT. Records are named {@code record_N}, and inner records are
   * numbered before outer ones.
   */
  private Schema recordSchema(StructType type) {
    List<Schema.Field> fields = new ArrayList<>();
    for (StructType.Field field : type.fields()) {
      fields.add(createField(field.name(), field.type(), field.type().hiveName()));
    }
    return Schema.createRecord("record_" + recordCount++, type.hiveName(), null, false, fields);
  }

  private static NyalaException notWritableError(TableName table, String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED, "Table " + table + " cannot be written: " + reason);
  }
}
