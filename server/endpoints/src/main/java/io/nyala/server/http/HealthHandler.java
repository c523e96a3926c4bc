package io.nyala.server.http;

import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;

/**
 * Answers {@code GET /health} for load balancers: 200 if the coordinator takes new clients, and 503
 * while it drains (shuts down gracefully). The request needs no login, so the response reveals
 * nothing else.
 *
 * <p>All other requests are left to the next handler. During a drain, every HTTP connection is
 * closed after its response, so that a TCP load balancer sends the next call to another
 * coordinator.
 *
 * <p>The answer deliberately ignores the state of HDFS, the metastore and other shared services.
 * Otherwise the failure of such a service would take all coordinators out of the balancer at once,
 * and clients would lose their sessions instead of getting an error that names the cause.
 */
public final class HealthHandler extends Handler.Abstract.NonBlocking {
  private volatile BooleanSupplier isDraining = () -> false;

  /** Returns the handler that is installed in a server. */
  public static HealthHandler of(Server server) {
    return server.getDescendant(HealthHandler.class);
  }

  /** Sets the condition under which the answer is 503. The condition must not block. */
  public void reportUnavailableWhile(BooleanSupplier isDraining) {
    this.isDraining = isDraining;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    boolean isHealthy = !isDraining.getAsBoolean();
    if (!isHealthy) {
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
    }
    String method = request.getMethod();
    if (!"/health".equals(Request.getPathInContext(request))
        || !(method.equals("GET") || method.equals("HEAD"))) {
      return false;
    }
    response.setStatus(isHealthy ? HttpStatus.OK_200 : HttpStatus.SERVICE_UNAVAILABLE_503);
    response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain;charset=utf-8");
    Content.Sink.write(response, true, isHealthy ? "ok\n" : "unavailable\n", callback);
    return true;
  }
}
