package io.nyala.server.workload.pool;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the fields of one JSON object in a pool definition. Unknown fields are refused, so that a
 * misspelled limit or condition cannot go unnoticed. Each error names the path of the wrong value
 * in the document.
 */
public final class JsonFields {
  private static final int MAX_QUOTED_LENGTH = 80;

  private final JsonNode object;

  /** The place of the object in the document, such as {@code pools[2]}; empty for the root. */
  private final String path;

  JsonFields(JsonNode object, String path, List<String> knownFields) {
    this.object = object;
    this.path = path;
    String place = path.isEmpty() ? "the document" : path;
    if (!object.isObject()) {
      throw invalidDefinitionError(place + " must be a JSON object");
    }
    object
        .fieldNames()
        .forEachRemaining(
            name -> {
              if (!knownFields.contains(name)) {
                throw invalidDefinitionError(
                    "%s has the unknown field \"%s\"; the possible fields are %s"
                        .formatted(place, shorten(name), String.join(", ", knownFields)));
              }
            });
  }

  static NyalaException invalidDefinitionError(String cause) {
    return new NyalaException(
        ErrorCode.INVALID_CONFIGURATION, "The pool definition is not valid: " + cause + ".");
  }

  /** Makes a user's text fit for a message. */
  public static String shorten(String text) {
    String printable = text.replaceAll("\\p{Cntrl}", " ");
    return text.length() <= MAX_QUOTED_LENGTH
        ? printable
        : printable.substring(0, MAX_QUOTED_LENGTH) + "...";
  }

  /** Returns the error for a field whose value is missing or is not what {@code expected} says. */
  NyalaException wrongValueError(String field, String expected) {
    String actual = has(field) ? shorten(object.get(field).toString()) : "missing";
    return invalidDefinitionError(
        "%s must be %s, but is %s".formatted(pathOf(field), expected, actual));
  }

  String pathOf(String field) {
    return path.isEmpty() ? field : path + "." + field;
  }

  boolean has(String field) {
    return object.has(field);
  }

  /** Returns a string or a number as text; an empty string for all other values. */
  String text(String field) {
    JsonNode value = object.path(field);
    return value.isTextual() || value.isNumber() ? value.asText() : "";
  }

  long wholeNumber(String field, long min, long max) {
    JsonNode value = object.path(field);
    if (!value.isIntegralNumber()
        || !value.canConvertToLong()
        || value.longValue() < min
        || value.longValue() > max) {
      throw wrongValueError(field, "a whole number from " + min + " to " + max);
    }
    return value.longValue();
  }

  int intOrDefault(String field, int min, int max, int defaultValue) {
    return has(field) ? (int) wholeNumber(field, min, max) : defaultValue;
  }

  boolean booleanOrFalse(String field) {
    if (has(field) && !object.get(field).isBoolean()) {
      throw wrongValueError(field, "true or false");
    }
    return object.path(field).booleanValue();
  }

  /**
   * Returns the names in a list field. A missing field yields no names, but an explicit empty list
   * is an error.
   */
  List<String> names(String field) {
    if (!has(field)) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    JsonNode list = object.get(field);
    list.forEach(element -> names.add(element.isTextual() ? element.textValue() : ""));
    if (!list.isArray() || names.isEmpty() || names.stream().anyMatch(String::isBlank)) {
      throw wrongValueError(field, "a list of one or more names");
    }
    return names;
  }

  JsonFields object(String field, List<String> knownFields) {
    return new JsonFields(object.path(field), pathOf(field), knownFields);
  }

  /** Returns the objects in a list field. The field must be present, but its list may be empty. */
  List<JsonFields> objects(String field, int maxCount, List<String> knownFields) {
    JsonNode list = object.path(field);
    if (!list.isArray() || list.size() > maxCount) {
      throw wrongValueError(field, "a list of at most " + maxCount + " objects");
    }
    List<JsonFields> objects = new ArrayList<>();
    for (int i = 0; i < list.size(); i++) {
      objects.add(new JsonFields(list.get(i), pathOf(field) + "[" + i + "]", knownFields));
    }
    return objects;
  }
}
