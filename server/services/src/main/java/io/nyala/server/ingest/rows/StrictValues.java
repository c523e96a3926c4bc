package io.nyala.server.ingest.rows;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TypeKind;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Validates the values of rows that a client has posted, and writes the values as JSON to the file
 * of checked rows. Rejects a value that does not fit its column's type or that the table cannot
 * store.
 *
 * <p>The parameter {@code level} is the nesting depth of a value: 0 for a column's own value, plus
 * 1 for each enclosing array or struct, plus 2 for each enclosing map. A delimited text table uses
 * another delimiter at each depth, so the depth decides which characters a string may contain. The
 * value of a partition column has the level {@link #PARTITION_VALUE_LEVEL}.
 */
final class StrictValues {
  /**
   * Passed as {@code level}, instead of a nesting depth, for the value of a partition column. Such
   * a value is stored in a directory name, so the rules for partition values apply instead of the
   * rules for text files.
   */
  static final int PARTITION_VALUE_LEVEL = -1;

  static final JsonFactory JSON =
      JsonFactory.builder()
          // Otherwise Jackson caches every field name that a client sends, and never frees them.
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .build();

  private final JsonGenerator out;
  private final StrictScalars scalarValidator;
  private final TextTableRules textRules;
  private final PartitionValueRules partitionRules;
  private final boolean ignoresUnknownFields;
  private final IdentityHashMap<StructType, PostedNames> namesByStruct = new IdentityHashMap<>();

  StrictValues(
      JsonGenerator out,
      StrictScalars scalarValidator,
      TextTableRules textRules,
      PartitionValueRules partitionRules,
      boolean ignoresUnknownFields) {
    this.out = out;
    this.scalarValidator = scalarValidator;
    this.textRules = textRules;
    this.partitionRules = partitionRules;
    this.ignoresUnknownFields = ignoresUnknownFields;
  }

  static boolean isStringType(DataType type) {
    return type.kind() == TypeKind.STRING
        || type.kind() == TypeKind.VARCHAR
        || type.kind() == TypeKind.CHAR;
  }

  /**
   * Validates and writes a value that is given as text. For an array, map or struct, the text must
   * be JSON.
   */
  void copyText(String text, DataType type, int level) throws IOException {
    if (type.children().isEmpty()) {
      out.writeString(convert(text, type, level));
      return;
    }
    try (JsonParser in = JSON.createParser(text)) {
      if (in.nextToken() == null || !in.currentToken().isStructStart()) {
        throw wrongJsonTypeError(type);
      }
      validateAndCopy(in, type, level);
      if (in.nextToken() != null) {
        throw wrongJsonTypeError(type);
      }
    }
  }

  private String convert(String text, DataType type, int level) {
    if (level > 0 && type.kind() == TypeKind.TIMESTAMPLOCALTZ) {
      throw StrictScalars.unsupportedTypeError(type);
    }
    String converted = scalarValidator.convert(text, type);
    if (level == PARTITION_VALUE_LEVEL) {
      partitionRules.check(converted);
    } else if (type.kind() != TypeKind.BINARY) {
      textRules.check(converted, level);
    }
    return converted;
  }

  /** Copies the value at the parser's current token, and stops at the value's last token. */
  void validateAndCopy(JsonParser in, DataType type, int level) throws IOException {
    JsonToken token = in.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      out.writeNull();
    } else if (type.children().isEmpty() && (token.isScalarValue() || isStringType(type))) {
      copyText(token.isScalarValue() ? in.getText() : toJsonText(in), type, level);
    } else if (type instanceof DataType.ArrayType array && token == JsonToken.START_ARRAY) {
      out.writeStartArray();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        validateAndCopy(in, array.element(), level + 1);
      }
      out.writeEndArray();
    } else if (type instanceof DataType.MapType map && token == JsonToken.START_OBJECT) {
      copyMap(in, map, level + 2);
    } else if (type instanceof StructType struct && token == JsonToken.START_OBJECT) {
      copyStruct(in, struct, level + 1);
    } else {
      throw wrongJsonTypeError(type);
    }
  }

  private static BatchRefusal wrongJsonTypeError(DataType type) {
    String expected =
        switch (type.kind()) {
          case ARRAY -> "a JSON array";
          case MAP, STRUCT -> "a JSON object";
          default -> type.children().isEmpty() ? "a single value" : "";
        };
    return expected.isEmpty()
        ? StrictScalars.unsupportedTypeError(type)
        : BatchRefusal.invalid("the type " + type.hiveName() + " needs " + expected);
  }

  /**
   * Returns the current value as JSON text. Numbers are copied exactly as the client wrote them.
   */
  private static String toJsonText(JsonParser in) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator copy = JSON.createGenerator(text)) {
      int depth = 0;
      do {
        JsonToken token = in.currentToken();
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (token.isNumeric()) {
          copy.writeNumber(in.getText());
        } else {
          copy.copyCurrentEvent(in);
        }
      } while (depth > 0 && in.nextToken() != null);
    }
    return text.toString();
  }

  private void copyMap(JsonParser in, DataType.MapType type, int level) throws IOException {
    Set<String> keys = new HashSet<>();
    out.writeStartObject();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String key = convert(in.currentName(), type.key(), level);
      if (!keys.add(key)) {
        throw duplicateNameError(in.currentName());
      }
      out.writeFieldName(key);
      in.nextToken();
      validateAndCopy(in, type.value(), level);
    }
    out.writeEndObject();
  }

  private void copyStruct(JsonParser in, StructType type, int level) throws IOException {
    PostedNames names =
        namesByStruct.computeIfAbsent(
            type,
            struct ->
                new PostedNames(struct.fields().stream().map(StructType.Field::name).toList()));
    BitSet given = new BitSet();
    out.writeStartObject();
    readMembers(
        in,
        names,
        "struct has no field",
        (index, value) -> {
          StructType.Field field = type.fields().get(index);
          if (given.get(index)) {
            throw duplicateNameError(field.name());
          }
          given.set(index);
          out.writeFieldName(field.name());
          validateAndCopy(value, field.type(), level);
        });
    out.writeEndObject();
  }

  /** Reads the value of a column or field, from the parser's current token to its last token. */
  interface MemberReader {
    void read(int index, JsonParser value) throws IOException;
  }

  private record SimilarMember(String name, int index, String json) {}

  /**
   * Reads the members of the current JSON object. A member whose name is only similar to a known
   * name is read last, because it counts as unknown if the object also has the exact name.
   *
   * @param problem see {@link #refuseUnlessUnknownFieldsIgnored}
   */
  void readMembers(JsonParser in, PostedNames names, String problem, MemberReader reader)
      throws IOException {
    BitSet exact = new BitSet();
    List<SimilarMember> similar = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      in.nextToken();
      int index = names.indexOf(name);
      if (index >= 0) {
        exact.set(index);
        reader.read(index, in);
        continue;
      }
      index = names.indexOfSimilar(name);
      if (index >= 0) {
        similar.add(new SimilarMember(name, index, toJsonText(in)));
      } else {
        refuseUnlessUnknownFieldsIgnored(name, problem);
        in.skipChildren();
      }
    }
    for (SimilarMember member : similar) {
      if (exact.get(member.index())) {
        refuseUnlessUnknownFieldsIgnored(member.name(), problem);
        continue;
      }
      try (JsonParser value = JSON.createParser(member.json())) {
        value.nextToken();
        reader.read(member.index(), value);
      }
    }
  }

  /**
   * Throws the error for an unknown column or struct field, unless the client has asked to ignore
   * unknown names.
   *
   * @param problem the words that precede the name in the message, such as "table has no column"
   */
  void refuseUnlessUnknownFieldsIgnored(String name, String problem) {
    if (!ignoresUnknownFields) {
      throw BatchRefusal.invalid(
          "the %s %s. To skip such fields, add the parameter unknown=ignore"
              .formatted(problem, BatchRefusal.quote(name)));
    }
  }

  static BatchRefusal duplicateNameError(String name) {
    return BatchRefusal.invalid("the name " + BatchRefusal.quote(name) + " occurs twice");
  }
}
