package io.nyala.storage.iceberg.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.nyala.spi.error.ErrorCode;
import io.nyala.storage.config.RestCatalogConfig;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.rest.BaseHTTPClient;
import org.apache.iceberg.rest.HTTPRequest;
import org.apache.iceberg.rest.HTTPRequest.HTTPMethod;
import org.apache.iceberg.rest.ImmutableHTTPRequest;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.RESTResponse;
import org.apache.iceberg.rest.auth.AuthSession;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.responses.ConfigResponse;
import org.apache.iceberg.rest.responses.ErrorResponse;
import org.apache.iceberg.rest.responses.ErrorResponseParser;
import org.apache.iceberg.rest.responses.LoadTableResponse;
import org.jspecify.annotations.Nullable;

/**
 * Sends the HTTP requests of Iceberg's REST catalog client. Thread-safe.
 *
 * <p>This class replaces the HTTP client of Iceberg's library. That client cannot be interrupted,
 * follows redirects and repeats requests for minutes. That client also takes its URL, proxy and
 * headers from the catalog's responses.
 *
 * <p>If a request that changes the catalog fails, this class throws {@link
 * CommitStateUnknownException} unless the outcome is certain. The outcome is certain if the request
 * was never sent, or was refused with a status from 400 to 499.
 */
final class RestTransport extends BaseHTTPClient {
  private static final int HTTP_UNAUTHORIZED = 401;

  /** The HTTP status for an expired token, as defined in Iceberg's REST specification. */
  private static final int HTTP_TOKEN_EXPIRED = 419;

  private static final int MAX_ERROR_MESSAGE_LENGTH = 1_000;
  private static final String PLANNING_MODE_KEY = "scan-planning-mode";

  private final RestCatalogConfig config;
  private final CatalogHttpClient httpClient;
  private final AccessTokenProvider tokens;
  private final RestErrors errors;

  /** The locations of the tables whose manifests the catalog forbids clients to read. */
  private final Set<String> serverPlannedLocations = ConcurrentHashMap.newKeySet();

  private volatile String defaultPlanningMode = "client";

  RestTransport(RestCatalogConfig config, Configuration hadoop) {
    this.config = config;
    this.httpClient = new CatalogHttpClient(config);
    this.tokens = new AccessTokenProvider(config, hadoop, httpClient);
    this.errors = new RestErrors(config.name());
  }

  /**
   * Ignores the authentication session that Iceberg's library supplies. Only the configured
   * credentials are ever sent.
   */
  @Override
  public RESTClient withAuthSession(AuthSession session) {
    return this;
  }

  @Override
  protected HTTPRequest buildRequest(
      HTTPMethod method,
      String path,
      @Nullable Map<String, String> queryParameters,
      Map<String, String> headers,
      @Nullable Object body) {
    if (path.contains("/namespaces//")) {
      // If the table "db.history" does not exist, RESTSessionCatalog.loadTable assumes that the
      // metadata table "history" of a table "db" is meant. It then requests the table "db" in the
      // empty namespace. No such table can exist.
      throw new NoSuchTableException(
          "The requested table cannot exist, because its namespace is empty");
    }
    return ImmutableHTTPRequest.builder()
        .baseUri(config.uri())
        .method(method)
        .path(path)
        .queryParameters(queryParameters == null ? Map.of() : queryParameters)
        .body(body)
        .build();
  }

  @Override
  protected <T extends RESTResponse> @Nullable T execute(
      HTTPRequest request,
      @Nullable Class<T> responseType,
      Consumer<ErrorResponse> errorHandler,
      Consumer<Map<String, String>> responseHeaders) {
    Optional<String> token = tokens.currentToken();
    HttpResponse<String> answer = send(request, token);
    if (token.isPresent() && isTokenRejected(answer)) {
      tokens.invalidate();
      token = tokens.currentToken();
      answer = send(request, token);
    }
    if (isTokenRejected(answer)) {
      throw errors.credentialsRejectedError();
    }
    int status = answer.statusCode();
    if (status / 100 == 2) {
      return responseType == null ? null : parse(request, answer.body(), responseType);
    }
    ErrorResponse error = toErrorResponse(answer, token);
    RESTException failure = new RESTException("HTTP %d: %s", status, error.message());
    if (status / 100 == 4) {
      errorHandler.accept(error);
    } else if (isChangeRequest(request)) {
      throw new CommitStateUnknownException(failure);
    }
    throw failure;
  }

  private static boolean isTokenRejected(HttpResponse<String> answer) {
    return answer.statusCode() == HTTP_UNAUTHORIZED || answer.statusCode() == HTTP_TOKEN_EXPIRED;
  }

  private static boolean isChangeRequest(HTTPRequest request) {
    boolean isStaging = request.body() instanceof CreateTableRequest create && create.stageCreate();
    return request.method() == HTTPMethod.DELETE
        || (request.method() == HTTPMethod.POST && !isStaging);
  }

  private HttpResponse<String> send(HTTPRequest request, Optional<String> token) {
    String body = request.encodedBody();
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(request.requestUri())
            .header("Accept", "application/json")
            .header("Content-Type", "application/json")
            .method(
                request.method().name(),
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    token.ifPresent(value -> builder.header("Authorization", "Bearer " + value));
    try {
      return httpClient.send(builder.build());
    } catch (IOException e) {
      if (isChangeRequest(request) && !CatalogHttpClient.wasNotSent(e)) {
        throw new CommitStateUnknownException(e);
      }
      throw errors.unreachableError(e);
    } catch (InterruptedException e) {
      RuntimeException cancelled = errors.interruptedError();
      throw isChangeRequest(request) ? new CommitStateUnknownException(cancelled) : cancelled;
    }
  }

  private <T extends RESTResponse> T parse(HTTPRequest request, String body, Class<T> type) {
    try {
      T response = request.mapper().readValue(body, type);
      recordPlanningMode(request, response);
      return ResponseFilter.filter(request, response, type);
    } catch (JsonProcessingException | RuntimeException e) {
      // The parser's message is left out, because it may quote credentials from the response.
      RuntimeException failure =
          errors.error(
              ErrorCode.METASTORE_ERROR,
              "sent a "
                  + type.getSimpleName()
                  + " that cannot be used. Ask an administrator to check the configuration key "
                  + config.keyName("uri"));
      throw isChangeRequest(request) ? new CommitStateUnknownException(failure) : failure;
    }
  }

  /** A table's mode overrides the catalog's. The response to a commit has no settings. */
  private void recordPlanningMode(HTTPRequest request, RESTResponse response) {
    if (response instanceof ConfigResponse catalog) {
      defaultPlanningMode = catalog.merge(Map.of()).getOrDefault(PLANNING_MODE_KEY, "client");
    } else if (response instanceof LoadTableResponse table
        && !(request.body() instanceof UpdateTableRequest)) {
      String location = table.tableMetadata().location();
      if (table
          .config()
          .getOrDefault(PLANNING_MODE_KEY, defaultPlanningMode)
          .equalsIgnoreCase("client")) {
        serverPlannedLocations.remove(location);
      } else {
        serverPlannedLocations.add(location);
      }
    }
  }

  /** Returns whether the catalog demanded server-side scan planning when it last sent a table. */
  boolean requiresServerPlanning(TableMetadata table) {
    return serverPlannedLocations.contains(table.location());
  }

  /**
   * Parses the body of an error response. Redacts the access token, because a catalog or proxy may
   * echo the token in the message.
   */
  private static ErrorResponse toErrorResponse(
      HttpResponse<String> answer, Optional<String> token) {
    ErrorResponse.Builder error = ErrorResponse.builder().responseCode(answer.statusCode());
    String message;
    try {
      ErrorResponse parsed = ErrorResponseParser.fromJson(answer.body());
      error.withType(parsed.type());
      message = String.valueOf(parsed.message());
    } catch (RuntimeException e) {
      message = "the response body is not a valid Iceberg REST error";
    }
    if (token.isPresent()) {
      message = message.replace(token.get(), "(token)");
    }
    message = message.substring(0, Math.min(message.length(), MAX_ERROR_MESSAGE_LENGTH));
    return error.withMessage(message.replaceAll("\\p{Cntrl}", " ")).build();
  }

  /** Does nothing: all clients of the catalog share this transport. */
  @Override
  public void close() {}
}
