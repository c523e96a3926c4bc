package io.nyala.security.authentication;

import io.nyala.spi.config.ConfigKey;
import java.util.List;

/**
 * Declares the configuration keys for delegation tokens, with which a job logs in on behalf of the
 * user who obtained the token.
 */
public final class DelegationTokenConfigKeys {
  private static final long MILLIS_PER_DAY = 24L * 3_600_000;

  public static final ConfigKey<Long> LIFETIME =
      ConfigKey.longInteger(
          "nyala.delegation.token.lifetime",
          0,
          0,
          365 * MILLIS_PER_DAY,
          "ms",
          "Maximum lifetime of a delegation token. A job uses such a token to log in as the"
              + " user who requested it. 0 disables delegation tokens. If they are enabled,"
              + " nyala.thrift.port accepts them (SASL DIGEST-MD5) in addition to Kerberos, and"
              + " the client ports need TLS.");

  public static final ConfigKey<Long> RENEWAL_PERIOD =
      ConfigKey.longInteger(
          "nyala.delegation.token.renewal",
          MILLIS_PER_DAY,
          1_000,
          365 * MILLIS_PER_DAY,
          "ms",
          "A delegation token expires if it is not renewed within this time.");

  public static final ConfigKey<String> SIGNING_KEY_FILE =
      ConfigKey.string(
          "nyala.delegation.token.key.file",
          "",
          "File with the key that signs delegation tokens and the tokens of Arrow Flight SQL:"
              + " 64 hex digits, readable by its owner"
              + " only, the same on all coordinators. Never copy it to an executor, because the"
              + " key allows a login as any user. Required if delegation tokens are enabled."
              + " Without it, a Flight token holds only on the coordinator that issued it, until that restarts.");

  public static final ConfigKey<Integer> MAX_TOKENS_PER_USER =
      ConfigKey.integer(
          "nyala.delegation.token.limit",
          1_000,
          1,
          10_000,
          "tokens",
          "Maximum number of delegation tokens of one user. Expired tokens count until they"
              + " are deleted, which happens once an hour.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(LIFETIME, RENEWAL_PERIOD, MAX_TOKENS_PER_USER, SIGNING_KEY_FILE);

  private DelegationTokenConfigKeys() {}
}
