package io.nyala.storage.delta;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.delta.kernel.internal.SnapshotImpl;
import io.delta.kernel.internal.actions.Protocol;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnsupportedType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The schema of one version of a table. It is parsed here, because the kernel refuses a whole table
 * for one column whose type it lacks.
 *
 * @param fields where the files store each of the {@code columns}
 * @param partitionColumns positions in {@code columns}
 * @param matchesById whether the fields of data files are found by their ids instead of their names
 */
record DeltaSchema(
    List<Column> columns, List<Field> fields, List<Integer> partitionColumns, boolean matchesById) {
  static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private static final Pattern DECIMAL =
      Pattern.compile("decimal\\(\\s*(\\d{1,2})\\s*,\\s*(\\d{1,2})\\s*\\)");
  private static final Pattern CHAR = Pattern.compile("char\\((\\d{1,3})\\)");
  private static final int MAX_CHAR_LENGTH = 255;
  private static final Map<String, DataType> SIMPLE_TYPES =
      Map.ofEntries(
          Map.entry("boolean", DataType.BOOLEAN),
          Map.entry("byte", DataType.TINYINT),
          Map.entry("short", DataType.SMALLINT),
          Map.entry("integer", DataType.INT),
          Map.entry("long", DataType.BIGINT),
          Map.entry("float", DataType.FLOAT),
          Map.entry("double", DataType.DOUBLE),
          Map.entry("string", DataType.STRING),
          Map.entry("binary", DataType.BINARY),
          Map.entry("date", DataType.DATE),
          Map.entry("timestamp", DataType.TIMESTAMPLOCALTZ),
          Map.entry("timestamp_ntz", DataType.TIMESTAMP),
          Map.entry("void", DataType.VOID));

  /**
   * A column or a part of one.
   *
   * @param name the name in SQL, in lower case; empty for an element, a key or a value
   * @param physicalName the name in data files, statistics and partition values
   * @param children in the order of {@link DataType#children}
   */
  record Field(String name, String physicalName, int id, List<Field> children) {}

  /** Reads the schema of a version, or throws IOException or IllegalArgumentException. */
  static DeltaSchema of(SnapshotImpl snapshot, DeltaDirectory directory) throws IOException {
    String mode = mappingMode(snapshot);
    if (!Set.of("none", "name", "id").contains(mode)) {
      throw directory.unsupportedFeatures(List.of("delta.columnMapping.mode=" + mode));
    }
    JsonNode schema = JSON.readTree(snapshot.getMetadata().getSchemaString());
    List<Field> fields = childrenOf(schema, !mode.equals("none"));
    if (fields.isEmpty()) {
      throw directory.unsupported("it has no columns yet. Write to it in Spark first");
    }
    List<Column> columns = new ArrayList<>();
    for (JsonNode field : schema.required("fields")) {
      columns.add(
          new Column(
              nameOf(field),
              typeOfColumn(field),
              field.path("metadata").path("comment").asText("")));
    }
    List<String> names = fields.stream().map(Field::name).toList();
    List<Integer> partitionColumns =
        snapshot.getPartitionColumnNames().stream()
            .map(name -> names.indexOf(name.toLowerCase(Locale.ROOT)))
            .toList();
    if (partitionColumns.contains(-1)) {
      throw new IllegalArgumentException("A partition column is not in the schema");
    }
    return new DeltaSchema(List.copyOf(columns), fields, partitionColumns, mode.equals("id"));
  }

  /** Returns the mode of column mapping. The property counts only if the protocol permits it. */
  static String mappingMode(SnapshotImpl snapshot) {
    Protocol protocol = snapshot.getProtocol();
    return protocol.getMinReaderVersion() == 2
            || protocol.getReaderFeatures().contains("columnMapping")
        ? snapshot
            .getMetadata()
            .getConfiguration()
            .getOrDefault("delta.columnMapping.mode", "none")
            .toLowerCase(Locale.ROOT)
        : "none";
  }

  private static String nameOf(JsonNode field) {
    return field.required("name").asText().toLowerCase(Locale.ROOT);
  }

  private static List<Field> childrenOf(JsonNode type, boolean isMapped) {
    List<Field> children = new ArrayList<>();
    for (String part : List.of("elementType", "keyType", "valueType")) {
      if (type.has(part)) {
        children.add(new Field("", "", 0, childrenOf(type.get(part), isMapped)));
      }
    }
    Set<String> names = new HashSet<>();
    Set<String> physicalNames = new HashSet<>();
    Set<Integer> ids = new HashSet<>();
    for (JsonNode field : type.path("fields")) {
      JsonNode metadata = field.path("metadata");
      String physicalName =
          (isMapped
                  ? metadata.required("delta.columnMapping.physicalName")
                  : field.required("name"))
              .asText();
      int id = isMapped ? metadata.required("delta.columnMapping.id").asInt() : ids.size();
      if (!names.add(nameOf(field))
          || !physicalNames.add(physicalName.toLowerCase(Locale.ROOT))
          || !ids.add(id)) {
        throw new IllegalArgumentException(
            "Two fields have the name, physical name or id of " + nameOf(field));
      }
      children.add(
          new Field(nameOf(field), physicalName, id, childrenOf(field.required("type"), isMapped)));
    }
    return List.copyOf(children);
  }

  /** Spark stores CHAR as a padded string, and ignores the padding in comparisons. */
  private static DataType typeOfColumn(JsonNode field) {
    DataType type = typeOfField(field);
    Matcher padded =
        CHAR.matcher(field.path("metadata").path("__CHAR_VARCHAR_TYPE_STRING").asText());
    int length = padded.matches() ? Integer.parseInt(padded.group(1)) : 0;
    return type.equals(DataType.STRING) && length > 0 && length <= MAX_CHAR_LENGTH
        ? new DataType.CharType(length)
        : type;
  }

  private static DataType typeOfField(JsonNode field) {
    JsonNode metadata = field.path("metadata");
    for (JsonNode collation : metadata.path("__COLLATIONS")) {
      if (!collation.asText().equalsIgnoreCase("spark.UTF8_BINARY")) {
        return new UnsupportedType("string collate " + collation.asText());
      }
    }
    for (JsonNode change : metadata.path("delta.typeChanges")) {
      DataType from = typeOf(change.path("fromType"));
      DataType to = typeOf(change.path("toType"));
      if (!isWidening(from, to)) {
        return new UnsupportedType(to.hiveName() + " changed from " + from.hiveName());
      }
    }
    return typeOf(field.required("type"));
  }

  /** Returns whether a change is of a kind that the protocol's section "Type Widening" lists. */
  private static boolean isWidening(DataType from, DataType to) {
    if (from.isInteger()) {
      return to.isInteger()
          ? to.kind().maxInteger() >= from.kind().maxInteger()
          : to instanceof DecimalType
              || (to.equals(DataType.DOUBLE) && !from.equals(DataType.BIGINT));
    }
    if (from instanceof DecimalType narrow && to instanceof DecimalType wide) {
      return wide.scale() >= narrow.scale()
          && wide.precision() - wide.scale() >= narrow.precision() - narrow.scale();
    }
    return (from.equals(DataType.FLOAT) && to.equals(DataType.DOUBLE))
        || (from.equals(DataType.DATE) && to.equals(DataType.TIMESTAMP));
  }

  private static DataType typeOf(JsonNode type) {
    if (type.isTextual()) {
      Matcher decimal = DECIMAL.matcher(type.asText());
      return decimal.matches()
          ? new DecimalType(Integer.parseInt(decimal.group(1)), Integer.parseInt(decimal.group(2)))
          : SIMPLE_TYPES.getOrDefault(type.asText(), new UnsupportedType(type.asText()));
    }
    String kind = type.path("type").asText();
    List<DataType> parts = new ArrayList<>();
    switch (kind) {
      case "array" -> parts.add(typeOf(type.required("elementType")));
      case "map" ->
          parts.addAll(
              List.of(typeOf(type.required("keyType")), typeOf(type.required("valueType"))));
      case "struct" -> type.required("fields").forEach(field -> parts.add(typeOfField(field)));
      default -> {}
    }
    try {
      return switch (kind) {
        case "array" -> new DataType.ArrayType(parts.get(0));
        case "map" -> new DataType.MapType(parts.get(0), parts.get(1));
        case "struct" ->
            new StructType(
                IntStream.range(0, parts.size())
                    .mapToObj(
                        i -> new StructType.Field(nameOf(type.get("fields").get(i)), parts.get(i)))
                    .toList());
        default -> new UnsupportedType(kind);
      };
    } catch (IllegalArgumentException e) {
      return new UnsupportedType(
          parts.stream().map(DataType::hiveName).collect(Collectors.joining(",", kind + "<", ">")));
    }
  }

  /** Returns the keys under which the log has the partition values of a file. */
  List<String> physicalPartitionNames() {
    return partitionColumns.stream().map(position -> fields.get(position).physicalName()).toList();
  }

  /** Returns whether each column and nested field exists under the same name in a later schema. */
  boolean keepsNamesIn(DeltaSchema later) {
    return keepNames(fields, later.fields, matchesById || later.matchesById);
  }

  private static boolean keepNames(List<Field> earlier, List<Field> later, boolean comparesIds) {
    return earlier.stream()
        .allMatch(
            field ->
                later.stream()
                    .anyMatch(
                        other ->
                            field.name.equals(other.name)
                                && field.physicalName.equalsIgnoreCase(other.physicalName)
                                && (!comparesIds || field.id == other.id)
                                && keepNames(field.children, other.children, comparesIds)));
  }
}
