package io.nyala.server.profile;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Converts profile documents to JSON and back. The reader ignores unknown fields, so that a newer
 * coordinator can add fields without raising the version.
 */
public final class ProfileJson {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build();

  private ProfileJson() {}

  /** Returns the document as one line of JSON. */
  public static String write(ProfileDocument document) {
    try {
      return MAPPER.writeValueAsString(document);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("Cannot convert a query profile to JSON", e);
    }
  }

  /**
   * Reads a document.
   *
   * @throws NyalaException NOT_SUPPORTED if the document has a newer version; CORRUPT_FILE if the
   *     text is not a profile document
   */
  public static ProfileDocument read(String json) {
    try {
      JsonNode tree = MAPPER.readTree(json);
      int version = tree.path("version").asInt();
      if (version > ProfileDocument.VERSION) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "The query profile has format version "
                + version
                + ", which this version of Nyala cannot read. Open the profile on an upgraded"
                + " coordinator");
      }
      if (version < 1) {
        throw damagedProfileError();
      }
      return MAPPER.treeToValue(tree, ProfileDocument.class);
    } catch (JsonProcessingException e) {
      // Do not pass on the cause. The parser's message quotes the document, which may contain
      // literals.
      throw damagedProfileError();
    }
  }

  private static NyalaException damagedProfileError() {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "The stored query profile is damaged. Run the query again to get a new profile");
  }
}
