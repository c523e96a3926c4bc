package io.nyala.server.lineage;

import io.nyala.security.authentication.Loopback;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Posts events to an OpenLineage server. Does not follow redirects, so the bearer token is sent
 * only to the configured URL.
 */
final class OpenLineageEndpoint {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_ATTEMPTS = 5;
  private static final long FIRST_RETRY_DELAY_MILLIS = 100;
  private static final int RETRY_BACKOFF_FACTOR = 4;

  private final URI url;
  private final String tokenFile;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT).build();

  /**
   * Checks the configuration, without contacting the server.
   *
   * @throws NyalaException INVALID_CONFIGURATION
   */
  OpenLineageEndpoint(SiteConfiguration configuration) {
    this.url = parseUrl(configuration.get(LineageKeys.OPENLINEAGE_URL));
    this.tokenFile = configuration.get(LineageKeys.OPENLINEAGE_TOKEN_FILE);
    try {
      HttpRequest unused = createRequest("");
    } catch (IOException e) {
      throw new NyalaException(ErrorCode.INVALID_CONFIGURATION, e.getMessage() + ".", e);
    }
  }

  private static URI parseUrl(String text) {
    ConfigKey<String> key = LineageKeys.OPENLINEAGE_URL;
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      // Neither the text nor the cause is shown, because the text may hold a password.
      throw invalidConfigurationError(key, "is not a URL; write it as https://host/api/v1/lineage");
    }
    boolean isHttps = "https".equals(url.getScheme());
    if (url.getHost() == null
        || url.getPort() > 65_535
        || !(isHttps || "http".equals(url.getScheme()))) {
      throw invalidConfigurationError(
          key, "is not an HTTP URL; write it as https://host/api/v1/lineage");
    }
    if (url.getRawUserInfo() != null) {
      throw invalidConfigurationError(
          key, "contains a login; instead use " + LineageKeys.OPENLINEAGE_TOKEN_FILE.name());
    }
    if (!isHttps && !Loopback.isLoopbackHost(url.getHost())) {
      throw invalidConfigurationError(
          key, "would send statements to " + url.getHost() + " without TLS; use https");
    }
    return url;
  }

  private static NyalaException invalidConfigurationError(ConfigKey<String> key, String problem) {
    return new NyalaException(ErrorCode.INVALID_CONFIGURATION, key.name() + " " + problem + ".");
  }

  /** Posts an event. Tries again for some seconds if the server is unavailable or overloaded. */
  void post(String event) throws IOException, InterruptedException {
    long pause = FIRST_RETRY_DELAY_MILLIS;
    for (int attempt = 1; ; attempt++) {
      CompletableFuture<HttpResponse<Void>> response =
          client.sendAsync(createRequest(event), HttpResponse.BodyHandlers.discarding());
      String problem;
      boolean isTemporary = true;
      try {
        int status = response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).statusCode();
        if (status / 100 == 2) {
          return;
        }
        problem = "has answered with status " + status;
        isTemporary = status == 429 || status >= 500;
      } catch (ExecutionException e) {
        problem = "cannot be reached: " + e.getCause();
      } catch (TimeoutException e) {
        problem = "has not answered within " + TIMEOUT.toSeconds() + " s";
      } finally {
        response.cancel(true);
      }
      if (!isTemporary || attempt == MAX_ATTEMPTS) {
        throw new IOException("the OpenLineage server " + url.getHost() + " " + problem);
      }
      TimeUnit.MILLISECONDS.sleep(pause);
      pause *= RETRY_BACKOFF_FACTOR;
    }
  }

  private HttpRequest createRequest(String event) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(event));
    if (!tokenFile.isEmpty()) {
      request.header("Authorization", "Bearer " + readToken());
    }
    return request.build();
  }

  private String readToken() throws IOException {
    String subject = LineageKeys.OPENLINEAGE_TOKEN_FILE.name() + ": " + tokenFile;
    String token;
    try {
      token = Files.readString(Path.of(tokenFile)).strip();
    } catch (IOException e) {
      throw new IOException(subject + " cannot be read; check the path and its permissions", e);
    }
    if (!token.matches("[!-~]+")) {
      throw new IOException(subject + " must hold the token and nothing else");
    }
    return token;
  }
}
