package io.nyala.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.security.ranger.DecisionSigningKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import javax.crypto.spec.SecretKeySpec;
import org.apache.hadoop.security.token.Token;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DelegationTokensTest {
  private final Map<String, Long> register = new HashMap<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final DelegationTokens tokens = coordinator(1);

  /** Coordinators share the register and, if they are of one cluster, the key. */
  private DelegationTokens coordinator(int key) {
    byte[] bytes = new byte[32];
    bytes[0] = (byte) key;
    return new DelegationTokens(
        new SecretKeySpec(bytes, "HmacSHA256"),
        new DelegationTokens.TokenStore() {
          @Override
          public int countTokensOf(String ownerId) {
            return (int) register.keySet().stream().filter(id -> id.startsWith(ownerId)).count();
          }

          @Override
          public void put(String id, long expiresAtMillis) {
            register.put(id, expiresAtMillis);
          }

          @Override
          public OptionalLong expiryMillis(String id) {
            Long expiry = register.get(id);
            return expiry == null ? OptionalLong.empty() : OptionalLong.of(expiry);
          }

          @Override
          public void remove(String id) {
            register.remove(id);
          }
        },
        Duration.ofDays(7),
        Duration.ofDays(1),
        3,
        () -> now);
  }

  private static UserIdentity user(String name) {
    return new UserIdentity(name, name + "@R", Set.of(), "127.0.0.1");
  }

  private void assertVoid(String token) {
    assertThatThrownBy(() -> tokens.ownerOf(token))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED));
  }

  @Test
  void bothAlphabetsAndLineBreaksAreAccepted() {
    String text = tokens.issue(user("alice"), "oozie");
    String wrapped = Base64.getMimeEncoder().encodeToString(Base64.getUrlDecoder().decode(text));
    assertThat(tokens.ownerOf(wrapped)).isEqualTo("alice");
  }

  @Test
  void aClaimedLengthIsNotAllocated() {
    byte[] twoGigabytes = {-116, 127, -1, -1, -2};
    assertVoid(Base64.getUrlEncoder().encodeToString(twoGigabytes));
  }

  @Test
  void everyCoordinatorOfTheClusterKnowsAToken() throws IOException {
    String text = tokens.issue(user("alice"), "oozie");
    assertThat(coordinator(1).ownerOf(text)).isEqualTo("alice");
    assertThatThrownBy(() -> coordinator(2).ownerOf(text)).isInstanceOf(NyalaException.class);
    Token<TokenIdentifier> token = new Token<>();
    token.decodeFromUrlString(text);
    assertThat(token.getKind().toString()).isEqualTo("HIVE_DELEGATION_TOKEN");
    assertThat(token.getService().toString()).isEqualTo("hiveserver2ClientToken");
    assertThat(tokens.secretOf(token.getIdentifier())).isEqualTo(token.getPassword());
    assertThat(register.toString()).doesNotContain("alice");
  }

  @Test
  void aTokenLivesWhileItIsRenewedAndNotForEver() {
    String token = tokens.issue(user("alice"), "oozie");
    for (int day = 0; day < 6; day++) {
      now = now.plus(Duration.ofHours(23));
      assertThat(tokens.ownerOf(token)).isEqualTo("alice");
      tokens.renew(token, user("oozie"));
    }
    now = Instant.parse("2026-01-08T00:00:01Z");
    assertVoid(token);
    assertThatThrownBy(() -> tokens.renew(token, user("oozie"))).isInstanceOf(NyalaException.class);
    String forgotten = tokens.issue(user("alice"), "oozie");
    now = now.plus(Duration.ofHours(25));
    assertVoid(forgotten);
  }

  @Test
  void onlyTheRenewerRenewsAndStrangersDoNotCancel() {
    String token = tokens.issue(user("alice"), "oozie");
    assertThatThrownBy(() -> tokens.renew(token, user("alice"))).isInstanceOf(NyalaException.class);
    assertThatThrownBy(() -> tokens.cancel(token, user("bob"))).isInstanceOf(NyalaException.class);
    tokens.cancel(token, user("alice"));
    assertVoid(token);
  }

  @Test
  void oneUserCannotFillTheRegister() {
    String first = tokens.issue(user("alice"), "oozie");
    tokens.issue(user("alice"), "oozie");
    tokens.issue(user("alice"), "oozie");
    assertThatThrownBy(() -> tokens.issue(user("alice"), "oozie"))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.QUEUE_FULL))
        .hasMessageContaining("User alice has 3 delegation tokens");
    tokens.issue(user("bob"), "oozie");
    tokens.renew(first, user("oozie"));
    tokens.cancel(first, user("alice"));
    tokens.issue(user("alice"), "oozie");
  }

  @Test
  void theRegisterDoesNotProlongALifetime() {
    String token = tokens.issue(user("alice"), "oozie");
    now = now.plus(Duration.ofDays(8));
    register.replaceAll((id, expiry) -> Long.MAX_VALUE);
    assertVoid(token);
  }

  @Test
  void theKeyIsNoneThatExecutorsHave(@TempDir Path directory) throws IOException {
    Path decisions = directory.resolve("decision.key");
    Path own = directory.resolve("token.key");
    DecisionSigningKey.generate(decisions);
    DecisionSigningKey.generate(own);
    Map<String, String> settings = new HashMap<>();
    settings.put("nyala.security.decision.key.file", decisions.toString());
    assertThatThrownBy(() -> DelegationTokenSigningKey.read(new SiteConfiguration(settings)))
        .hasMessageContaining("Specify the key file in nyala.delegation.token.key.file");
    settings.put("nyala.delegation.token.key.file", decisions.toString());
    assertThatThrownBy(() -> DelegationTokenSigningKey.read(new SiteConfiguration(settings)))
        .hasMessageContaining("which executors can read");
    settings.put("nyala.delegation.token.key.file", own.toString());
    assertThat(DelegationTokenSigningKey.read(new SiteConfiguration(settings)).getEncoded())
        .hasSize(32);
    Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rw-r-----"));
    assertThatThrownBy(() -> DelegationTokenSigningKey.read(new SiteConfiguration(settings)))
        .hasMessageContaining(
            "nyala.delegation.token.key.file: " + own + " can be read or written by other users");
  }

  @Test
  void forgeriesAreVoid() throws IOException {
    String text = tokens.issue(user("alice"), "oozie");
    Token<TokenIdentifier> token = new Token<>();
    token.decodeFromUrlString(text);
    byte[] admin = new TokenIdentifier("admin", "oozie", "admin").getBytes();
    assertVoid(
        new Token<>(admin, token.getPassword(), token.getKind(), token.getService())
            .encodeToUrlString());
    assertVoid(
        new Token<>(token.getIdentifier(), new byte[32], token.getKind(), token.getService())
            .encodeToUrlString());
    assertVoid("");
    assertVoid("garbage");
    assertThatThrownBy(() -> tokens.secretOf(admin)).isInstanceOf(NyalaException.class);
  }
}
