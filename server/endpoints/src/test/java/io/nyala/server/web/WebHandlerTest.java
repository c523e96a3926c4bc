package io.nyala.server.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the routing, the static files and the protections of the web interface, over HTTP. */
final class WebHandlerTest {
  private static final AtomicInteger changeCount = new AtomicInteger();
  private static final Semaphore slowRequestsMayEnd = new Semaphore(0);
  private static final CountDownLatch slowRequestsStarted =
      new CountDownLatch(ConcurrentRequestLimiter.MAX_PER_USER);
  private static TestWebServer web;

  private record Echo(String user, String name, Optional<String> text, long limit, double ratio) {}

  @BeforeAll
  static void start() throws Exception {
    web = new TestWebServer(WebHandlerTest::addRoutes);
  }

  private static void addRoutes(WebRoutes routes) {
    routes.addGet(
        "/api/ui/echo/{name}",
        request ->
            new Echo(
                request.user() + request.identity().groups(),
                request.pathParameter("name"),
                request.queryParameter("text"),
                request.longParameter("limit", 5, 1, 10),
                Double.NaN));
    routes.addPut(
        "/api/v1/change",
        request -> {
          if (!request.isAdministrator()) {
            throw WebException.forbidden("Only administrators may make this request.");
          }
          changeCount.incrementAndGet();
          return request.body();
        });
    routes.addGet(
        "/api/ui/fail/{code}",
        request -> {
          throw new NyalaException(ErrorCode.valueOf(request.pathParameter("code")), "the reason");
        });
    routes.addGet(
        "/api/ui/slow",
        request -> {
          slowRequestsStarted.countDown();
          slowRequestsMayEnd.acquireUninterruptibly();
          return true;
        });
  }

  @AfterAll
  static void stop() throws Exception {
    web.close();
  }

  private static HttpResponse<String> anonymousGet(String path) throws Exception {
    return web.sendWithHeaders("GET", path, "", Map.of());
  }

  @Test
  void aRouteGetsTheUserWithGroupsAndDecodedParameters() throws Exception {
    assertThat(web.get("bob", "/api/ui/echo/a+b%20%C3%A4?text=%3Cb%3E&limit=7").body())
        .isEqualTo(
            "{\"user\":\"bob[analysts]\",\"name\":\"a+b ä\",\"text\":\"\\u003cb\\u003e\","
                + "\"limit\":7,\"ratio\":null}\n");
    assertThat(web.get("bob", "/api/ui/echo/a?text=+").body())
        .contains("\"text\":null,\"limit\":5");
  }

  @Test
  void invalidParametersAreRefused() throws Exception {
    for (String query : List.of("limit=11", "limit=x", "limit=99999999999999999999", "text=%ff")) {
      assertThat(web.get("bob", "/api/ui/echo/a?" + query).statusCode()).as(query).isEqualTo(400);
    }
  }

  @Test
  void everyRouteNeedsALogin() throws Exception {
    for (String path : List.of("/api/ui/echo/a", "/api/ui/me", "/api/ui/none", "/api/v1/change")) {
      HttpResponse<String> response = anonymousGet(path);
      assertThat(response.statusCode()).as(path).isEqualTo(401);
      assertThat(response.headers().allValues("WWW-Authenticate")).containsExactly("Negotiate");
    }
  }

  @Test
  void aChangeNeedsTheHeaderAgainstForgedRequestsAndTheRoutesPermission() throws Exception {
    Map<String, String> onlyTicket = Map.of("Authorization", web.ticket("hue"));
    assertThat(web.sendWithHeaders("PUT", "/api/v1/change", "x", onlyTicket).statusCode())
        .isEqualTo(400);
    assertThat(web.send("alice", "PUT", "/api/v1/change", "x").statusCode()).isEqualTo(403);
    assertThat(web.get("hue", "/api/v1/change").statusCode()).isEqualTo(405);
    String tooLong = "x".repeat(WebHandler.MAX_BODY_BYTES + 1);
    assertThat(web.send("hue", "PUT", "/api/v1/change", tooLong).statusCode()).isEqualTo(413);
    assertThat(changeCount).hasValue(0);

    assertThat(web.send("hue", "PUT", "/api/v1/change", "ä").body()).isEqualTo("\"ä\"\n");
  }

  @Test
  void otherSitesGetNoPermissionForCrossOriginRequests() throws Exception {
    HttpResponse<String> preflight =
        web.sendWithHeaders(
            "OPTIONS",
            "/api/v1/change",
            "",
            Map.of("Origin", "http://other.test", "Access-Control-Request-Method", "PUT"));
    assertThat(preflight.statusCode()).isEqualTo(400);
    assertThat(preflight.headers().map().keySet()).noneMatch(name -> name.startsWith("access-"));
  }

  @Test
  void errorsGetTheStatusOfTheirCauseAndDefectsRevealNothing() throws Exception {
    assertThat(web.get("bob", "/api/ui/fail/ACCESS_DENIED").statusCode()).isEqualTo(403);
    assertThat(web.get("bob", "/api/ui/fail/TABLE_NOT_FOUND").statusCode()).isEqualTo(404);
    assertThat(web.get("bob", "/api/ui/fail/STORAGE_ERROR").statusCode()).isEqualTo(503);
    HttpResponse<String> defect = web.get("bob", "/api/ui/fail/secret");
    assertThat(defect.statusCode()).isEqualTo(500);
    assertThat(defect.body()).doesNotContain("secret", "Exception");
  }

  @Test
  void staticFilesNeedNoLoginAndAreRevalidated() throws Exception {
    assertThat(anonymousGet("/").headers().firstValue("Content-Security-Policy").orElseThrow())
        .contains("default-src 'none'", "script-src 'self' 'sha256-", "frame-ancestors 'none'")
        .doesNotContain("unsafe");
    String tag = anonymousGet("/ui/app.js").headers().firstValue("ETag").orElseThrow();
    assertThat(web.sendWithHeaders("GET", "/ui/app.js", "", Map.of("If-None-Match", tag)))
        .returns(304, HttpResponse::statusCode);
    for (String path : List.of("/ui/WebHandler.class", "/ui/none.js", "/ui/../web/app.js")) {
      assertThat(anonymousGet(path).statusCode()).as(path).isBetween(400, 404);
    }
  }

  @Test
  void everyPageHasItsModule() throws Exception {
    List<String> modules =
        Pattern.compile("module: '\\./([^']+)'")
            .matcher(anonymousGet("/ui/app.js").body())
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(modules).contains("overview.js");
    for (String name : modules) {
      assertThat(anonymousGet("/ui/" + name).statusCode()).as(name).isEqualTo(200);
    }
  }

  @Test
  void theStatusInterfaceKeepsItsPaths() throws Exception {
    assertThat(web.get("alice", "/api/v1/status").body()).contains("coordinator");
  }

  @Test
  void oneUserCannotOccupyAllThreads() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<HttpResponse<String>>> slowRequests = new ArrayList<>();
    try {
      for (int i = 0; i < ConcurrentRequestLimiter.MAX_PER_USER; i++) {
        Map<String, String> headers = Map.of("Authorization", web.ticket("alice"));
        slowRequests.add(
            threads.submit(() -> web.sendWithHeaders("GET", "/api/ui/slow", "", headers)));
      }
      slowRequestsStarted.await();
      assertThat(web.get("alice", "/api/ui/echo/a").statusCode()).isEqualTo(429);
      assertThat(web.get("bob", "/api/ui/echo/a").statusCode()).isEqualTo(200);
    } finally {
      slowRequestsMayEnd.release(ConcurrentRequestLimiter.MAX_PER_USER);
      threads.shutdown();
    }
    for (Future<HttpResponse<String>> request : slowRequests) {
      assertThat(request.get().statusCode()).isEqualTo(200);
    }
    assertThat(web.get("alice", "/api/ui/echo/a").statusCode()).isEqualTo(200);
  }
}
