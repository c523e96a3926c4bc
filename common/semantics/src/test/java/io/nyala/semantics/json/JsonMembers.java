package io.nyala.semantics.json;

import io.nyala.semantics.json.JsonReader.MalformedJsonException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the members of a JSON object, which is parsed once so that several keys can be looked up.
 * Immutable.
 */
public final class JsonMembers {
  private static final JsonMembers EMPTY = new JsonMembers(Map.of());

  private final Map<?, ?> members;

  private JsonMembers(Map<?, ?> members) {
    this.members = members;
  }

  /** Parses a document. A malformed document, or one that is not an object, yields no members. */
  public static JsonMembers of(String document) {
    try {
      return JsonReader.read(document) instanceof Map<?, ?> members
          ? new JsonMembers(members)
          : EMPTY;
    } catch (MalformedJsonException e) {
      return EMPTY;
    }
  }

  /**
   * Returns the value of a member as text. A string is returned without quotes, and any other value
   * is serialized as JSON. Returns null if the member is missing or is the JSON value null.
   */
  public @Nullable String memberText(String key) {
    Object value = members.get(key);
    return value == null || value instanceof String ? (String) value : print(value);
  }

  /** Inside an array or object, a number beyond the range of a double is printed as a string. */
  static String print(Object value) {
    return JsonWriter.write(value).replaceAll("(?<=[\\[,:])-?Infinity", "\"$0\"");
  }
}
