package io.nyala.storage.kafka;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.avro.schema.AvroTableSchema;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A client of the REST interface of Confluent's Schema Registry, which other registries implement
 * too. A topic's schemas are stored under the subject {@code <topic>-value}. Redirects are not
 * followed, because they could lead to a server that is not allowed. Thread-safe.
 */
final class SchemaRegistry {
  static final String URL_KEY = "schema.registry.url";

  private static final Pattern URL_PATTERN =
      Pattern.compile(
          "(https?)://([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+])(?::([1-9][0-9]{0,4}))?((?:/[A-Za-z0-9_~-][A-Za-z0-9._~-]*){0,16})/?");
  private static final JsonFactory JSON = new JsonFactory();
  private static final int MAX_RESPONSE_BYTES = 4 << 20;
  private static final int MAX_CACHED_SCHEMAS = 1_000;
  private static final String SCHEMA_PATH = "/schemas/ids/";

  /** The {@code error_code} that the registry returns for an unknown schema id. */
  private static final String SCHEMA_NOT_FOUND = "40403";

  private final String url;
  private final Optional<String> login;
  private final int timeoutMillis;
  private final Map<String, Schema> schemaCache;

  /**
   * Creates a client for one registry.
   *
   * @param schemaCache the cached schemas of all registries, by the URL of each schema. Entries
   *     stay valid, because the schema for an id never changes
   */
  private SchemaRegistry(
      String url, Optional<String> login, int timeoutMillis, Map<String, Schema> schemaCache) {
    this.url = url;
    this.login = login;
    this.timeoutMillis = timeoutMillis;
    this.schemaCache = schemaCache;
  }

  /**
   * Returns a client for the registry in the table's properties; empty if the table names no
   * registry.
   */
  static Optional<SchemaRegistry> of(
      KafkaTable table, KafkaClients clients, Map<String, Schema> schemaCache) {
    return parseUrl(table.definition())
        .map(parts -> parts.group().replaceAll("/$", ""))
        .map(
            url ->
                new SchemaRegistry(
                    url,
                    clients.registryLogin(table, url),
                    table.metadataTimeoutMillis(),
                    schemaCache));
  }

  /** Returns the server of a table's registry as {@code scheme://host:port}. */
  static Optional<String> serverOf(RemoteTable table) {
    return parseUrl(table)
        .map(
            parts -> {
              String port =
                  Objects.requireNonNullElse(
                      parts.group(3), parts.group(1).equals("https") ? "443" : "80");
              return parts.group(1) + "://" + parts.group(2).toLowerCase(Locale.ROOT) + ":" + port;
            });
  }

  private static Optional<Matcher> parseUrl(RemoteTable table) {
    Optional<Matcher> parts = table.property(URL_KEY).map(URL_PATTERN::matcher);
    if (parts.isPresent() && !parts.get().matches()) {
      throw table.invalidPropertyError(
          URL_KEY, "must be one http or https URL without a user, password or query string");
    }
    return parts;
  }

  /** Returns the schema with an id; empty if the registry has no Avro schema with this id. */
  Optional<Schema> schemaById(int id) {
    String path = SCHEMA_PATH + id;
    Schema cached = schemaCache.get(url + path);
    if (cached != null) {
      return Optional.of(cached);
    }
    Optional<Schema> schema =
        callRegistry(path, null)
            .filter(answer -> answer.getOrDefault("schemaType", "AVRO").equals("AVRO"))
            .map(this::parseSchema);
    if (schemaCache.size() >= MAX_CACHED_SCHEMAS) {
      schemaCache.clear();
    }
    schema.ifPresent(found -> schemaCache.put(url + path, found));
    return schema;
  }

  /** Returns the newest schema of a topic's values. */
  Schema latestSchema(String topic) {
    return parseSchema(
        callRegistry("/subjects/" + topic + "-value/versions/latest", null)
            .orElseThrow(
                () ->
                    registryError(
                        "it has no subject "
                            + topic
                            + "-value. List the table's columns, or register a schema")));
  }

  /**
   * Registers a schema for a topic's values unless it is registered already, and returns its id.
   */
  int register(String topic, Schema schema) {
    String body =
        "{\"schema\":\""
            + new String(JsonStringEncoder.getInstance().quoteAsString(schema.toString()))
            + "\"}";
    String subject = "/subjects/" + topic + "-value";
    // The first request only looks the schema up, so it works without write permission on the
    // subject.
    String id =
        callRegistry(subject, body)
            .or(() -> callRegistry(subject + "/versions", body))
            .orElse(Map.of())
            .getOrDefault("id", "");
    if (!id.matches("[0-9]{1,9}")) {
      throw registryError("it returned no id for the table's schema. Check " + URL_KEY);
    }
    return Integer.parseInt(id);
  }

  private Schema parseSchema(Map<String, String> answer) {
    try {
      return AvroTableSchema.parse(answer.getOrDefault("schema", ""));
    } catch (RuntimeException e) {
      throw registryError(
          "it returned no complete Avro schema. Schemas with references to other subjects"
              + " are not supported");
    }
  }

  /**
   * Sends a GET, or a POST if there is a body. Returns the scalar top-level fields of the JSON
   * response; empty for HTTP status 404.
   */
  private Optional<Map<String, String>> callRegistry(String path, @Nullable String body) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
      try {
        send(connection, body);
        int status = connection.getResponseCode();
        // A proxy or a wrong URL also causes 404, so only the registry's own error code proves that
        // a schema id is unknown. Otherwise valid records would count as malformed, and a table
        // could silently read them as NULL.
        if (status == HttpURLConnection.HTTP_NOT_FOUND
            && (!path.startsWith(SCHEMA_PATH) || reportsUnknownSchema(connection))) {
          return Optional.empty();
        }
        if (status == HttpURLConnection.HTTP_CONFLICT) {
          throw registryError(
              "the table's schema is incompatible with the earlier schemas of the topic. "
                  + "Change the table's schema");
        }
        if (status != HttpURLConnection.HTTP_OK) {
          throw registryError(
              "it answered with HTTP status "
                  + status
                  + ". Check "
                  + URL_KEY
                  + " and the registry's permissions");
        }
        return Optional.of(readFields(connection.getInputStream().readNBytes(MAX_RESPONSE_BYTES)));
      } finally {
        connection.disconnect();
      }
    } catch (IOException | IllegalArgumentException e) {
      throw registryError(
          "the request failed with "
              + e.getClass().getSimpleName()
              + ". Check that the registry runs");
    }
  }

  private static boolean reportsUnknownSchema(HttpURLConnection connection) throws IOException {
    InputStream body = connection.getErrorStream();
    try {
      return body != null
          && SCHEMA_NOT_FOUND.equals(
              readFields(body.readNBytes(MAX_RESPONSE_BYTES)).get("error_code"));
    } catch (JsonProcessingException e) {
      return false;
    }
  }

  private void send(HttpURLConnection connection, @Nullable String body) throws IOException {
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(timeoutMillis);
    connection.setReadTimeout(timeoutMillis);
    connection.setRequestProperty(
        "Accept", "application/vnd.schemaregistry.v1+json, application/json");
    login.ifPresent(
        text ->
            connection.setRequestProperty(
                "Authorization",
                "Basic "
                    + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
    if (body != null) {
      connection.setDoOutput(true);
      connection.setRequestProperty("Content-Type", "application/vnd.schemaregistry.v1+json");
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body.getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  private static Map<String, String> readFields(byte[] json) throws IOException {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser parser = JSON.createParser(json)) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        if (parser.nextToken().isScalarValue()) {
          fields.put(name, parser.getText());
        }
        parser.skipChildren();
      }
    }
    return fields;
  }

  private NyalaException registryError(String reason) {
    return new NyalaException(
        ErrorCode.REMOTE_SERVER_ERROR, "Cannot use the schema registry " + url + ": " + reason);
  }
}
