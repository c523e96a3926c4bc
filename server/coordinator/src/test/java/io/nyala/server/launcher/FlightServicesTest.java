package io.nyala.server.launcher;

import static io.nyala.server.flight.TestFlightPort.header;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import io.nyala.security.audit.LoginAudit;
import io.nyala.security.authentication.LoginTokens;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.transport.testing.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CallOptions;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Flight port as a site configures it, with a real KDC, directory and token issuer. */
@SuppressWarnings("try") // closing a stream of Arrow may be interrupted
class FlightServicesTest {
  @TempDir static Path directory;
  private static final Map<String, String> SETTINGS = new HashMap<>();
  private static TestEndpoint endpoint;
  private static InMemoryDirectoryServer ldap;
  private static ECKey issuer;
  private static KerberosLogin service;
  private static ClientPorts ports;
  private static FlightClient client;
  private static final Semaphore HANGING_SEARCHES = new Semaphore(0);
  private static final Semaphore DIRECTORY_ANSWERS = new Semaphore(0);

  @BeforeAll
  static void start() throws Exception {
    endpoint = new TestEndpoint();
    InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("dc=test");
    config.setSchema(null);
    config.setListenerConfigs(
        InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getLoopbackAddress(), 0, null));
    config.addInMemoryOperationInterceptor(
        new InMemoryOperationInterceptor() {
          @Override
          public void processSearchRequest(InMemoryInterceptedSearchRequest search) {
            if (search.getRequest().getFilter().toString().contains("hanging")) {
              HANGING_SEARCHES.release();
              DIRECTORY_ANSWERS.acquireUninterruptibly();
            }
          }
        });
    ldap = new InMemoryDirectoryServer(config);
    ldap.add("dn: dc=test", "objectClass: domain", "dc: test");
    ldap.add("dn: uid=bob,dc=test", "objectClass: person", "uid: bob", "userPassword: bobs-own");
    ldap.startListening();
    issuer = new ECKeyGenerator(Curve.P_256).generate();
    Path keys = directory.resolve("jwks.json");
    Files.writeString(keys, new JWKSet(issuer.toPublicJWK()).toString());
    Path store = TestCertificate.write(directory.resolve("server.p12"));

    SETTINGS.put("nyala.bind.host", "127.0.0.1");
    SETTINGS.put("nyala.thrift.port", "0");
    SETTINGS.put("nyala.flight.port", "0");
    SETTINGS.put("nyala.work.dir", directory.toString());
    SETTINGS.put("nyala.tls.keystore", store.toString());
    SETTINGS.put(
        "nyala.tls.keystore.password.file", TestCertificate.passwordFile(directory).toString());
    SETTINGS.put("nyala.ldap.url", "ldap://127.0.0.1:" + ldap.getListenPort());
    SETTINGS.put("nyala.ldap.user.base", "dc=test");
    SETTINGS.put("nyala.ldap.timeout", "120000");
    SETTINGS.put("nyala.jwt.jwks", keys.toString());
    SETTINGS.put("nyala.jwt.audience", "nyala");
    SETTINGS.put("nyala.security.decision.key.file", keyFile('1'));
    SETTINGS.put("nyala.delegation.token.key.file", keyFile('2'));

    service = logIn(TestEndpoint.SERVICE);
    KerberosLogin http =
        KerberosLogin.logInAsAcceptor(
            "HTTP/localhost@NYALA.TEST", TestEndpoint.REALM.keytab("HTTP/localhost"));
    ports =
        ClientPorts.open(
            new SiteConfiguration(SETTINGS),
            service,
            http,
            TestEndpoint.identities(),
            Optional.of(endpoint.tokens),
            endpoint.calls,
            Optional.empty());
    ports.openFlightPort(
        service,
        http,
        new FlightServices(
            endpoint.sessions,
            endpoint.operations,
            endpoint.metadata,
            (session, upload) -> {
              throw new UnsupportedOperationException();
            },
            TestEndpoint.identities(),
            new LoginAudit(endpoint.logins::add, Clock.systemUTC()),
            Clock.systemUTC()));
    Location address =
        Location.forGrpcTls("127.0.0.1", ports.portNumbersByListener().get("flight"));
    try (InputStream pem =
        Files.newInputStream(TestCertificate.trust(store, directory.resolve("ca.pem")))) {
      client = FlightClient.builder(new RootAllocator(), address).trustedCertificates(pem).build();
    }
  }

  @AfterAll
  static void stop() throws InterruptedException {
    client.close();
    ports.close();
    service.close();
    ldap.shutDown(true);
    endpoint.close();
  }

  private static String keyFile(char digit) throws IOException {
    Path file =
        Files.writeString(directory.resolve("key" + digit), String.valueOf(digit).repeat(64));
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
        .toString();
  }

  private static KerberosLogin logIn(String name) {
    return KerberosLogin.logInAsInitiator(name + "@NYALA.TEST", TestEndpoint.REALM.keytab(name));
  }

  private static String askUser(CallOption... login) throws Exception {
    StringBuilder user = new StringBuilder();
    try (FlightStream rows = client.getStream(new Ticket("user".getBytes(UTF_8)), login)) {
      while (rows.next()) {
        user.append(rows.getRoot().getVector(0).getObject(0));
      }
    }
    return user.toString();
  }

  private static CallOption bearer(String token) {
    return header("authorization", "Bearer " + token);
  }

  private static CallOption password(String user, String password) {
    return client.authenticateBasicToken(user, password).orElseThrow();
  }

  @Test
  void kerberosAsHeaderAndAsPassword() throws Exception {
    try (KerberosLogin alice = logIn("alice")) {
      CallOption negotiate =
          header("authorization", SpnegoToken.authorizationHeader(alice, "localhost"));
      assertThat(askUser(negotiate)).isEqualTo("alice");
      assertThat(askUser(negotiate)).as("again on the same connection").isEqualTo("alice");

      String ticket = SpnegoToken.authorizationHeader(alice, "localhost").split(" ", 2)[1];
      assertThat(askUser(password("bob", ticket))).isEqualTo("alice");
      assertThatThrownBy(() -> password("bob", ticket))
          .as("a replay")
          .hasMessageContaining("refused");
    }
    assertThat(ports.connectionCounts()).containsEntry("flight", 1);
  }

  @Test
  void passwordsOfTheDirectory() throws Exception {
    assertThat(askUser(password("BOB", "bobs-own"))).isEqualTo("bob");
    assertThatThrownBy(() -> password("bob", "")).hasMessageContaining("refused");
    assertThatThrownBy(() -> password("bob", "guess")).hasMessageContaining("refused");
  }

  @Test
  void aHangingDirectoryDelaysOnlyPasswords() throws Exception {
    CallOption hanging =
        header(
            "authorization",
            "Basic " + Base64.getEncoder().encodeToString("hanging:x".getBytes(UTF_8)));
    int passwordThreads = 32;
    try (KerberosLogin alice = logIn("alice")) {
      for (int i = 0; i < passwordThreads; i++) {
        var unused = client.listActions(hanging);
      }
      assertThat(HANGING_SEARCHES.tryAcquire(passwordThreads, 1, MINUTES)).isTrue();
      CallOption timeout = CallOptions.timeout(30, SECONDS);
      assertThat(askUser(bearer(webToken("nyala", 600)), timeout)).isEqualTo("carol");
      String ticket = SpnegoToken.authorizationHeader(alice, "localhost");
      assertThat(askUser(header("authorization", ticket), timeout)).isEqualTo("alice");
    } finally {
      DIRECTORY_ANSWERS.release(passwordThreads);
    }
  }

  /** The directory would get the token, and its refusal would put it into the log and the audit. */
  @Test
  void aTokenInPlaceOfTheNameStaysSecret() throws Exception {
    assertThat(askUser(password(tokenOfCoordinator(SETTINGS), "x"))).isEqualTo("bob");
  }

  @Test
  void webTokens() throws Exception {
    assertThat(askUser(bearer(webToken("nyala", 600)))).isEqualTo("carol");
    assertThat(askUser(password("bob", webToken("nyala", 600)))).isEqualTo("carol");
    assertThatThrownBy(() -> askUser(bearer(webToken("mail", 600))))
        .hasMessageContaining("refused");
    assertThatThrownBy(() -> askUser(bearer(webToken("nyala", -600))))
        .hasMessageContaining("has expired");
  }

  private static String webToken(String audience, int seconds) throws Exception {
    Date expiry = Date.from(Instant.now().plusSeconds(seconds));
    SignedJWT token =
        new SignedJWT(
            new JWSHeader(JWSAlgorithm.ES256),
            new JWTClaimsSet.Builder()
                .subject("carol")
                .audience(audience)
                .expirationTime(expiry)
                .build());
    token.sign(new ECDSASigner(issuer));
    return token.serialize();
  }

  @Test
  void aDelegationTokenEndsWhenItIsCancelled() throws Exception {
    UserIdentity alice = new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1");
    String token = endpoint.tokens.issue(alice, "oozie");
    assertThat(askUser(bearer(token))).isEqualTo("alice");
    endpoint.tokens.cancel(token, alice);
    assertThatThrownBy(() -> askUser(bearer(token))).hasMessageContaining("refused");
  }

  @Test
  void tokensHoldOnCoordinatorsWithTheSameKey() throws Exception {
    assertThat(askUser(bearer(tokenOfCoordinator(SETTINGS)))).isEqualTo("bob");
    Map<String, String> executor =
        Map.of(
            "nyala.delegation.token.key.file", SETTINGS.get("nyala.security.decision.key.file"),
            "nyala.security.decision.key.file", keyFile('3'));
    assertThatThrownBy(() -> askUser(bearer(tokenOfCoordinator(executor))))
        .hasMessageContaining("another key");
  }

  private static String tokenOfCoordinator(Map<String, String> settings) {
    Duration hour = Duration.ofHours(1);
    return LoginTokens.of(new SiteConfiguration(settings), hour, Clock.systemUTC())
        .issue(new AuthenticatedName(AuthenticatedName.Authority.LDAP, "bob"), hour)
        .text();
  }

  @ParameterizedTest
  @CsvSource({
    "nyala.tls.keystore, '', nyala.flight.port would accept passwords or tokens without TLS",
    "nyala.tls.listeners, 'thrift,status', nyala.flight.port would accept passwords",
    "nyala.flight.memory, 1000, MaxDirectMemorySize",
    "nyala.delegation.token.key.file, missing, cannot be read",
    "nyala.jwt.audience, '', nyala.jwt.audience is empty"
  })
  void unsafeSettingsAreRefused(String key, String value, String message) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put(key, value);
    assertThatThrownBy(() -> ClientPorts.requireValidSettings(new SiteConfiguration(settings)))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining(message);
  }

  @Test
  void theLauncherLoadsWithoutArrowAndGrpc() {
    ClassLoader withoutFlight =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("org.apache.arrow.") || name.startsWith("io.grpc.")) {
              throw new ClassNotFoundException(name);
            }
            if (!name.matches("io\\.nyala\\.server\\.(launcher|flight)\\..*")) {
              return super.loadClass(name, resolve);
            }
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
              byte[] code = in.readAllBytes();
              Class<?> loaded = findLoadedClass(name);
              return loaded == null ? defineClass(name, code, 0, code.length) : loaded;
            } catch (IOException e) {
              throw new ClassNotFoundException(name, e);
            }
          }
        };
    for (Class<?> type :
        List.of(Coordinator.class, ClientPorts.class, KnownKeys.class, SharedSettings.class)) {
      assertThatCode(() -> Class.forName(type.getName(), true, withoutFlight))
          .doesNotThrowAnyException();
    }
  }
}
