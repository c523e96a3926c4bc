package io.nyala.server.web;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.LoginAudit;
import io.nyala.security.authentication.HttpScheme;
import io.nyala.security.authentication.LoginTokens;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.PrincipalMapping;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.security.ranger.client.PolicyPageLinks;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.http.QueryReadCheck;
import io.nyala.server.http.StatusServer;
import io.nyala.server.operation.OperationService;
import io.nyala.server.testing.TestServices;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.server.web.BrowserLogins.LoginServices;
import io.nyala.spi.config.SiteConfiguration;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The coordinator's HTTP port with the web interface, a real KDC and the routes of a test. The
 * users are alice, bob and hue. The user hue is the administrator.
 */
public final class TestWebServer implements AutoCloseable {
  /** Access rules without policies, in which hue is the listed administrator. */
  public static final MonitoringAccess ACCESS =
      TestServices.monitoringAccess(new TestAccessControl(), Set.of("hue"), entry -> {});

  /** The audit records of accepted and refused logins. */
  final List<AuditRecord> loginRecords = new CopyOnWriteArrayList<>();

  final LoginTokens tokens;

  private final HttpClient client = HttpClient.newHttpClient();
  private final Map<String, KerberosLogin> kerberosLogins = new ConcurrentHashMap<>();
  private final TestEndpoint endpoint = new TestEndpoint();
  private final StatusServer server;

  /** Starts a server that accepts Kerberos and login links. */
  public TestWebServer(Consumer<WebRoutes> addRoutes) throws IOException {
    this(ACCESS, addRoutes);
  }

  /** Starts a server whose administrators follow from the given rules. */
  public TestWebServer(MonitoringAccess access, Consumer<WebRoutes> addRoutes) throws IOException {
    this(
        access,
        addRoutes,
        Optional.empty(),
        Duration.ofHours(8),
        Clock.systemUTC(),
        Optional.empty(),
        Optional.empty());
  }

  /** The queries of the status API, and the check of their readers. */
  private record StatusSource(OperationService operations, QueryReadCheck check) {}

  /** Starts a server whose status API lists the given operations. */
  public TestWebServer(
      MonitoringAccess access,
      Consumer<WebRoutes> addRoutes,
      OperationService operations,
      QueryReadCheck check)
      throws IOException {
    this(
        access,
        addRoutes,
        Optional.empty(),
        Duration.ofHours(8),
        Clock.systemUTC(),
        Optional.of(new StatusSource(operations, check)),
        Optional.empty());
  }

  /** Starts a server that links to a policy page. */
  TestWebServer(PolicyPageLinks policyPage, Duration loginLifetime) throws IOException {
    this(
        ACCESS,
        routes -> {},
        Optional.empty(),
        loginLifetime,
        Clock.systemUTC(),
        Optional.empty(),
        Optional.of(policyPage));
  }

  TestWebServer(
      Consumer<WebRoutes> addRoutes,
      Optional<HttpScheme> passwords,
      Duration loginLifetime,
      InstantSource clock)
      throws IOException {
    this(ACCESS, addRoutes, passwords, loginLifetime, clock, Optional.empty(), Optional.empty());
  }

  private TestWebServer(
      MonitoringAccess access,
      Consumer<WebRoutes> addRoutes,
      Optional<HttpScheme> passwords,
      Duration loginLifetime,
      InstantSource clock,
      Optional<StatusSource> status,
      Optional<PolicyPageLinks> policyPage)
      throws IOException {
    tokens = LoginTokens.of(new SiteConfiguration(Map.of()), Duration.ofHours(8), clock);
    LoginAudit audit = new LoginAudit(loginRecords::add, Clock.systemUTC());
    server =
        StatusServer.start(
            new SiteConfiguration(
                Map.of(
                    "nyala.bind.host", "localhost",
                    "nyala.http.port", "0",
                    "nyala.http.administrators", "hue")),
            new SpnegoAcceptor(kerberosLogin("HTTP/localhost")),
            PrincipalMapping.parse("DEFAULT", "NYALA.TEST"),
            status.map(StatusSource::operations).orElse(endpoint.operations),
            status.map(StatusSource::check).orElse((user, address, readsProfile) -> List.of()),
            () -> Map.of("name", "coordinator"),
            audit);
    WebRoutes routes = new WebRoutes();
    addRoutes.accept(routes);
    LoginServices services =
        new LoginServices(
            server.authentication(),
            passwords,
            TestEndpoint.identities(),
            audit,
            policyPage,
            Optional.of(tokens));
    server.serveWebInterface(
        new WebHandler(
            routes, new BrowserLogins(services, loginLifetime, clock), access::isAdministrator));
  }

  private KerberosLogin kerberosLogin(String user) {
    return kerberosLogins.computeIfAbsent(
        user,
        name ->
            KerberosLogin.logInAsInitiator(name + "@NYALA.TEST", TestEndpoint.REALM.keytab(name)));
  }

  /** Returns the URL of a path such as {@code /#queries}. */
  public String url(String path) {
    return "http://localhost:" + server.port() + path;
  }

  /** Returns a link that logs a browser in as a user, and then shows the overview. */
  public String loginUrl(String user) throws Exception {
    String answer = send(user, "POST", "/api/v1/login-links", "").body();
    return url(new ObjectMapper().readTree(answer).get("path").asText());
  }

  public HttpResponse<String> get(String user, String path) throws Exception {
    return send(user, "GET", path, "");
  }

  /** Sends a request with a user's Kerberos ticket and the header against forged requests. */
  public HttpResponse<String> send(String user, String method, String path, String body)
      throws Exception {
    return sendWithHeaders(
        method, path, body, Map.of("Authorization", ticket(user), WebHandler.CSRF_HEADER, "1"));
  }

  /** Sends a request with only the given headers. */
  public HttpResponse<String> sendWithHeaders(
      String method, String path, String body, Map<String, String> headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url(path)))
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    headers.forEach(request::header);
    return client.send(request.build(), BodyHandlers.ofString());
  }

  /** Returns an Authorization header with a new Kerberos token of a user. */
  public String ticket(String user) throws Exception {
    return SpnegoToken.authorizationHeader(kerberosLogin(user), "localhost");
  }

  @Override
  public void close() throws IOException {
    server.close();
    endpoint.close();
    kerberosLogins.values().forEach(KerberosLogin::close);
  }
}
