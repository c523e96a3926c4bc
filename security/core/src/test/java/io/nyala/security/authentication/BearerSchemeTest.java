package io.nyala.security.authentication;

import static java.math.BigInteger.ONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.nyala.security.TestCertificates;
import io.nyala.security.authentication.HttpScheme.RefusedException;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.spi.config.SiteConfiguration;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BearerSchemeTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  @TempDir private static Path directory;
  private static RSAKey rsa;
  private static RSAKey stranger;
  private static ECKey curve;
  private static BearerScheme scheme;

  @BeforeAll
  static void start() throws Exception {
    rsa = rsaKey(105, 179);
    stranger = rsaKey(1397, 3177);
    curve = new ECKeyGenerator(Curve.P_256).keyID("e").generate();
    scheme = scheme(keySet("jwks.json", rsa.toPublicJWK(), curve.toPublicJWK()));
  }

  private static Path keySet(String name, JWK... keys) throws Exception {
    return Files.writeString(directory.resolve(name), new JWKSet(List.of(keys)).toString());
  }

  private static BearerScheme scheme(Path keys) {
    return scheme(keys.toString());
  }

  private static BearerScheme scheme(String keys) {
    SiteConfiguration configuration =
        new SiteConfiguration(
            Map.of(
                "nyala.jwt.jwks", keys,
                "nyala.jwt.audience", "nyala",
                "nyala.jwt.issuer", "https://login.test"));
    return BearerScheme.of(configuration, () -> NOW);
  }

  private static JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .subject("alice")
        .audience(List.of("other", "nyala"))
        .issuer("https://login.test")
        .expirationTime(Date.from(NOW.plusSeconds(60)));
  }

  private static String sign(
      JWSAlgorithm algorithm, String key, JWSSigner signer, JWTClaimsSet claims)
      throws JOSEException {
    SignedJWT token = new SignedJWT(new JWSHeader.Builder(algorithm).keyID(key).build(), claims);
    token.sign(signer);
    return token.serialize();
  }

  /** Builds a key from two known primes below 2^1024, because a search for primes takes seconds. */
  private static RSAKey rsaKey(int firstDistance, int secondDistance) {
    BigInteger p = ONE.shiftLeft(1024).subtract(BigInteger.valueOf(firstDistance));
    BigInteger q = ONE.shiftLeft(1024).subtract(BigInteger.valueOf(secondDistance));
    BigInteger e = BigInteger.valueOf(65_537);
    BigInteger d = e.modInverse(p.subtract(ONE).multiply(q.subtract(ONE)));
    return new RSAKey.Builder(Base64URL.encode(p.multiply(q)), Base64URL.encode(e))
        .privateExponent(Base64URL.encode(d))
        .firstPrimeFactor(Base64URL.encode(p))
        .secondPrimeFactor(Base64URL.encode(q))
        .firstFactorCRTExponent(Base64URL.encode(d.mod(p.subtract(ONE))))
        .secondFactorCRTExponent(Base64URL.encode(d.mod(q.subtract(ONE))))
        .firstCRTCoefficient(Base64URL.encode(q.modInverse(p)))
        .keyID("r")
        .build();
  }

  private static String rsa(JWTClaimsSet.Builder claims) throws JOSEException {
    return sign(JWSAlgorithm.RS256, "r", new RSASSASigner(rsa), claims.build());
  }

  private static void assertRefused(String token) {
    assertThatThrownBy(() -> scheme.authenticate(token)).isInstanceOf(RefusedException.class);
  }

  @Test
  void takesTokensOfTheIssuer() throws Exception {
    AuthenticatedName alice = new AuthenticatedName(AuthenticatedName.Authority.JWT, "alice");
    assertThat(scheme.authenticate(rsa(claims())).authenticatedName()).isEqualTo(alice);
    String elliptic = sign(JWSAlgorithm.ES256, "e", new ECDSASigner(curve), claims().build());
    assertThat(scheme.authenticate(elliptic).authenticatedName()).isEqualTo(alice);
    // 10 s over, which clocks may differ by
    assertThat(
            scheme
                .authenticate(rsa(claims().expirationTime(Date.from(NOW.minusSeconds(10)))))
                .authenticatedName())
        .isEqualTo(alice);
  }

  /** RFC 9068 calls access tokens {@code at+jwt}; tokens of other kinds are for something else. */
  @Test
  void takesAccessTokensByTheirType() throws Exception {
    for (String type : List.of("JWT", "jwt", "at+jwt", "AT+JWT", "application/at+jwt")) {
      assertThat(scheme.authenticate(typed(type)).authenticatedName().name())
          .as(type)
          .isEqualTo("alice");
    }
    for (String type : List.of("logout+jwt", "dpop+jwt", "secevent+jwt", "JOSE", "at", "")) {
      assertRefused(typed(type));
    }
  }

  private static String typed(String type) throws JOSEException {
    JWSHeader header =
        new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("r").type(new JOSEObjectType(type)).build();
    SignedJWT token = new SignedJWT(header, claims().build());
    token.sign(new RSASSASigner(rsa));
    return token.serialize();
  }

  @Test
  void aCookieDoesNotOutliveTheToken() throws Exception {
    HttpScheme.AcceptedLogin accepted = scheme.authenticate(rsa(claims()));
    Instant[] now = {NOW};
    SessionCookieSigner cookies = new SessionCookieSigner(Duration.ofHours(1), () -> now[0]);
    String cookie = cookies.issue(accepted.authenticatedName(), "10.0.0.9", accepted.expiresAt());
    now[0] = NOW.plusSeconds(59);
    assertThat(cookies.verify(cookie, "10.0.0.9")).contains(accepted.authenticatedName());
    now[0] = NOW.plusSeconds(60);
    assertThat(cookies.verify(cookie, "10.0.0.9")).isEmpty();
  }

  @Test
  void refusesWhatIsNotForUsOrNotNow() throws Exception {
    assertRefused(rsa(claims().expirationTime(Date.from(NOW.minusSeconds(31)))));
    assertRefused(rsa(claims().expirationTime(null)));
    assertRefused(rsa(claims().notBeforeTime(Date.from(NOW.plusSeconds(31)))));
    assertRefused(rsa(claims().audience("other")));
    assertRefused(rsa(claims().audience((String) null)));
    assertRefused(rsa(claims().issuer("https://evil.test")));
    assertRefused(rsa(claims().issuer(null)));
    assertRefused(rsa(claims().subject(null)));
    assertRefused(rsa(claims().subject("")));
  }

  /** Only who has a token with a good signature hears of its time. */
  @Test
  void tellsThatATokenHasExpired() throws Exception {
    Date late = Date.from(NOW.minusSeconds(31));
    assertThat(hint(rsa(claims().expirationTime(late)))).contains("the token has expired");
    JWTClaimsSet expired = claims().expirationTime(late).build();
    assertThat(hint(sign(JWSAlgorithm.RS256, "r", new RSASSASigner(stranger), expired))).isEmpty();
  }

  private static String hint(String token) {
    return catchThrowableOfType(RefusedException.class, () -> scheme.authenticate(token))
        .hint()
        .orElse("");
  }

  @Test
  void refusesForgeries() throws Exception {
    assertRefused("");
    assertRefused("a.b.c");
    assertRefused(new PlainJWT(claims().build()).serialize());
    assertRefused(sign(JWSAlgorithm.RS256, "r", new RSASSASigner(stranger), claims().build()));
    // the public key as the secret of a MAC
    assertRefused(
        sign(
            JWSAlgorithm.HS256,
            "r",
            new MACSigner(rsa.toRSAPublicKey().getEncoded()),
            claims().build()));
    String[] parts = rsa(claims()).split("\\.");
    String other = rsa(claims().subject("admin")).split("\\.")[1];
    assertRefused(parts[0] + "." + other + "." + parts[2]);
  }

  @Test
  void aChangedKeyFileCounts() throws Exception {
    Path keys = keySet("rotated.json", curve.toPublicJWK());
    BearerScheme rotating = scheme(keys);
    String token = rsa(claims());
    assertThatThrownBy(() -> rotating.authenticate(token)).isInstanceOf(RefusedException.class);
    keySet("rotated.json", rsa.toPublicJWK());
    Files.setLastModifiedTime(keys, FileTime.from(Instant.now().plusSeconds(5)));
    assertThat(rotating.authenticate(token).authenticatedName().name()).isEqualTo("alice");
  }

  /** Who could put in keys of his own could sign tokens. */
  @Test
  @Tag("ci")
  void keysComeFromAServerThatIsTrusted() throws Exception {
    TestCertificates certificate = new TestCertificates(directory, "localhost");
    byte[] keys = new JWKSet(rsa.toPublicJWK()).toString().getBytes(StandardCharsets.UTF_8);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(certificate.context()));
    server.createContext(
        "/keys",
        exchange -> {
          exchange.sendResponseHeaders(200, keys.length);
          exchange.getResponseBody().write(keys);
          exchange.close();
        });
    server.start();
    SSLSocketFactory runtime = HttpsURLConnection.getDefaultSSLSocketFactory();
    try {
      String place = "https://localhost:" + server.getAddress().getPort() + "/keys";
      String token = rsa(claims());
      BearerScheme wary = scheme(place);
      assertThatThrownBy(() -> wary.authenticate(token)).isInstanceOf(RefusedException.class);
      HttpsURLConnection.setDefaultSSLSocketFactory(certificate.context().getSocketFactory());
      assertThat(scheme(place).authenticate(token).authenticatedName().name()).isEqualTo("alice");
    } finally {
      HttpsURLConnection.setDefaultSSLSocketFactory(runtime);
      server.stop(0);
    }
  }
}
