package io.nyala.server.thrift.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.server.http.RequestAuthentication;
import io.nyala.server.ingest.PostedBatch;
import io.nyala.server.ingest.RowIngest;
import io.nyala.server.ingest.rows.BatchBody;
import io.nyala.server.ingest.rows.BatchFormat;
import io.nyala.server.ingest.rows.BatchRefusal;
import io.nyala.server.ingest.rows.BodyCompression;
import io.nyala.server.operation.ClientErrors;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers {@code POST /ingest/<database>/<table>} and leaves other paths to the next handler.
 *
 * <p>The request's body is a batch of rows to insert. Every transient failure gets the status 503,
 * which is the only status that all common senders retry. NiFi's InvokeHTTP retries 5xx. Fluentd's
 * out_http retries only 503. Logstash retries 429, 500 and 502 to 504. Fluent Bit and Vector retry
 * 408, 429 and 5xx.
 *
 * <p>A browser sends its user's Kerberos credentials even if a page of another site has caused the
 * request. Three rules prevent such a page from posting rows (cross-site request forgery). Requests
 * with an Origin header are refused. {@link BatchFormat} accepts only media types that need a CORS
 * preflight request. Cookies do not count as a login.
 *
 * <p>Runs on Jetty's threads, and is allowed to block them.
 */
final class IngestHandler extends Handler.Abstract {
  private static final Logger LOG = LoggerFactory.getLogger(IngestHandler.class);
  private static final String PATH_PREFIX = "/ingest/";
  private static final Pattern PATH = Pattern.compile("/ingest/(\\w{1,128})/(\\w{1,256})/?");
  private static final Pattern IDEMPOTENCY_KEY_PATTERN = Pattern.compile("[ -~]{1,255}");
  private static final String DO_AS_PARAMETER = "doas";
  private static final String DEDUPLICATE_PARAMETER = "deduplicate";
  private static final int RETRY_AFTER_SECONDS = 5;
  private static final long DISCARD_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RowIngest ingest;
  private final ClientAddressResolver addressResolver;
  private final RequestAuthentication authentication;
  private final IdentityResolver identities;
  private final BiConsumer<String, String> onRefusedLogin;

  IngestHandler(
      RowIngest ingest,
      ClientAddressResolver addressResolver,
      RequestAuthentication authentication,
      IdentityResolver identities,
      BiConsumer<String, String> onRefusedLogin) {
    this.ingest = ingest;
    this.addressResolver = addressResolver;
    this.authentication = authentication;
    this.identities = identities;
    this.onRefusedLogin = onRefusedLogin;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    if (!Request.getPathInContext(request).startsWith(PATH_PREFIX)) {
      return false;
    }
    response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
    response.getHeaders().put("X-Content-Type-Options", "nosniff");
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
    InputStream body = Content.Source.asInputStream(request);
    boolean isAuthenticated = false;
    String answer;
    try {
      requirePostWithoutOrigin(request, response);
      String address =
          addressResolver
              .resolve(request)
              .orElseThrow(() -> BatchRefusal.invalid("The header X-Forwarded-For is invalid"));
      AuthenticatedName name = authenticate(request, response, address);
      isAuthenticated = true;
      RowIngest.Receipt receipt = ingest.write(toBatch(request, name, address, body));
      answer = "{\"rows\":" + receipt.rows() + ",\"duplicate\":" + receipt.isDuplicate() + "}\n";
    } catch (RuntimeException e) {
      if (isAuthenticated) {
        discardRemainingBody(request, body);
      }
      answer =
          prepareErrorResponse(
              response, e instanceof BatchRefusal refusal ? refusal : toRefusal(e));
      if (!isAuthenticated) {
        RequestBody.refuse(request, response, answer, callback);
        return true;
      }
    }
    Content.Sink.write(response, true, answer, callback);
    return true;
  }

  private static void requirePostWithoutOrigin(Request request, Response response) {
    if (request.getHeaders().contains(HttpHeader.ORIGIN)) {
      throw new BatchRefusal(
          HttpStatus.FORBIDDEN_403,
          "Web pages may not post rows. Send the batch from a program, without the header Origin");
    }
    if (!request.getMethod().equals("POST")) {
      response.getHeaders().put(HttpHeader.ALLOW, "POST");
      throw new BatchRefusal(HttpStatus.METHOD_NOT_ALLOWED_405, "Send rows with the method POST");
    }
  }

  private AuthenticatedName authenticate(Request request, Response response, String address) {
    return authentication
        .authenticate(request, response, address)
        .orElseThrow(
            () -> new BatchRefusal(HttpStatus.UNAUTHORIZED_401, authentication.loginAdvice()));
  }

  private PostedBatch toBatch(
      Request request, AuthenticatedName name, String address, InputStream body) {
    Matcher path = PATH.matcher(Request.getPathInContext(request));
    if (!path.matches()) {
      throw new BatchRefusal(
          HttpStatus.NOT_FOUND_404, "The path is invalid. Post to /ingest/<database>/<table>");
    }
    Map<String, String> parameters = parameters(request);
    BatchFormat format =
        BatchFormat.of(header(request, HttpHeader.CONTENT_TYPE.asString()).orElse(""), parameters);
    Optional<String> key = header(request, "Idempotency-Key");
    boolean isKeyedByContent =
        BatchFormat.indexOfParameterValue(parameters, DEDUPLICATE_PARAMETER, List.of("body"))
            .isPresent();
    if (key.isPresent()
        && (isKeyedByContent || !IDEMPOTENCY_KEY_PATTERN.matcher(key.get()).matches())) {
      throw BatchRefusal.invalid(
          "The Idempotency-Key must have 1 to 255 ASCII characters, and cannot be combined with the"
              + " parameter deduplicate");
    }
    if (request.getLength() > ingest.config().maxBytes()) {
      throw BatchBody.tooLargeError(ingest.config().maxBytes());
    }
    return new PostedBatch(
        identify(name, address, Optional.ofNullable(parameters.get(DO_AS_PARAMETER))),
        new TableName(
            path.group(1).toLowerCase(Locale.ROOT), path.group(2).toLowerCase(Locale.ROOT)),
        format,
        key,
        isKeyedByContent,
        BodyCompression.of(header(request, HttpHeader.CONTENT_ENCODING.asString()).orElse("")),
        body);
  }

  private UserIdentity identify(AuthenticatedName name, String address, Optional<String> doAs) {
    try {
      UserIdentity caller = identities.identify(name, address);
      return doAs.isPresent() ? identities.impersonate(caller, doAs.get()) : caller;
    } catch (NyalaException e) {
      onRefusedLogin.accept(address, String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private static Optional<String> header(Request request, String name) {
    List<String> values = request.getHeaders().getValuesList(name);
    if (values.size() > 1) {
      throw BatchRefusal.invalid("The header " + name + " occurs twice. Send it once");
    }
    return values.stream().findFirst();
  }

  /** Returns the query parameters by their names in lower case. Refuses unknown names. */
  private static Map<String, String> parameters(Request request) {
    Fields fields;
    try {
      fields = Request.extractQueryParameters(request);
    } catch (RuntimeException e) {
      throw BatchRefusal.invalid("The parameters of the URL are not encoded correctly");
    }
    Map<String, String> parameters = new HashMap<>();
    for (Fields.Field field : fields) {
      String name = field.getName().toLowerCase(Locale.ROOT);
      boolean isKnown =
          BatchFormat.PARAMETERS.contains(name)
              || name.equals(DO_AS_PARAMETER)
              || name.equals(DEDUPLICATE_PARAMETER);
      if (!isKnown
          || field.getValues().size() != 1
          || parameters.put(name, field.getValue()) != null) {
        throw BatchRefusal.invalid(
            "The parameter "
                + BatchRefusal.quote(field.getName())
                + " is unknown or repeated. Use header, delimiter, quote, escape, null, unknown, epoch,"
                + " deduplicate or doAs");
      }
    }
    return parameters;
  }

  private static BatchRefusal toRefusal(RuntimeException failure) {
    NyalaException error = ClientErrors.callError(failure);
    int status =
        switch (error.code()) {
          case TABLE_NOT_FOUND, DATABASE_NOT_FOUND -> HttpStatus.NOT_FOUND_404;
          // Not 507, because senders such as Vector retry nearly all statuses from 500 on.
          case STORAGE_LIMIT, FILE_SYSTEM_QUOTA -> HttpStatus.CONFLICT_409;
          case POLICY_UNAVAILABLE,
              INVALID_DECISION,
              CANCELED,
              MARK_CONFLICT,
              INVALID_CONFIGURATION ->
              HttpStatus.SERVICE_UNAVAILABLE_503;
          default ->
              switch (error.code().kind()) {
                case USER -> HttpStatus.BAD_REQUEST_400;
                case ACCESS -> HttpStatus.FORBIDDEN_403;
                case INTERNAL -> HttpStatus.INTERNAL_SERVER_ERROR_500;
                default -> HttpStatus.SERVICE_UNAVAILABLE_503;
              };
        };
    return new BatchRefusal(status, String.valueOf(error.getMessage()));
  }

  /**
   * Reads and discards the rest of a refused request's body, for a few seconds at most. Most
   * clients read the response only after they have sent the body, and would otherwise see a broken
   * connection and try again forever.
   */
  private static void discardRemainingBody(Request request, InputStream body) {
    if (request.getHeaders().contains(HttpHeader.EXPECT)
        && Request.getContentBytesRead(request) <= 0) {
      return; // the client waits for the response before it sends the body
    }
    long start = System.nanoTime();
    byte[] buffer = new byte[16 << 10];
    try {
      int count = 0;
      while (count >= 0 && System.nanoTime() - start < DISCARD_TIMEOUT_NANOS) {
        count = body.read(buffer);
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("Cannot read the rest of a refused batch", e);
    }
  }

  /**
   * Sets the status and headers of an error response, and returns its JSON body. The error message
   * is not logged, because it may quote rows.
   */
  private static String prepareErrorResponse(Response response, BatchRefusal refusal) {
    LOG.debug("A batch was refused with the status {}", refusal.status());
    response.setStatus(refusal.status());
    response.getHeaders().put(HttpHeader.CONNECTION, "close");
    if (refusal.status() == HttpStatus.SERVICE_UNAVAILABLE_503) {
      response.getHeaders().put(HttpHeader.RETRY_AFTER, RETRY_AFTER_SECONDS);
    }
    return "{\"error\":\""
        + new String(JsonStringEncoder.getInstance().quoteAsString(refusal.getMessage()))
        + (refusal.line() > 0 ? "\",\"line\":" + refusal.line() : "\"")
        + "}\n";
  }
}
