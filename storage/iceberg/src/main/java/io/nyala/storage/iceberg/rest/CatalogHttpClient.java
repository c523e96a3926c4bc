package io.nyala.storage.iceberg.rest;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.TrustStores;
import io.nyala.storage.config.RestCatalogConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the HTTP requests for one Iceberg REST catalog, with a timeout and a size limit for each
 * response. Redirects are not followed, so credentials go only to configured URLs. A thread that
 * waits for a response can be interrupted. Thread-safe.
 */
final class CatalogHttpClient {
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  private static final int MAX_RETRIES = 4;
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final int HTTP_TOO_MANY_REQUESTS = 429;

  /** After these statuses a change may have been made, so only reads are repeated. */
  private static final Set<Integer> TEMPORARY_SERVER_ERRORS = Set.of(500, 502, 503, 504);

  private final HttpClient client;
  private final int timeoutMillis;

  /**
   * Creates the HTTP client.
   *
   * @throws NyalaException INVALID_CONFIGURATION if the trusted certificates cannot be read
   */
  CatalogHttpClient(RestCatalogConfig config) {
    this.timeoutMillis = config.timeoutMillis();
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            // Let the connect timeout expire before the overall timeout. A connect timeout proves
            // that the request was not sent, whereas the overall timeout leaves that unknown.
            .connectTimeout(Duration.ofMillis(timeoutMillis * 9L / 10));
    if (!config.truststore().isEmpty()) {
      builder.sslContext(tlsContext(config));
    }
    this.client = builder.build();
  }

  private static SSLContext tlsContext(RestCatalogConfig config) {
    try (InputStream in = Files.newInputStream(Path.of(config.truststore()))) {
      KeyStore trusted = TrustStores.readPem(in);
      if (trusted.size() == 0) {
        throw new CertificateException("the file contains no certificate");
      }
      return TrustStores.clientContext(trusted);
    } catch (IOException | GeneralSecurityException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot read PEM certificates from the file named by the configuration key "
              + config.keyName("truststore")
              + ": "
              + e,
          e);
    }
  }

  /** Sends a request and returns the complete response, even if its HTTP status is an error. */
  HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    long start = System.nanoTime();
    HttpResponse<String> answer = sendOnce(request);
    for (int retry = 0; retry < MAX_RETRIES && mayRepeat(request, answer); retry++) {
      long pauseMillis = Math.max(FIRST_PAUSE_MILLIS << retry, requestedPauseMillis(answer));
      if (pauseMillis > timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)) {
        break;
      }
      Thread.sleep(pauseMillis);
      answer = sendOnce(request);
    }
    return answer;
  }

  private static boolean mayRepeat(HttpRequest request, HttpResponse<String> answer) {
    boolean isRead = request.method().equals("GET") || request.method().equals("HEAD");
    return answer.statusCode() == HTTP_TOO_MANY_REQUESTS
        || (isRead && TEMPORARY_SERVER_ERRORS.contains(answer.statusCode()));
  }

  /**
   * Reads the header Retry-After, which holds seconds or a date. Returns 0 if it is missing or
   * invalid.
   */
  private static long requestedPauseMillis(HttpResponse<String> answer) {
    String value = answer.headers().firstValue("Retry-After").orElse("0").strip();
    if (value.matches("\\d{1,18}")) {
      return TimeUnit.SECONDS.toMillis(Long.parseLong(value));
    }
    try {
      return Duration.between(
              Instant.now(), DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from))
          .toMillis();
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  private HttpResponse<String> sendOnce(HttpRequest request)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<String>> answer =
        client.sendAsync(request, headers -> new SizeLimitedBodySubscriber());
    try {
      return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new HttpTimeoutException(
          "The HTTP request got no response within " + timeoutMillis + " ms");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } finally {
      answer.cancel(true); // closes the connection if the exchange is still running
    }
  }

  /**
   * Returns whether a failure of {@link #send} proves that the server has not received the request.
   */
  static boolean wasNotSent(IOException failure) {
    return failure instanceof ConnectException
        || failure instanceof HttpConnectTimeoutException
        || failure instanceof SSLHandshakeException;
  }

  /**
   * Collects a response body as text, and fails as soon as the body exceeds {@link
   * #MAX_RESPONSE_BYTES}.
   */
  private static final class SizeLimitedBodySubscriber
      implements HttpResponse.BodySubscriber<String> {
    private final CompletableFuture<String> text = new CompletableFuture<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private Flow.@Nullable Subscription subscription;

    @Override
    public CompletionStage<String> getBody() {
      return text;
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
      subscription = started;
      started.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      for (ByteBuffer buffer : buffers) {
        if (bytes.size() + buffer.remaining() > MAX_RESPONSE_BYTES) {
          text.completeExceptionally(
              new IOException("The HTTP response is larger than the limit of 64 MB"));
          if (subscription != null) {
            subscription.cancel();
          }
          return;
        }
        byte[] part = new byte[buffer.remaining()];
        buffer.get(part);
        bytes.writeBytes(part);
      }
    }

    @Override
    public void onError(Throwable failure) {
      text.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      text.complete(bytes.toString(StandardCharsets.UTF_8));
    }
  }
}
