package io.nyala.security.ranger;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.security.DecisionVerifier;
import io.nyala.spi.security.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs access decisions on the coordinator and verifies them on executors. An access decision
 * records that a user is authorized to read a table in one query. The signature is an HMAC-SHA256
 * over all fields of a decision. In the signed bytes, each string and list is preceded by its
 * length, so that different decisions never have the same encoding. Thread-safe.
 */
public final class DecisionSigner implements DecisionVerifier {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int ENCODING_VERSION = 2;

  private final SecretKeySpec key;
  private final InstantSource steadyClock;
  private final InstantSource systemClock;

  public DecisionSigner(DecisionSigningKey key, InstantSource steadyClock) {
    this(key, steadyClock, steadyClock);
  }

  /**
   * @param steadyClock a clock that should not jump when the system time is changed. It is used to
   *     check whether a decision has expired
   * @param systemClock the host's system clock, which may jump. Callers use it to compute the
   *     expiry times of the decisions that they pass to {@link #sign}
   */
  public DecisionSigner(
      DecisionSigningKey key, InstantSource steadyClock, InstantSource systemClock) {
    this.key = new SecretKeySpec(key.bytes(), ALGORITHM);
    this.steadyClock = steadyClock;
    this.systemClock = systemClock;
  }

  /**
   * Returns a signed copy of the decision. The caller computed the decision's expiry time from this
   * host's system clock. If that clock has jumped back, the expiry time is too early, and executors
   * would consider the decision expired. This method therefore extends the expiry time by the
   * length of the jump, rounded down to whole hours.
   */
  public AccessDecision sign(AccessDecision unsigned) {
    long lostHours = TimeUnit.MILLISECONDS.toHours(steadyClock.millis() - systemClock.millis());
    AccessDecision decision =
        lostHours <= 0
            ? unsigned
            : unsigned.withExpiry(unsigned.expiresAtMillis() + TimeUnit.HOURS.toMillis(lostHours));
    return decision.withMac(HexFormat.of().formatHex(Sha256.hmac(key, encode(decision))));
  }

  /** Signs a stored record. The prefix keeps the signed bytes apart from those of any decision. */
  public String signRecord(String text) {
    return HexFormat.of()
        .formatHex(Sha256.hmac(key, ("record " + text).getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public void verify(AccessDecision decision, String queryId) {
    if (!hasValidMac(decision)) {
      throw invalidDecisionError(decision, "is not signed by this cluster");
    }
    if (!decision.queryId().equals(queryId)) {
      throw invalidDecisionError(decision, "belongs to another query");
    }
    if (steadyClock.millis() > decision.expiresAtMillis()) {
      throw invalidDecisionError(decision, "has expired; run the query again");
    }
  }

  private boolean hasValidMac(AccessDecision decision) {
    try {
      return MessageDigest.isEqual(
          HexFormat.of().parseHex(decision.mac()), Sha256.hmac(key, encode(decision)));
    } catch (IllegalArgumentException notHex) {
      return false;
    }
  }

  private static NyalaException invalidDecisionError(AccessDecision decision, String problem) {
    return new NyalaException(
        ErrorCode.INVALID_DECISION,
        "The access decision for table " + decision.table() + " " + problem + ".");
  }

  private static byte[] encode(AccessDecision decision) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeInt(ENCODING_VERSION);
      writeText(out, decision.user());
      writeText(out, decision.queryId());
      writeText(out, decision.table());
      out.writeInt(decision.columns().size());
      for (String column : decision.columns()) {
        writeText(out, column);
      }
      writeText(out, decision.filterDigest());
      writeText(out, decision.maskDigest());
      out.writeBoolean(decision.isPolicySubqueryScan());
      writeText(out, decision.hdfsUser());
      out.writeLong(decision.policyVersion());
      out.writeLong(decision.expiresAtMillis());
    } catch (IOException e) {
      throw new UncheckedIOException("Encoding an access decision into a byte array failed", e);
    }
    return bytes.toByteArray();
  }

  private static void writeText(DataOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }
}
