package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import io.nyala.security.TestCertificates;
import io.nyala.security.TestKdc;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.security.ranger.DecisionSigningKey;
import io.nyala.security.ranger.PolicyEnforcement;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The policy admin over TLS, and what an attacker may try with it. */
class PolicyAdminHardeningTest {
  private static final String PASSWORD = "changeit";
  private static final String API = "/service/public/v2/api";
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path directory;

  private static TestKdc kdc;
  private static Map<String, String> values;
  private static PolicyAdminServer server;
  private static KerberosLogin admin;
  private static KerberosLogin alice;
  private static KerberosLogin nyala;
  private static HttpClient http;
  private static InMemoryDirectoryServer ldap;

  @BeforeAll
  static void start() throws Exception {
    kdc = new TestKdc(directory);
    Path acceptor = kdc.keytab("HTTP/localhost");
    admin = KerberosLogin.logInAsInitiator("admin@" + TestKdc.REALM, kdc.keytab("admin"));
    alice = KerberosLogin.logInAsInitiator("alice@" + TestKdc.REALM, kdc.keytab("alice"));
    nyala =
        KerberosLogin.logInAsInitiator(
            "nyala/localhost@" + TestKdc.REALM, kdc.keytab("nyala/localhost"));
    keytool(
        "-genkeypair",
        "-alias",
        "admin",
        "-keyalg",
        "EC",
        "-dname",
        "CN=localhost",
        "-ext",
        "SAN=dns:localhost,ip:127.0.0.1",
        "-validity",
        "2",
        "-keystore",
        store());
    keytool("-exportcert", "-alias", "admin", "-keystore", store(), "-file", file("admin.crt"));
    keytool(
        "-importcert",
        "-noprompt",
        "-alias",
        "admin",
        "-file",
        file("admin.crt"),
        "-keystore",
        file("trust.p12"));
    Files.writeString(directory.resolve("password"), PASSWORD + "\n");
    values = new HashMap<>();
    values.put("nyala.bind.host", "localhost");
    values.put("nyala.policy.admin.port", "0");
    values.put("nyala.policy.admin.administrators", "admin");
    values.put("nyala.policy.admin.engines", "nyala/localhost@" + TestKdc.REALM);
    values.put("nyala.work.dir", file("work"));
    values.put("nyala.http.kerberos.principal", "HTTP/localhost@" + TestKdc.REALM);
    values.put("nyala.http.kerberos.keytab", acceptor.toString());
    values.put("nyala.policy.admin.tls.keystore", store());
    values.put("nyala.policy.admin.tls.keystore.password.file", file("password"));
    InMemoryDirectoryServerConfig people = new InMemoryDirectoryServerConfig("dc=test");
    people.setSchema(null);
    ldap = new InMemoryDirectoryServer(people);
    ldap.add("dn: dc=test", "objectClass: domain", "dc: test");
    for (String name : List.of("admin", "alice")) {
      ldap.add("dn: uid=" + name + ",dc=test", "uid: " + name, "userPassword: of-" + name);
    }
    ldap.startListening();
    values.put("nyala.ldap.url", "ldap://127.0.0.1:" + ldap.getListenPort());
    values.put("nyala.ldap.user.base", "dc=test");
    server = PolicyAdminServer.start(new SiteConfiguration(values));
    http = HttpClient.newBuilder().sslContext(trusting()).build();
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
    ldap.shutDown(true);
    admin.close();
    alice.close();
    nyala.close();
    kdc.close();
  }

  private static String file(String name) {
    return directory.resolve(name).toString();
  }

  private static String store() {
    return file("admin.p12");
  }

  private static void keytool(String... arguments) throws Exception {
    TestCertificates.runKeytool(PASSWORD, List.of(arguments));
  }

  private static SSLContext trusting() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(directory.resolve("trust.p12"))) {
      store.load(in, PASSWORD.toCharArray());
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private static HttpResponse<String> send(
      @Nullable KerberosLogin login, String method, String path, @Nullable String body)
      throws Exception {
    String header = login == null ? "none" : SpnegoToken.authorizationHeader(login, "localhost");
    return raw(header, method, path, body);
  }

  private static HttpResponse<String> raw(
      String authorization, String method, String path, @Nullable String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://localhost:" + server.port() + path))
            .header("Content-Type", "application/json")
            .header("Authorization", authorization)
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.send(request, BodyHandlers.ofString());
  }

  private static String policy(String name) {
    return """
    {"service":"nyala_hive","name":"%1$s","resources":{"database":{"values":["%1$s"]},
    "table":{"values":["*"]},"column":{"values":["*"]}},
    "policyItems":[{"users":["alice"],"accesses":[{"type":"select"}]}]}\
    """
        .formatted(name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA"})
  void ciphersOfOldAreNotSpoken(String suite) throws Exception {
    try (SSLSocket socket =
        (SSLSocket) trusting().getSocketFactory().createSocket("localhost", server.port())) {
      socket.setEnabledCipherSuites(new String[] {suite});
      assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
      assertThat(socket.getSession().isValid()).isFalse();
    }
  }

  @Test
  void answersCarryGuardsForBrowsersAndTheCookieStaysInTls() throws Exception {
    HttpResponse<String> response = send(admin, "GET", API + "/policy", null);
    assertThat(response.statusCode()).isEqualTo(200);
    Map<String, List<String>> headers = response.headers().map();
    assertThat(headers.get("x-content-type-options")).containsExactly("nosniff");
    assertThat(headers.get("x-frame-options")).containsExactly("DENY");
    assertThat(headers.get("cache-control")).containsExactly("no-store");
    assertThat(headers).containsKeys("content-security-policy", "strict-transport-security");
    assertThat(headers).doesNotContainKey("server");
    assertThat(headers.get("set-cookie").get(0))
        .containsIgnoringCase("secure")
        .containsIgnoringCase("httponly");
    assertThat(send(null, "GET", API + "/policy", null).headers().map())
        .containsKey("x-content-type-options");
  }

  @Test
  void aTokenThatWasUsedIsRefused() throws Exception {
    String header = SpnegoToken.authorizationHeader(admin, "localhost");
    assertThat(raw(header, "GET", API + "/policy", null).statusCode()).isEqualTo(200);
    assertThat(raw(header, "DELETE", API + "/policy/1", null).statusCode()).isEqualTo(401);
  }

  @Test
  void onlyCoordinatorsAreBelievedForWhomTheyAskAndNotExecutorsOfTheSameUserName()
      throws Exception {
    String grant =
        """
        {"grantor":"admin","resource":{"database":"d","table":"*","column":"*"},
        "accessTypes":["select"],"users":["alice"]}\
        """;
    String path = "/service/plugins/secure/services/grant/nyala_hive";
    try (KerberosLogin executor =
        KerberosLogin.logInAsInitiator("nyala/e1@" + TestKdc.REALM, kdc.keytab("nyala/e1"))) {
      HttpResponse<String> refused = send(executor, "POST", path, grant);
      assertThat(refused.statusCode()).isEqualTo(403);
      assertThat(refused.body()).contains("nyala/e1@", "nyala.policy.admin.engines");
      String download = "/service/plugins/secure/policies/download/nyala_hive";
      assertThat(send(executor, "GET", download, null).statusCode()).isEqualTo(403);
      assertThat(send(nyala, "GET", download, null).statusCode()).isEqualTo(200);
    }
    assertThat(send(nyala, "POST", path, grant).statusCode()).isEqualTo(200);
    Map<String, String> shortName = new HashMap<>(values);
    shortName.put("nyala.policy.admin.engines", "nyala");
    assertInvalid(shortName, "nyala.policy.admin.engines: 'nyala' is not a principal with realm");
  }

  @Test
  void passwordsCountBehindTlsOnly() throws Exception {
    assertThat(raw(basic("admin", "of-admin"), "GET", API + "/policy", null).statusCode())
        .isEqualTo(200);
    assertThat(raw(basic("alice", "of-alice"), "GET", API + "/policy", null).statusCode())
        .isEqualTo(403);
    HttpResponse<String> wrong = raw(basic("admin", "x"), "GET", API + "/policy", null);
    assertThat(wrong.statusCode()).isEqualTo(401);
    assertThat(wrong.headers().allValues("WWW-Authenticate")).hasSize(2);
    Map<String, String> open = new HashMap<>(values);
    open.remove("nyala.policy.admin.tls.keystore");
    assertInvalid(open, "passwords must not be sent without TLS");
  }

  @Test
  @Tag("ci")
  void aBrowserWithoutKerberosLogsInByPassword() throws Exception {
    assumeTrue(Browser.program().isPresent(), "Chromium is not installed");
    String host = "localhost:" + server.port() + "/";
    try (Browser browser = new Browser(directory.resolve("profile"), Map.of())) {
      browser.open("https://" + host);
      browser.await("document.body?.dataset.page === 'login'");
      browser.type("admin");
      browser.press("Tab");
      browser.type("of-");
      browser.press("Enter");
      browser.await("document.body.innerText.includes('password is wrong')");
      browser.type("admin");
      browser.press("Enter");
      browser.await("document.body?.dataset.page === 'policies'");
      browser.await("document.getElementById('user').textContent === 'admin (administrator)'");
      assertThat(browser.text()).contains("New policy");
    }
  }

  private static String basic(String user, String password) {
    byte[] text = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(text);
  }

  @Test
  void clearTextIsNotAnsweredOnTheTlsPort() {
    assertThatThrownBy(
            () ->
                http.send(
                    HttpRequest.newBuilder(
                            URI.create("http://localhost:" + server.port() + API + "/policy"))
                        .build(),
                    BodyHandlers.ofString()))
        .isInstanceOf(IOException.class);
  }

  @Test
  void refusesToListenInClearTextWhereOthersCanReachIt() {
    Map<String, String> open = new HashMap<>(values);
    open.put("nyala.bind.host", "0.0.0.0");
    open.remove("nyala.policy.admin.tls.keystore");
    open.put("nyala.work.dir", file("other"));
    assertInvalid(open, "nyala.policy.admin.cleartext");
    open.put("nyala.policy.admin.cleartext", "perhaps");
    assertInvalid(open, "Set it to loopback or any");
    open.put("nyala.policy.admin.tls.keystore", file("missing.p12"));
    assertInvalid(open, "nyala.policy.admin.tls.keystore");
    open.put("nyala.policy.admin.tls.keystore", store());
    open.remove("nyala.policy.admin.tls.keystore.password.file");
    assertInvalid(open, "nyala.policy.admin.tls.keystore");
  }

  private static void assertInvalid(Map<String, String> configuration, String mention) {
    assertThatThrownBy(() -> PolicyAdminServer.start(new SiteConfiguration(configuration)).close())
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
        .hasMessageContaining(mention);
  }

  @Test
  void downloadsOverTlsAndRefusesClearTextFromElsewhere() throws Exception {
    Path key = directory.resolve("decision.key");
    DecisionSigningKey.generate(key);
    // PolicyTls reads trust stores without password: certificates are no secret.
    KeyStore open = KeyStore.getInstance("PKCS12");
    open.load(null, null);
    KeyStore closed = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(directory.resolve("trust.p12"))) {
      closed.load(in, PASSWORD.toCharArray());
    }
    open.setCertificateEntry("admin", closed.getCertificate("admin"));
    System.setProperty("keystore.pkcs12.certProtectionAlgorithm", "NONE");
    System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
    Path trust = directory.resolve("open.p12");
    try (var out = Files.newOutputStream(trust)) {
      open.store(out, null);
    } finally {
      System.clearProperty("keystore.pkcs12.certProtectionAlgorithm");
      System.clearProperty("keystore.pkcs12.macAlgorithm");
    }
    Map<String, String> coordinator = new HashMap<>(values);
    coordinator.put("nyala.work.dir", file("coordinator"));
    coordinator.put("nyala.security.decision.key.file", key.toString());
    coordinator.put("nyala.policy.admin.url", "https://localhost:" + server.port());
    coordinator.put("nyala.policy.admin.tls.truststore", trust.toString());
    try (PolicyEnforcement enforcement =
        PolicyEnforcement.open(new SiteConfiguration(coordinator), nyala, user -> Set.of())) {
      enforcement.whenPoliciesAvailable().get(120, TimeUnit.SECONDS);
      assertThat(enforcement.accessControl().policyVersion()).isPositive();
    }
    coordinator.put("nyala.policy.admin.url", "http://192.0.2.1:6080");
    assertThatThrownBy(
            () ->
                PolicyEnforcement.open(new SiteConfiguration(coordinator), nyala, user -> Set.of()))
        .hasMessageContaining("nyala.policy.admin.url has no TLS on 192.0.2.1");
  }

  @Test
  void aChangeToAnOldVersionConflicts() throws Exception {
    JsonNode created =
        JSON.readTree(send(admin, "POST", API + "/policy", policy("conflict")).body());
    String path = API + "/policy/" + created.get("id").asLong();
    assertThat(send(admin, "PUT", path, created.toString()).statusCode()).isEqualTo(200);
    HttpResponse<String> late = send(admin, "PUT", path, created.toString());
    assertThat(late.statusCode()).isEqualTo(409);
    assertThat(late.body()).contains("Read the object again");
    assertThat(send(admin, "PUT", path, policy("conflict")).statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /policy",
        "GET /policy/1",
        "GET /policy/guid/x",
        "GET /service",
        "GET /service/1",
        "GET /service/name/nyala_hive",
        "GET /service/nyala_hive/policy",
        "GET /service/nyala_hive/policy/all",
        "GET /servicedef",
        "GET /servicedef/3",
        "GET /servicedef/name/hive",
        "GET /roles",
        "GET /roles/1",
        "GET /roles/names",
        "GET /roles/name/x",
        "GET /roles/user/admin",
        "GET /plugins/info",
        "GET /service/nyala_hive/tags",
        "GET /service-headers",
        "GET /zones",
        "GET /zones/1",
        "GET /zones/name/x",
        "GET /zones/1/service-headers",
        "GET /zone-headers",
        "GET /zone-names/nyala_hive/resource?database=x",
        "GET /policies/hive/for-resource?database=x",
        "PUT /service/nyala_hive/tags",
        "PUT /roles/1/addUsersAndGroups",
        "PUT /roles/1/removeUsersAndGroups",
        "PUT /roles/1/removeAdminFromUsersAndGroups",
        "POST /servicedef",
        "PUT /servicedef/3",
        "PUT /servicedef/name/hive",
        "DELETE /servicedef/3",
        "DELETE /servicedef/name/hive",
        "POST /zones",
        "PUT /zones/1",
        "DELETE /zones/1",
        "DELETE /zones/name/x",
        "DELETE /policies/bulk?serviceName=nyala_hive",
        "DELETE /server/policydeltas",
        "DELETE /server/purge/records",
        "POST /policy",
        "POST /policy/apply",
        "PUT /policy/1",
        "PUT /policy/guid/x",
        "DELETE /policy/1",
        "DELETE /policy?servicename=nyala_hive&policyname=x",
        "DELETE /policy/guid/x",
        "POST /service",
        "PUT /service/1",
        "PUT /service/name/nyala_hive",
        "DELETE /service/1",
        "DELETE /service/name/nyala_hive",
        "PUT /service/nyala_hive/policy/all",
        "POST /roles",
        "PUT /roles/1",
        "DELETE /roles/1",
        "DELETE /roles/name/x"
      })
  void everyVerbIsForAdministrators(String call) throws Exception {
    String[] parts = call.split(" ");
    boolean body = parts[0].equals("POST") || parts[0].equals("PUT");
    String content =
        !body
            ? null
            : parts[1].contains("policy")
                ? policy("verbs")
                : parts[1].matches(".*(tags|Groups)") ? "{}" : "{\"name\":\"x\"}";
    assertThat(send(alice, parts[0], API + parts[1], content).statusCode()).isEqualTo(403);
    assertThat(send(nyala, parts[0], API + parts[1], content).statusCode()).isEqualTo(403);
    assertThat(send(null, parts[0], API + parts[1], content).statusCode()).isEqualTo(401);
  }

  @Test
  void pluginsThatDownloadAreListed() throws Exception {
    String download = "/service/plugins/secure/policies/download/nyala_hive?pluginId=here";
    assertThat(send(nyala, "GET", download, null).statusCode()).isEqualTo(200);
    assertThat(send(admin, "GET", API + "/plugins/info", null).body()).contains("\"here\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/../../etc/passwd",
        "/%2e%2e/%2e%2e/etc/passwd",
        "/service/..%2f..%2fpolicies",
        "/service/name/..%2F..%2Fetc%2Fpasswd",
        "/policy/guid/'%20OR%201=1--",
        "/policy/99999999999999999999",
        "/roles/name/%00",
        "/application.wadl"
      })
  void strangePathsGiveNoFileAndNoStackTrace(String path) throws Exception {
    HttpResponse<String> response = send(admin, "GET", API + path, null);
    assertThat(response.statusCode()).isBetween(400, 404);
    assertThat(response.body()).doesNotContain("Exception").doesNotContain("root:");
  }

  @Test
  void hugeAndDeepBodiesAreCutOff() throws Exception {
    String deep = "[".repeat(100_000);
    HttpResponse<String> nested = send(admin, "POST", API + "/policy", deep);
    assertThat(nested.statusCode()).isEqualTo(400);
    String huge = policy("huge").replace("\"alice\"", "\"" + "x".repeat(17 << 20) + "\"");
    assertThat(status(huge)).isIn(400, 413);
    HttpResponse<String> alive = send(admin, "GET", API + "/service", null);
    assertThat(alive.statusCode()).isEqualTo(200);
  }

  /** 413 also stands for a connection that was cut while the body was on its way. */
  private static int status(String body) throws Exception {
    try {
      return send(admin, "POST", API + "/policy", body).statusCode();
    } catch (IOException e) {
      return 413;
    }
  }
}
