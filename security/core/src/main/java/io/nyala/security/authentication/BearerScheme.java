package io.nyala.security.authentication;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.identity.AuthenticatedName.Authority;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.Date;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Implements HTTP {@code Bearer} authentication with JSON Web Tokens (JWT). A token must be signed
 * with RS256 or ES256 by one of the configured keys ({@code nyala.jwt.jwks}). The token must also
 * be issued for this service and must not be expired. This scheme must be used only on TLS
 * connections.
 */
public final class BearerScheme implements HttpScheme {
  private static final Set<JWSAlgorithm> ACCEPTED_ALGORITHMS =
      Set.of(JWSAlgorithm.RS256, JWSAlgorithm.ES256);

  /**
   * Checks the header field {@code typ} of a token. The field may be absent, {@code JWT}, {@code
   * at+jwt} or {@code application/at+jwt}. The last two values mark OAuth access tokens (RFC 9068,
   * section 4).
   */
  private static final DefaultJOSEObjectTypeVerifier<SecurityContext> TOKEN_TYPE_VERIFIER =
      new DefaultJOSEObjectTypeVerifier<>(
          null,
          JOSEObjectType.JWT,
          new JOSEObjectType("at+jwt"),
          new JOSEObjectType("application/at+jwt"));

  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
  private final String userClaim;

  private BearerScheme(SiteConfiguration configuration, InstantSource clock) {
    this.userClaim = configuration.get(JwtConfigKeys.USER_CLAIM);
    String issuer = configuration.get(JwtConfigKeys.ISSUER);
    JWTClaimsSet.Builder exactClaims = new JWTClaimsSet.Builder();
    if (!issuer.isEmpty()) {
      exactClaims.issuer(issuer);
    }
    processor.setJWSTypeVerifier(TOKEN_TYPE_VERIFIER);
    processor.setJWSKeySelector(
        new JWSVerificationKeySelector<>(
            ACCEPTED_ALGORITHMS, JwtKeySources.of(configuration.get(JwtConfigKeys.JWKS_LOCATION))));
    DefaultJWTClaimsVerifier<SecurityContext> claims =
        new DefaultJWTClaimsVerifier<>(
            Set.of(configuration.get(JwtConfigKeys.AUDIENCE)),
            exactClaims.build(),
            Set.of("exp", userClaim),
            null) {
          @Override
          protected Date currentTime() {
            return Date.from(clock.instant());
          }
        };
    claims.setMaxClockSkew(configuration.get(JwtConfigKeys.CLOCK_SKEW) / 1_000);
    processor.setJWTClaimsSetVerifier(claims);
  }

  /**
   * @throws NyalaException INVALID_CONFIGURATION if the location of the issuer's public keys or the
   *     expected audience is not configured
   */
  public static BearerScheme of(SiteConfiguration configuration, InstantSource clock) {
    if (configuration.get(JwtConfigKeys.JWKS_LOCATION).isEmpty()) {
      throw invalidConfigurationError(
          JwtConfigKeys.JWKS_LOCATION.name()
              + " is empty, but logins by JSON Web Token are enabled."
              + " Set it to the location of the token issuer's public keys: an https URL or a"
              + " file.");
    }
    if (configuration.get(JwtConfigKeys.AUDIENCE).isEmpty()) {
      throw invalidConfigurationError(
          JwtConfigKeys.AUDIENCE.name()
              + " is empty, so tokens for other services would be accepted. Set it to the"
              + " audience claim (aud) of the tokens for this service.");
    }
    return new BearerScheme(configuration, clock);
  }

  static NyalaException invalidConfigurationError(String message) {
    return new NyalaException(ErrorCode.INVALID_CONFIGURATION, message);
  }

  @Override
  public String name() {
    return "Bearer";
  }

  @Override
  public String loginMethodDescription() {
    return "by a web token (JWT)";
  }

  @Override
  public AcceptedLogin authenticate(String credentials) throws RefusedException {
    try {
      JWTClaimsSet claims = processor.process(SignedJWT.parse(credentials.strip()), null);
      @Nullable String user = claims.getStringClaim(userClaim);
      if (user == null || user.isEmpty()) {
        throw new RefusedException("the token has no user name in the claim " + userClaim);
      }
      return new AcceptedLogin(
          new AuthenticatedName(Authority.JWT, user),
          Optional.empty(),
          claims.getExpirationTime().toInstant());
    } catch (ExpiredJWTException e) {
      // It is safe to tell the client that the token has expired. The signature is verified before
      // the expiry, so only the holder of a genuine token gets this hint.
      throw new RefusedException(
          "the token has expired", "the token has expired; request a new one");
    } catch (ParseException | BadJOSEException | JOSEException e) {
      throw new RefusedException("the token is refused: " + e.getMessage());
    }
  }
}
