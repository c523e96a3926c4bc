package io.nyala.server.web;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.nyala.security.admin.Browser;
import io.nyala.security.admin.PolicyAdminServer;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.security.ranger.client.PolicyAdminClient;
import io.nyala.security.ranger.client.PolicyPageLinks;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One login for a coordinator's web interface and a real policy admin on the same host. */
@Tag("slow")
class PolicyPageLoginTest {
  private static final String XSRF = "X-XSRF-HEADER";
  private static final String ME = "/nyala/v1/me";
  private static final String LOGINS = "/nyala/v1/logins";
  private static final String FOR_HUE =
      "{\"user\":\"hue\",\"principal\":\"hue\",\"webInterface\":\"%s\",\"remainingMillis\":60000}";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private static Path directory;
  private static PolicyAdminServer admin;
  private static String adminUrl;
  private static KerberosLogin coordinator;
  private static TestWebServer web;

  @BeforeAll
  static void start() throws Exception {
    String principal = TestEndpoint.SERVICE + "@NYALA.TEST";
    admin =
        PolicyAdminServer.start(
            new SiteConfiguration(
                Map.of(
                    "nyala.bind.host", "localhost",
                    "nyala.work.dir", directory.resolve("admin").toString(),
                    "nyala.group.provider", "static",
                    "nyala.policy.admin.port", "0",
                    "nyala.policy.admin.administrators", "hue",
                    "nyala.policy.admin.engines", principal,
                    "nyala.http.kerberos.principal", "HTTP/localhost@NYALA.TEST",
                    "nyala.http.kerberos.keytab",
                        TestEndpoint.REALM.keytab("HTTP/localhost").toString())));
    adminUrl = "http://localhost:" + admin.port();
    coordinator =
        KerberosLogin.logInAsInitiator(principal, TestEndpoint.REALM.keytab(TestEndpoint.SERVICE));
    web = webServer(adminUrl, Duration.ofHours(1));
  }

  private static TestWebServer webServer(String url, Duration lifetime) throws Exception {
    PolicyAdminClient client = new PolicyAdminClient(url, coordinator, Optional.empty());
    return new TestWebServer(new PolicyPageLinks(client), lifetime);
  }

  @AfterAll
  static void stop() throws Exception {
    web.close();
    coordinator.close();
    admin.close();
  }

  private static HttpResponse<String> send(
      String method, String url, String body, String... headers) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(url.startsWith("/") ? adminUrl + url : url))
            .method(method, BodyPublishers.ofString(body))
            .header("Content-Type", "application/json")
            .headers(headers)
            .build(),
        BodyHandlers.ofString());
  }

  private static JsonNode json(HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }

  private static HttpResponse<String> redeem(String loginUrl, String link) throws Exception {
    String code = link.substring(link.lastIndexOf('/') + 1);
    return send("POST", loginUrl, "", XSRF, "1", "X-Nyala-Login-Code", code);
  }

  private static String cookieOf(HttpResponse<String> response) {
    return response.headers().firstValue("Set-Cookie").orElseThrow().split(";", -1)[0];
  }

  private static String webCookie(String user) throws Exception {
    return cookieOf(redeem(web.url("/api/ui/login"), web.loginUrl(user)));
  }

  private static String policyLink(String webCookie) throws Exception {
    return json(send("POST", web.url("/api/ui/policy-link"), "", XSRF, "1", "Cookie", webCookie))
        .get("url")
        .asText();
  }

  private static String pageCookie(String link) throws Exception {
    return cookieOf(redeem("/nyala/v1/login", link));
  }

  private static int statusOfMe(String cookie) throws Exception {
    return send("GET", ME, "", "Cookie", cookie).statusCode();
  }

  private static long expiryOf(String cookie) {
    String content = cookie.split("=", -1)[1].split("\\.", -1)[0];
    return Long.parseLong(
        new String(Base64.getUrlDecoder().decode(content), US_ASCII).split(":", -1)[0]);
  }

  private static String coordinatorTicket() throws Exception {
    return SpnegoToken.authorizationHeader(coordinator, "localhost");
  }

  @Test
  void aLinkWorksOnceIsAuditedAndEndsWithTheWebLogin() throws Exception {
    String webCookie = webCookie("alice");
    String link = policyLink(webCookie);
    HttpResponse<String> login = redeem("/nyala/v1/login", link);
    assertThat(login.headers().allValues("Set-Cookie"))
        .hasSize(2)
        .allSatisfy(text -> assertThat(text).contains("HttpOnly", "SameSite=Strict"));
    String cookie = cookieOf(login);
    JsonNode me = json(send("GET", ME, "", "Cookie", cookie));
    assertThat(me.get("user").asText()).isEqualTo("alice");
    assertThat(me.get("webInterface").asText()).isEqualTo(web.url(""));
    assertThat(send("GET", "/service/public/v2/api/policy", "", "Cookie", cookie).statusCode())
        .isEqualTo(403);
    // The policy admin's own lifetime is seven hours longer. The request's duration is added.
    assertThat(expiryOf(cookie)).isLessThan(expiryOf(webCookie) + 60_000);
    assertThat(redeem("/nyala/v1/login", link).statusCode()).isEqualTo(401);
    assertThat(
            json(
                send(
                    "GET",
                    "/nyala/v1/audit?text=alice+login",
                    "",
                    "Authorization",
                    web.ticket("hue"))))
        .filteredOn(entry -> entry.path("realUser").asText().equals("nyala"))
        .extracting(entry -> entry.get("reason").asText())
        .contains("login link issued", "session opened");
  }

  @Test
  void onlyCoordinatorsGetLinksForOthersOrEndTheirLogins() throws Exception {
    String body = FOR_HUE.formatted("javascript:alert(1)");
    for (String user : new String[] {"alice", "hue"}) {
      assertThat(send("POST", LOGINS, body, "Authorization", web.ticket(user)).statusCode())
          .isEqualTo(403);
      assertThat(
              send("DELETE", LOGINS + "/bob", "", "Authorization", web.ticket(user)).statusCode())
          .isEqualTo(403);
    }
    assertThat(send("POST", LOGINS, body, XSRF, "1").statusCode()).isEqualTo(401);
    assertThat(send("POST", web.url("/api/ui/policy-link"), "", XSRF, "1").statusCode())
        .isEqualTo(401);
    assertThat(send("POST", LOGINS, "{}", "Authorization", coordinatorTicket()).statusCode())
        .isEqualTo(400);
    String link =
        json(send("POST", LOGINS, body, "Authorization", coordinatorTicket())).get("path").asText();
    assertThat(json(send("GET", ME, "", "Cookie", pageCookie(link))).get("webInterface").asText())
        .isEmpty();
  }

  @Test
  void aCookieCreatesNoLinkEvenIfItIsACoordinators() throws Exception {
    JsonNode link =
        json(send("POST", "/api/v1/login-links", "", "Authorization", coordinatorTicket()));
    String cookie = pageCookie(link.get("path").asText());
    assertThat(json(send("GET", ME, "", "Cookie", cookie)).get("user").asText()).isEqualTo("nyala");
    for (String path :
        new String[] {LOGINS, "/api/v1/login-links", "/nyala/v1/trials/nyala_hive"}) {
      assertThat(
              send("POST", path, FOR_HUE.formatted(""), XSRF, "1", "Cookie", cookie).statusCode())
          .as(path)
          .isEqualTo(403);
    }
  }

  @Test
  void aCookieCountsOnlyOnItsPortFromItsAddressAndWithTheHeader() throws Exception {
    String webCookie = webCookie("hue");
    String[] ofWeb = webCookie.split("=", -1);
    String cookie = pageCookie(policyLink(webCookie));
    String[] ofPage = cookie.split("=", -1);
    assertThat(statusOfMe(webCookie + "; " + cookie)).isEqualTo(200);
    assertThat(statusOfMe(webCookie)).isEqualTo(401);
    assertThat(statusOfMe(ofPage[0] + "=" + ofWeb[1])).isEqualTo(401);
    assertThat(statusOfMe("RANGERADMINSESSIONID=" + ofPage[1])).isEqualTo(401);
    assertThat(
            send("GET", web.url("/api/ui/me"), "", "Cookie", ofWeb[0] + "=" + ofPage[1])
                .statusCode())
        .isEqualTo(401);
    for (String path :
        new String[] {
          "/service/public/v2/api/roles",
          "/nyala/v1/logout",
          "/nyala/v1/login",
          web.url("/api/ui/policy-link")
        }) {
      assertThat(send("POST", path, "{\"name\":\"r\"}", "Cookie", webCookie + "; " + cookie).body())
          .contains(XSRF);
    }
    InetAddress otherAddress = InetAddress.getByName("127.0.0.2");
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), admin.port(), otherAddress, 0)) {
      socket
          .getOutputStream()
          .write(("GET " + ME + " HTTP/1.0\r\nCookie: " + cookie + "\r\n\r\n").getBytes(US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII)).contains(" 401 ");
    }
  }

  @Test
  void loggingOutOfEitherEndsCookiesAndLinksOfThePage() throws Exception {
    String webCookie = webCookie("bob");
    String cookie = pageCookie(policyLink(webCookie));
    send("POST", "/nyala/v1/logout", "", XSRF, "1", "Cookie", cookie);
    assertThat(statusOfMe(cookie)).isEqualTo(401);

    cookie = pageCookie(policyLink(webCookie));
    String unusedLink = policyLink(webCookie);
    assertThat(statusOfMe(cookie)).isEqualTo(200);
    send("POST", web.url("/api/ui/logout"), "", XSRF, "1", "Cookie", webCookie);
    assertThat(statusOfMe(cookie)).isEqualTo(401);
    assertThat(redeem("/nyala/v1/login", unusedLink).statusCode()).isEqualTo(401);
  }

  /** A Ranger Admin answers an unknown path with an error, a redirection or a web page. */
  @ParameterizedTest
  @ValueSource(ints = {404, 302, 200})
  void withARangerAdminTheLinkLeadsThere(int status) throws Exception {
    HttpServer ranger =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    ranger.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write("<html>".getBytes(US_ASCII));
          exchange.close();
        });
    ranger.start();
    try {
      String url = "http://localhost:" + ranger.getAddress().getPort();
      PolicyPageLinks links =
          new PolicyPageLinks(new PolicyAdminClient(url, coordinator, Optional.empty()));
      assertThat(links.createLink(new PolicyPageLinks.WebLogin("hue", "hue", "", 1)))
          .isEqualTo(url + "/");
    } finally {
      ranger.stop(0);
    }
  }

  @Test
  void aCoordinatorThatAllowsOnlyKerberosVouchesForNobody() throws Exception {
    try (TestWebServer strict = webServer(adminUrl, Duration.ZERO)) {
      assertThat(json(strict.send("hue", "POST", "/api/ui/policy-link", "")).get("url").asText())
          .isEqualTo(adminUrl + "/");
    }
  }

  @Test
  void aBrowserWithoutKerberosMovesBetweenBoth() throws Exception {
    assumeTrue(Browser.program().isPresent(), "Chromium is not installed");
    String onPolicies =
        "location.port == " + admin.port() + " && document.body.dataset.page === 'policies'";
    try (Browser browser = new Browser(directory.resolve("profile"), Map.of())) {
      browser.open(adminUrl + "/#login/used");
      browser.await("document.body?.dataset.page === 'login'");
      assertThat(browser.text())
          .contains("nyala web --policies", "already used")
          .doesNotContain("statusCode", "Password");
      browser.picture(Path.of("target", "pictures", "policy-login.png"));

      browser.open(web.loginUrl("hue") + "/policies");
      browser.await(onPolicies);
      assertThat(browser.text()).contains("hue (administrator)");
      browser.value("document.getElementById('web-interface').click()");
      browser.await(
          "document.title.endsWith('· Nyala') && document.getElementById('user').textContent.includes('hue')");
      browser.value("document.querySelector('nav a[href=\"#policies\"]').click()");
      browser.await(onPolicies);
      browser.value("document.querySelector('#logout button').click()");
      browser.await("document.body.dataset.page === 'login'");
      assertThat(browser.complaints()).isEmpty();
    }
  }
}
