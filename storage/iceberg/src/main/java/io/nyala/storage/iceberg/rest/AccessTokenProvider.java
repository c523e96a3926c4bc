package io.nyala.storage.iceberg.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.RestCatalogConfig;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.util.JsonUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the bearer token for one Iceberg REST catalog. The token is either the configured secret
 * itself, or is obtained with the client credentials grant of OAuth2 (RFC 6749, section 4.4). The
 * secret is read again for each new token, so the secret can be replaced while the server runs.
 * Secrets and tokens never appear in messages. Thread-safe.
 */
final class AccessTokenProvider {
  private static final Logger LOG = LoggerFactory.getLogger(AccessTokenProvider.class);

  /**
   * Matches tokens that are valid in an HTTP header. This class refuses invalid tokens itself,
   * because the HTTP client would reject them with a message that reveals the token.
   */
  private static final Pattern VALID_TOKEN = Pattern.compile("[!-~]+");

  /** The longest time for which a token is used, even if it never expires. */
  private static final long MAX_LIFETIME_SECONDS = 3_600;

  private final RestCatalogConfig config;
  private final Configuration hadoopConfiguration;
  private final CatalogHttpClient httpClient;
  private final RestErrors errors;
  private volatile @Nullable Token cachedToken;

  /**
   * A token and the {@link System#nanoTime} at which it must be renewed, which is after 90% of its
   * lifetime. This is not a record, because a record's {@code toString} would reveal the token.
   */
  private static final class Token {
    final String value;
    final long renewAtNanos;

    Token(String value, long lifetimeSeconds) {
      this.value = value;
      this.renewAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(lifetimeSeconds) / 10 * 9;
    }
  }

  AccessTokenProvider(
      RestCatalogConfig config, Configuration hadoopConfiguration, CatalogHttpClient httpClient) {
    this.config = config;
    this.hadoopConfiguration = hadoopConfiguration;
    this.httpClient = httpClient;
    this.errors = new RestErrors(config.name());
  }

  /**
   * Returns a token; empty if no secret is configured. The call may block while it requests a new
   * token from the token endpoint.
   */
  Optional<String> currentToken() {
    if (config.secretFile().isEmpty() && config.secretAlias().isEmpty()) {
      return Optional.empty();
    }
    Token token = cachedToken;
    if (token == null || System.nanoTime() - token.renewAtNanos >= 0) {
      token =
          config
              .oauthClient()
              .map(this::requestToken)
              .orElseGet(() -> new Token(readSecret(), MAX_LIFETIME_SECONDS));
      if (!VALID_TOKEN.matcher(token.value).matches()) {
        throw tokenUnavailableError(
            "the token is empty, or contains spaces, control characters or non-ASCII characters");
      }
      cachedToken = token;
    }
    return Optional.of(token.value);
  }

  /** Discards the cached token. Call this method when the catalog has rejected the token. */
  void invalidate() {
    cachedToken = null;
  }

  private String readSecret() {
    try {
      if (!config.secretFile().isEmpty()) {
        return Files.readString(Path.of(config.secretFile()))
            .lines()
            .findFirst()
            .orElse("")
            .strip();
      }
      char[] secret = hadoopConfiguration.getPasswordFromCredentialProviders(config.secretAlias());
      if (secret == null) {
        throw tokenUnavailableError("no credential store has the alias " + config.secretAlias());
      }
      return new String(secret);
    } catch (IOException e) {
      throw tokenUnavailableError("the secret cannot be read: " + e);
    }
  }

  private Token requestToken(RestCatalogConfig.OAuthClient client) {
    Map<String, String> form = new HashMap<>();
    form.put("grant_type", "client_credentials");
    form.put("client_id", client.clientId());
    form.put("client_secret", readSecret());
    if (!client.scope().isEmpty()) {
      form.put("scope", client.scope());
    }
    try {
      HttpResponse<String> answer =
          httpClient.send(
              HttpRequest.newBuilder(client.tokenUri())
                  .header("Content-Type", "application/x-www-form-urlencoded")
                  .header("Accept", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofString(RESTUtil.encodeFormData(form)))
                  .build());
      if (answer.statusCode() != 200) {
        throw tokenUnavailableError("the token endpoint answered HTTP " + answer.statusCode());
      }
      JsonNode json = JsonUtil.mapper().readTree(answer.body());
      long lifetime = json.path("expires_in").asLong(MAX_LIFETIME_SECONDS);
      return new Token(
          json.path("access_token").asText(""), Math.min(lifetime, MAX_LIFETIME_SECONDS));
    } catch (JsonProcessingException e) {
      // The parser's message is left out, because it quotes the answer.
      throw tokenUnavailableError("the answer of the token endpoint is not JSON");
    } catch (IOException e) {
      throw tokenUnavailableError("the token endpoint did not answer: " + e);
    } catch (InterruptedException e) {
      throw errors.interruptedError();
    }
  }

  private NyalaException tokenUnavailableError(String reason) {
    LOG.warn("Cannot get a token for the Iceberg REST catalog {}: {}", config.name(), reason);
    return errors.error(
        ErrorCode.METASTORE_ERROR,
        "cannot be used, because the server could not get a token for it. Ask an administrator"
            + " to look up the reason in the server's log");
  }
}
