package io.nyala.server.replay;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nyala.server.history.QueryUsage;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds what is needed to examine and plan one query without access to its cluster. A bundle is
 * stored as JSON, with the names of the record components as keys. Readers ignore unknown keys.
 *
 * <p>The only user data in a bundle are the literals in the texts of the statement and of its
 * views. A bundle has no rows, partition values, minimum or maximum values, locations or error
 * messages.
 *
 * @param versions the versions of Nyala and Java on the coordinator that made the bundle
 * @param settings the session settings that the client had set
 * @param executors the number of executors when the bundle was made
 * @param tables the tables and views of the statement, as they were when the bundle was made
 * @param plan the lines of the plan that the coordinator made from {@code tables}; may be empty
 * @param profile the plan and the measurements of the real run; null if the history has none
 * @param notes sentences that say which parts are missing or simplified, and why
 */
public record ReplayBundle(
    int bundleVersion,
    Map<String, String> versions,
    Run run,
    Map<String, String> settings,
    int executors,
    List<BundledTable> tables,
    List<String> plan,
    @Nullable ProfileDocument profile,
    List<String> notes) {
  static final int VERSION = 1;

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  public ReplayBundle {
    versions = Map.copyOf(versions);
    requireNonNull(run);
    settings = Map.copyOf(settings);
    tables = List.copyOf(tables);
    plan = List.copyOf(plan);
    notes = List.copyOf(notes);
  }

  /**
   * The statement and its outcome, from the query history.
   *
   * @param database the current database of the session
   * @param errorCode empty if the statement has not failed
   */
  public record Run(
      String queryId,
      String database,
      String statement,
      String state,
      String errorCode,
      long startedAtMillis,
      long elapsedMillis,
      long queuedMillis,
      QueryUsage usage) {
    public Run {
      requireNonNull(queryId);
      requireNonNull(database);
      requireNonNull(statement);
      requireNonNull(state);
      requireNonNull(errorCode);
      requireNonNull(usage);
    }
  }

  public String toJson() {
    try {
      return JSON.writeValueAsString(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("Cannot convert a replay bundle to JSON", e);
    }
  }

  /**
   * Reads a bundle.
   *
   * @throws NyalaException NOT_SUPPORTED if the bundle has a newer format; CORRUPT_FILE if the text
   *     is not a bundle
   */
  public static ReplayBundle fromJson(String json) {
    try {
      JsonNode tree = JSON.readTree(json);
      int version = tree.path("bundleVersion").asInt();
      if (version > VERSION) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "The bundle has the format version "
                + version
                + ", which this version of Nyala cannot read. Use Nyala "
                + tree.path("versions").path("nyala").asText()
                + " or newer");
      }
      if (version < 1) {
        throw invalidBundleError();
      }
      return JSON.treeToValue(tree, ReplayBundle.class);
    } catch (JsonProcessingException e) {
      throw invalidBundleError();
    }
  }

  private static NyalaException invalidBundleError() {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "The file is not a complete replay bundle. Create the bundle with nyala replay save");
  }
}
