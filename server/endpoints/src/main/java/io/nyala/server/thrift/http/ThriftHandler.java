package io.nyala.server.thrift.http;

import io.nyala.security.authentication.RefusalHint;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.server.http.RequestAuthentication;
import io.nyala.server.takeover.read.PositionCookie;
import io.nyala.server.thrift.ThriftEndpoint;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.security.TicketTimeErrors;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.workload.Claimant;
import io.nyala.spi.workload.SlotLimits;
import io.nyala.transport.thread.FairThreadPool;
import io.nyala.transport.wire.TransferMemoryLimiter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers one Thrift message per POST. Authenticates the request before it reads the body.
 *
 * <p>To prevent cross-site request forgery, the handler accepts only Thrift's media type. A browser
 * sends a cross-site request with this media type only if the target site permits it (CORS).
 * Authentication alone is not enough: a browser logs its user in with Kerberos (HTTP Negotiate)
 * automatically, even for a forged request.
 *
 * <p>Jetty's threads authenticate a request and read its body. The calls run on worker threads that
 * the users share fairly.
 */
final class ThriftHandler extends Handler.Abstract {
  private static final Logger LOG = LoggerFactory.getLogger(ThriftHandler.class);
  private static final String MEDIA_TYPE = "application/x-thrift";

  /**
   * Says that a Kerberos ticket was refused because of the time. Nyala's driver cannot read the
   * body of a response with status 401, because HttpURLConnection discards it in streaming mode.
   */
  private static final String REFUSAL_HEADER = "X-Nyala-Refusal";

  static final String EVERY_PATH = "/";

  private static final String DO_AS_PARAMETER = "doAs";
  private static final int WORKERS_RESERVED_FOR_ADMINISTRATORS = 4;

  /**
   * Hive's JDBC driver sends this header with every request; see its XsrfHttpRequestInterceptor.
   */
  private static final String HEADER_OF_HIVE_DRIVER = "X-XSRF-HEADER";

  private final String servicePath;
  private final int maxMessageBytes;
  private final ClientAddressResolver addressResolver;
  private final RequestAuthentication authentication;
  private final IdentityResolver identityResolver;
  private final ThriftEndpoint endpoint;
  private final FairThreadPool workers;

  /**
   * Limits the memory of the request and response bodies that are in transit, and counts it per
   * user.
   */
  private final TransferMemoryLimiter transferMemory;

  ThriftHandler(
      String servicePath,
      ThriftHttpServer.Limits limits,
      ClientAddressResolver addressResolver,
      RequestAuthentication authentication,
      IdentityResolver identityResolver,
      ThriftEndpoint endpoint) {
    this.servicePath = servicePath;
    this.maxMessageBytes = limits.maxMessageBytes();
    this.transferMemory = TransferMemoryLimiter.sizedFromHeap(maxMessageBytes);
    this.workers =
        new FairThreadPool(
            SlotLimits.withSpare(limits.maxThreads(), WORKERS_RESERVED_FOR_ADMINISTRATORS),
            DaemonThreads.numberedFactory("nyala-thrift-http-worker-", 1));
    this.addressResolver = addressResolver;
    this.authentication = authentication;
    this.identityResolver = identityResolver;
    this.endpoint = endpoint;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
    response.getHeaders().put("X-Content-Type-Options", "nosniff");
    Optional<String> address = addressResolver.resolve(request);
    int statusCode =
        address.isEmpty() ? HttpStatus.BAD_REQUEST_400 : checkBeforeAuthentication(request);
    if (statusCode != HttpStatus.OK_200) {
      refuse(request, response, callback, statusCode);
      return true;
    }
    Optional<AuthenticatedName> authenticatedName =
        authentication.authenticate(request, response, address.get());
    if (authenticatedName.isEmpty()) {
      refuse(request, response, callback, HttpStatus.UNAUTHORIZED_401);
      return true;
    }
    answer(request, response, callback, authenticatedName.get(), address.get());
    return true;
  }

  @Override
  protected void doStop() throws Exception {
    workers.stop(Duration.ZERO);
    super.doStop();
  }

  /**
   * Checks the path, method, media type and length of a request before authentication. Returns the
   * HTTP error status, or 200 if the request passes all checks.
   */
  private int checkBeforeAuthentication(Request request) {
    String requestedPath = Request.getPathInContext(request);
    if (!servicePath.equals(EVERY_PATH)
        && !requestedPath.equals(servicePath)
        && !requestedPath.equals(servicePath + "/")) {
      return HttpStatus.NOT_FOUND_404;
    }
    if (!request.getMethod().equals("POST")) {
      return HttpStatus.METHOD_NOT_ALLOWED_405;
    }
    if (!RequestAuthentication.hasThriftMediaType(request)) {
      return HttpStatus.UNSUPPORTED_MEDIA_TYPE_415;
    }
    return request.getLength() > maxMessageBytes
        ? HttpStatus.PAYLOAD_TOO_LARGE_413
        : HttpStatus.OK_200;
  }

  private void answer(
      Request request,
      Response response,
      Callback callback,
      AuthenticatedName authenticatedName,
      String address) {
    Connection connection = request.getConnectionMetaData().getConnection();
    Claimant claimant =
        endpoint.claimantOf(authenticatedName, request.getConnectionMetaData().getId());
    TransferMemoryLimiter.Transfer transfer =
        transferMemory.newTransfer(claimant.user(), () -> connection.getEndPoint().close());
    Executor threads = workers.executorFor(claimant);
    Callback done = Callback.from(() -> transfer.setBytes(0), callback);
    PositionCookie positions =
        new PositionCookie(
            Request.getCookies(request).stream()
                .filter(cookie -> cookie.getName().equals(PositionCookie.NAME))
                .map(HttpCookie::getValue)
                .findFirst());
    // Ignore the idle timeout while a call runs, because a call may take long. The timeout still
    // ends a stalled read or write.
    request.addIdleTimeoutListener(timeout -> false);
    var unused =
        RequestBody.read(request, maxMessageBytes, transfer)
            .thenComposeAsync(
                body -> {
                  transfer.setBytes(0);
                  List<String> users = usersToImpersonate(request);
                  return endpoint.handleAsync(
                      authenticatedName.authority(),
                      () -> identify(authenticatedName, address, users),
                      body,
                      positions,
                      request.getHeaders().contains(HEADER_OF_HIVE_DRIVER),
                      String.join(" ", request.getHeaders().getValuesList(HttpHeader.USER_AGENT)),
                      threads);
                },
                threads)
            .whenComplete(
                (reply, failure) -> {
                  if (failure != null) {
                    refuseAfterFailure(request, response, done, address, failure);
                    return;
                  }
                  ByteBuffer content = reply == null ? ByteBuffer.allocate(0) : reply;
                  transfer.setBytes(content.remaining());
                  response.getHeaders().put(HttpHeader.CONTENT_TYPE, MEDIA_TYPE);
                  positions
                      .responseValue()
                      .ifPresent(value -> setPositionCookie(request, response, value));
                  response.write(true, content, done);
                });
  }

  /**
   * Sets the cookie with the client's positions, which say how many rows of each result the client
   * has received. Another coordinator needs the positions to continue the results. If no position
   * remains, the cookie gets an empty value instead of being deleted. To delete a cookie, Jetty
   * sends an expiry date. Hive's drivers do not accept the format of that date: they log a warning
   * and ignore the header.
   */
  private void setPositionCookie(Request request, Response response, String value) {
    Response.addCookie(
        response,
        HttpCookie.build(PositionCookie.NAME, value)
            .httpOnly(true)
            .secure(request.isSecure())
            .sameSite(HttpCookie.SameSite.STRICT)
            .path(servicePath)
            .build());
  }

  private void refuseAfterFailure(
      Request request, Response response, Callback callback, String address, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof RequestBody.TooLargeException) {
      refuse(request, response, callback, HttpStatus.PAYLOAD_TOO_LARGE_413);
    } else {
      LOG.info(
          "Cannot answer a Thrift request over HTTP from {}: {}", address, String.valueOf(cause));
      refuse(request, response, callback, HttpStatus.BAD_REQUEST_400);
    }
  }

  /**
   * Returns the users whom the client wants to impersonate. Drivers and Apache Knox send the query
   * parameter {@code doAs}. As in Hive, the parameter name is case-insensitive.
   */
  private static List<String> usersToImpersonate(Request request) {
    Fields parameters = Request.extractQueryParameters(request);
    return parameters.stream()
        .filter(field -> field.getName().equalsIgnoreCase(DO_AS_PARAMETER))
        .flatMap(field -> field.getValues().stream())
        .distinct()
        .toList();
  }

  private UserIdentity identify(
      AuthenticatedName authenticatedName, String address, List<String> users) {
    UserIdentity identity = identityResolver.identify(authenticatedName, address);
    for (String user : users) {
      identity = identityResolver.impersonate(identity, user);
    }
    return identity;
  }

  /**
   * Answers with an error and closes the connection, because the body of the request may be unread.
   */
  private void refuse(Request request, Response response, Callback callback, int code) {
    response.setStatus(code);
    response.getHeaders().put(HttpHeader.CONNECTION, "close");
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain;charset=utf-8");
    Object hint = request.getAttribute(RefusalHint.REQUEST_ATTRIBUTE);
    String text = RefusalHint.appendTo(HttpStatus.getMessage(code), hint) + "\n";
    if (code == HttpStatus.UNAUTHORIZED_401) {
      text += authentication.loginAdvice() + "\n";
      if (hint instanceof String reason && TicketTimeErrors.isReportedIn(reason)) {
        response.getHeaders().put(REFUSAL_HEADER, reason);
      }
    }
    RequestBody.refuse(request, response, text, callback);
  }
}
